using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Operations.Plans;

/// <summary>Says once what a plan repeats. Deletions and reverts keep a line each.</summary>
internal static partial class PlanFolding
{
    private const int MostNames = 5;
    private const int MostFiles = 2;

    /// <summary>The fields of a pool or chart that comes or goes share one line, without the empty ones.</summary>
    public static IEnumerable<string> Changes(RunPreview preview)
    {
        var data = preview.ChangedFields.ToLookup(change => $"{change}");
        var items = preview.Changes.GroupBy(line => data[line].Select(HeadingOf).FirstOrDefault(line));
        foreach (var item in items)
        {
            if (item.Count() == 1)
            {
                yield return item.First();
                continue;
            }

            var fields =
                string.Join(", ", item.SelectMany(line => data[line]).Select(FieldOf).OfType<string>());
            yield return $"{item.Key} ({fields})";
        }
    }

    public static IEnumerable<string> Resources(IEnumerable<string> resources) =>
        from resource in resources
        let parts = resource.Split(' ', 2)
        group parts[^1] by parts[0] into names
        select $"{names.Key} {Names([.. names])}";

    /// <summary>Nodes with the same steps share a section.</summary>
    public static IEnumerable<PlanSection> Nodes(IEnumerable<IGrouping<string, PlanRow>> subjects) =>
        from rows in subjects
        let lines = Fold(WithOneCordon([.. rows])).OrderBy(PlaceInTurn).Select(row => row.Line).ToList()
        let general = lines.ConvertAll(line => line.Replace($" '{rows.Key}'", " (each)", StringComparison.Ordinal))
        group (rows.Key, lines, general) by string.Join('\n', general) into alike
        let first = alike.First()
        select new PlanSection($"{Names([.. alike.Select(node => node.Key)])}:", alike.Count() == 1 ? first.lines : first.general);

    private static int PlaceInTurn(PlanRow row) => row.Change switch
    {
        { Kind: Subjects.Hook, Detail: HookPhase.Before } => -1,
        { Kind: Subjects.Hook } => 1,
        _ => 0,
    };

    private static string HeadingOf(FieldChange change) =>
        FieldOfItem().Match(change.Path).Groups["item"] switch
        {
            { Success: true } item when change.From is null => $"{item}: added",
            { Success: true } item when change.To is null => $"{item}: removed",
            _ => $"{change}",
        };

    /// <summary>Null for an empty field, and for the name, which the heading has.</summary>
    private static string? FieldOf(FieldChange change)
    {
        var field = FieldOfItem().Match(change.Path).Groups["field"].Value;
        var value = change.To ?? change.From;
        var isEmpty = value is "[]" or "{}" or "\"\"" or "null";
        return isEmpty || field == "name" ? null : $"{field}: {value}";
    }

    /// <summary>A cordon that the same run removes again needs one line.</summary>
    private static List<PlanRow> WithOneCordon(List<PlanRow> rows)
    {
        var cordon = rows.Find(row => row.Verb == Verbs.Cordon);
        var uncordon = rows.Find(row => row.Verb == Verbs.Uncordon);
        if (cordon is null || uncordon is null)
            return rows;

        var others = rows.Where(row => row != cordon && row != uncordon);
        return [cordon with { What = "the node during these changes" }, .. others];
    }

    private static IEnumerable<PlanRow> Fold(IEnumerable<PlanRow> rows) =>
        rows.GroupBy(row => row switch
        {
            { Action: PlannedStep.Change, Change.Kind: Subjects.File } => "files",
            { Action: PlannedStep.Restart, Change.Kind: { } kind }
                when Subjects.ChangeKindOf(kind) == ChangeKind.Restart => "restarts",
            { Action: Verbs.Evict, Change.Kind: not Subjects.AddOn } => "evictions",
            _ => row.Line,
        }).SelectMany(IEnumerable<PlanRow> (alike) => alike.Key switch
        {
            "files" when alike.Count() > MostFiles => [alike.First() with { What = $"{alike.Count()} files" }],
            "restarts" => [alike.First() with { What = string.Join(", ", alike.Select(Restarted)) }],
            "evictions" => [alike.First() with { What = "its pods" }],
            _ => alike,
        });

    private static string Restarted(PlanRow row) =>
        row.Change is { Kind: Subjects.StaticPod } pod ? pod.Name : row.What;

    private static string Names(IReadOnlyList<string> names) => names.Count <= MostNames + 1
        ? string.Join(", ", names)
        : $"{string.Join(", ", names.Take(MostNames))} and {names.Count - MostNames} more";

    [GeneratedRegex(@"\A(?<item>[\w.]+\[[^\]]+\])\.(?<field>[\w.]+)\z")]
    private static partial Regex FieldOfItem();
}
