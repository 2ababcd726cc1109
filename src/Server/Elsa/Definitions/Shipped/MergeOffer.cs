using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>The published version and the draft, each with the release's changes. A draft stays a draft.</summary>
internal sealed record MergeOffer(
    JsonObject? Published, JsonObject? Draft, IReadOnlyList<MergeConflict> Conflicts)
{
    public const string Refused = "Your version";

    /// <summary>Null if the release has nothing that the user's version lacks.</summary>
    public static MergeOffer? Of(ShippedComparison comparison, IServiceProvider services)
    {
        if (!comparison.IsBehind || comparison.Edit == WorkflowEdit.None)
            return null;
        if (comparison.Published is not { } published)
            return Refusal("It is retracted, and a merge would publish it. Publish it first.");
        if (comparison.Basis is not { } basis)
            return Refusal("Its origin is not in the history. Take the shipped version, and repeat your edit.");

        var draft = comparison.Edit == WorkflowEdit.Draft ? Merge(comparison.Yours!) : null;
        var merge = published.Fingerprint == basis.Fingerprint
            ? new(comparison.Shipped.Document, [])
            : Merge(published);
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var conflicts = merge.Conflicts.ToList();
        if (conflicts.Count == 0)
            conflicts.AddRange(Check(merge.Document, comparison, definitions, services.GetRequiredService<IActivityRegistry>()));

        foreach (var conflict in draft?.Conflicts.Except(merge.Conflicts) ?? [])
            conflicts.Add(conflict with { Title = $"{conflict.Title} in your draft" });
        return new(merge.Document, draft?.Document, conflicts);

        WorkflowMerge Merge(StoredVersion yours) => WorkflowMerge.Of(
            new(Parse(basis), Parse(yours), comparison.Shipped.Document),
            services.GetRequiredService<IActivityRegistry>());
    }

    private static JsonObject Parse(StoredVersion version) => References.Parse(version.Json) ?? [];

    private static MergeOffer Refusal(string reason) => new(null, null, [new(Refused, reason)]);

    /// <summary>A warning that neither version has, such as an unreachable step, is a conflict too.</summary>
    private static IEnumerable<MergeConflict> Check(
        JsonObject merged, ShippedComparison comparison, IWorkflowDefinitions definitions, IActivityRegistry registry)
    {
        var faults = definitions.Validate(merged.ToJsonString()).Select(fault => $"{fault}");
        var warnings = WarningsOf(merged)
            .Except(WarningsOf(Parse(comparison.Published!)))
            .Except(WarningsOf(comparison.Shipped.Document));
        return faults.Concat(warnings).Select(reason => new MergeConflict("The merged version", reason));

        IEnumerable<string> WarningsOf(JsonObject document) =>
            UnreachableSteps.Faults(document, registry).Select(fault => fault.Reason)
                .Concat(definitions.Warnings(document).Select(warning => warning.Text));
    }
}
