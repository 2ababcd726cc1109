using System.ComponentModel;
using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>A workflow that comes with the program, and what users have made of it.</summary>
internal sealed record WorkflowLine(
    string Workflow,
    [property: Description("Whether users have published an edit, saved a draft, or retracted the workflow.")] WorkflowEdit Edit,
    [property: Description("Whether this release has a new version that waits for a choice.")] bool IsOffered)
{
    public static WorkflowLine Of(ShippedComparison comparison) => new(comparison.Shipped.Id, comparison.Edit, comparison.IsOffered);

    public static string Notice(string workflow) => $"This release has a new version of the workflow '{workflow}', which was edited here.";

    [JsonIgnore]
    public string Situation => Edit switch
    {
        WorkflowEdit.None => "The shipped version is in use.",
        WorkflowEdit.Draft => "Your draft is not published. Runs use the version that was published before it.",
        WorkflowEdit.Retracted => "The workflow is retracted, so it starts no runs.",
        _ => "Runs use your version.",
    };
}

/// <summary>A value is null if that version lacks the setting, and so uses its default.</summary>
internal sealed record SettingDifference(string Setting, string? Yours, string? Shipped);

internal sealed record PartDifference(
    [property: Description("A step, an input, an output, a variable, or the workflow itself.")] string Part,
    [property: Description("'yours' or 'shipped' if only that version has the part.")] string? OnlyIn,
    [property: Description("'you', 'the release' or 'both'; unset if the common version was deleted.")] string? ChangedBy,
    IReadOnlyList<SettingDifference> Settings)
{
    [Description("The part, with a step's name instead of its id.")]
    public string Title { get; init; } = Part;

    [JsonIgnore]
    public bool IsOfRelease => ChangedBy == "the release";

    [JsonIgnore]
    public string Remark => (OnlyIn, ChangedBy) switch
    {
        ("yours", "you") => "added by you",
        ("yours", "the release") => "removed by the release",
        ("shipped", "you") => "removed by you",
        ("shipped", "the release") => "added by the release",
        ("yours", _) => "only in your version",
        ("shipped", _) => "only in the shipped version",
        (_, null) => "changed",
        _ => $"changed by {ChangedBy}",
    };
}

/// <summary>Compares the user's latest version with the shipped one. The layout does not count.</summary>
internal sealed record WorkflowDifference(WorkflowLine Workflow, int? YourVersion, IReadOnlyList<PartDifference> Parts)
{
    public const string NoParts = "The steps and settings are the same in both versions.";

    public const string AboutConflicts =
        "To merge, undo these edits in Studio, and publish. "
        + "You can repeat them afterwards, or move a node's steps into a hook.";

    [Description("Whether the release has changes that merge into your version without a conflict.")]
    public bool CanMerge { get; init; }

    [Description("What prevents that merge.")]
    public IReadOnlyList<MergeConflict> Conflicts { get; init; } = [];

    [JsonIgnore]
    public bool HasConflictingEdits => Conflicts.Any(conflict => conflict.Title != MergeOffer.Refused);

    public static WorkflowDifference Of(ShippedComparison comparison, IActivityRegistry registry, ClaimsPrincipal reader)
    {
        var line = WorkflowLine.Of(comparison);
        if (comparison.Yours is null)
            return new(line, null, []);
        var names = new OutlineNames(registry, References.Parse(comparison.Yours.Json) ?? [], comparison.Shipped.Document);
        var yours = Outline(comparison.Yours);
        var shipped = new WorkflowOutline(comparison.Shipped.Document, registry, names).Parts;
        var basis = comparison.Basis is null ? null : Outline(comparison.Basis);
        var parts =
            from key in shipped.Keys.Union(yours.Keys)
            let mine = yours.GetValueOrDefault(key)
            let theirs = shipped.GetValueOrDefault(key)
            where !AreSame(mine, theirs)
            let changedBy = basis is null ? null : ChangedBy(mine, theirs, basis.GetValueOrDefault(key))
            select new PartDifference(key, OnlyIn(mine, theirs), changedBy, Compare(mine, theirs)) { Title = (theirs ?? mine)!.Title };
        return new(line, comparison.Yours.Version, [.. parts]);

        OrderedDictionary<string, OutlinePart> Outline(StoredVersion version) =>
            new WorkflowOutline(reader.Shown(References.Parse(version.Json) ?? []), registry, names).Parts;
    }

    private static string? OnlyIn(OutlinePart? yours, OutlinePart? shipped) => (yours, shipped) switch
    {
        (null, _) => "shipped",
        (_, null) => "yours",
        _ => null,
    };

    private static string ChangedBy(OutlinePart? yours, OutlinePart? shipped, OutlinePart? basis)
    {
        if (AreSame(shipped, basis))
            return "you";
        return AreSame(yours, basis) ? "the release" : "both";
    }

    private static bool AreSame(OutlinePart? one, OutlinePart? other) => (one is null) == (other is null) && Compare(one, other).Count == 0;

    private static List<SettingDifference> Compare(OutlinePart? yours, OutlinePart? shipped)
    {
        var (mine, theirs) = (yours?.Settings ?? [], shipped?.Settings ?? []);
        return
        [
            .. theirs.Keys.Union(mine.Keys)
                .Select(name => new SettingDifference(name, mine.GetValueOrDefault(name), theirs.GetValueOrDefault(name)))
                .Where(setting => setting.Yours != setting.Shipped),
        ];
    }
}
