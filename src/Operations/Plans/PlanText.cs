using Masterplan.Activities.Clusters.Plans;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Plans;

/// <summary>A plan in words, for the terminal and the browser: a summary, the losses, then the changes by node.</summary>
internal static class PlanText
{
    public static bool Differs(RunPreview preview) =>
        preview.Changes.Count + preview.Create.Count + preview.Steps.Count + preview.Drift.Count > 0;

    public static IEnumerable<string> Lines(RunPreview preview, bool isVerbose)
    {
        var lines = LinesOf(Sections(preview, isVerbose));
        yield return Headline(preview);
        foreach (var line in lines)
            yield return line;
        foreach (var warning in preview.Warnings)
            yield return $"Warning: {warning}";

        if (!isVerbose && lines.Count < LinesOf(Sections(preview, isVerbose: true)).Count)
            yield return "Repeated lines are folded; --verbose shows all.";
    }

    private static List<string> LinesOf(IEnumerable<PlanSection> sections) =>
        [.. sections.SelectMany(section => section.Lines.Select(line => $"  {line}").Prepend(section.Title))];

    private static IEnumerable<PlanSection> Sections(RunPreview preview, bool isVerbose)
    {
        var created = isVerbose ? preview.Create : PlanFolding.Resources(preview.Create);
        var changes = isVerbose ? preview.Changes : PlanFolding.Changes(preview);
        var run = preview is BootstrapPreview ? "bootstrap" : "run";
        PlanSection[] before =
        [
            new("Lost for good:", preview.Losses),
            new($"A {run} would stop:", preview.Obstacles),
            new($"Not reached, so a {run} may change more:", preview.Unreached),
            new($"Not previewed, but a {run} executes these steps:", preview.NotPreviewed),
            new("During the drains:", [.. preview.Workloads.Select(workload => $"{workload}")]),
        ];
        PlanSection[] after =
        [
            new($"New in the cloud ({preview.Create.Count}):", [.. created.Select(resource => $"+ {resource}")]),
            .. Steps(preview, isVerbose),
            new("Other work:", preview.Effects),
            new("Differs from the spec, and stays:", preview.Drift),
        ];

        return
        [
            .. before.Where(section => section.Lines.Count > 0),
            .. changes.Select(change => new PlanSection($"Change: {change}", [])),
            .. after.Where(section => section.Lines.Count > 0),
        ];
    }

    /// <summary>The changes as rows of a table. A new cluster has one row for each kind of resource.</summary>
    public static IEnumerable<PlanRow> Rows(RunPreview preview)
    {
        if (!ListsOnlyResources(preview))
        {
            return Shown(preview)
                .GroupBy(step => step.Node)
                .SelectMany(steps => RowsOf(steps.Key ?? "cluster", [.. steps]));
        }

        return from resource in preview.Create
               let parts = resource.Split(' ', 2)
               group parts[^1] by parts[0] into names
               select new PlanRow(PlannedStep.Create, names.Key, string.Join(", ", names));
    }

    /// <summary>Sums up the rows.</summary>
    public static string Headline(RunPreview preview) => ListsOnlyResources(preview)
        ? $"{Plural.Of(preview.Create.Count, "cloud resource")} to create."
        : Summary(preview);

    /// <summary>A new cluster has hundreds of steps that nobody needs to review.</summary>
    private static bool ListsOnlyResources(RunPreview preview) =>
        preview is BootstrapPreview { Masters: var masters, Workers: var workers }
        && preview.Steps.All(step => step.Action == PlannedStep.Create)
        && preview.Create.Count > masters + workers;

    private static IEnumerable<PlanSection> Steps(RunPreview preview, bool isVerbose)
    {
        var subjects = Shown(preview).GroupBy(step => step.Node ?? "The cluster");
        if (isVerbose)
        {
            return from steps in subjects
                   let lines = steps.Select(step => PlanRow.Of(step, steps.Key).Line)
                   select new PlanSection($"{steps.Key}:", [.. lines]);
        }

        var rows = subjects.SelectMany(steps => RowsOf(steps.Key, [.. steps]));
        return ListsOnlyResources(preview) ? [] : PlanFolding.Nodes(rows.GroupBy(row => row.Subject));
    }

    /// <summary>A static pod's manifest is removed for its restart, which has a step of its own.</summary>
    private static IEnumerable<PlannedStep> Shown(RunPreview preview) =>
        preview.Steps.Where(step => step is not { Action: PlannedStep.Restart, Kind: "file" });

    private static IEnumerable<PlanRow> RowsOf(string subject, IReadOnlyList<PlannedStep> steps)
    {
        var setUp = steps
            .Where(step => step is { Node: not null, Action: PlannedStep.Create, Kind: not "api" })
            .ToList();
        foreach (var step in steps.Except(setUp))
            yield return PlanRow.Of(step, subject);

        if (setUp.Count > 0)
            yield return new(PlannedStep.Create, subject, $"{setUp.Count} files and units of the new machine");
    }

    private static string Summary(RunPreview preview)
    {
        if (preview is BootstrapPreview { Steps: [], Unreached: [], Obstacles: [], Changes: [], NotPreviewed: [] })
            return "Every resource exists, and a bootstrap would change nothing.";
        if (preview.Steps.Count == 0)
            return "No change of a resource, node or object was found.";

        var counts = Shown(preview)
            .CountBy(step => PlanRow.Of(step, subject: "").Action)
            .OrderBy(count => count.Key, StringComparer.Ordinal)
            .Select(count => $"{count.Value} to {count.Key}");
        var nodes = preview.Steps.Select(step => step.Node).OfType<string>().Distinct().Count();
        var where = nodes > 0 ? $", on {Plural.Of(nodes, "node")}" : "";
        return $"In all: {string.Join(", ", counts)}{where}.";
    }
}

internal sealed record PlanSection(string Title, IReadOnlyList<string> Lines);
