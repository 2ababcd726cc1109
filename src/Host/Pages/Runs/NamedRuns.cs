using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Elsa.Definitions.Shipped;
using Masterplan.Host.Pages.Parts;

namespace Masterplan.Host.Pages.Runs;

/// <summary>A run as people know it: by the name of its workflow, and by its cluster.</summary>
public sealed record NamedRun(string Id, string Workflow, string? Cluster, Status Status, DateTimeOffset StartedAt)
{
    public DateTimeOffset? FinishedAt { get; init; }

    public string? Cloud { get; init; }

    /// <summary>Whether it works on every cluster that is due, as a shipped schedule's run does.</summary>
    public bool ServesAll { get; init; }

    public string Path => $"/runs/{Id}";

    public string Took(DateTimeOffset now) => Words.Took((FinishedAt ?? now) - StartedAt);
}

internal sealed class NamedRuns(IWorkflowDefinitions definitions, IWorkflowInstances instances, ShippedWorkflows shipped)
{
    private const string ClusterInput = "Cluster";

    private KnownWorkflows? _known;

    public async Task<NamedRun> NameAsync(RunLine run, CancellationToken cancellationToken)
    {
        var workflow = (await WorkflowsAsync(cancellationToken)).GetValueOrDefault(run.Definition);
        var cluster = run.Cluster;
        if (cluster is null && !shipped.Has(run.Definition))
            cluster = await InputOfAsync(run, cancellationToken) ?? workflow?.Cluster;
        return new(run.Id, workflow?.Name ?? run.Definition, cluster, Status.Of(run), run.StartedAt)
        {
            FinishedAt = run.FinishedAt,
            Cloud = run.Cloud,
            ServesAll = cluster is null && Operation.Find(run.Definition) is { ServesAll: true },
        };
    }

    public async Task<IReadOnlyList<NamedRun>> NameAsync(IEnumerable<RunLine> runs, CancellationToken cancellationToken)
    {
        var named = new List<NamedRun>();
        foreach (var run in runs)
            named.Add(await NameAsync(run, cancellationToken));
        return named;
    }

    /// <summary>Counts the run's open incidents, which a list of instances lacks.</summary>
    public async Task<NamedRun> NameAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        var incidents = run.FinishedAt is null ? await instances.IncidentsAsync(run.Id, cancellationToken: cancellationToken) : [];
        return await NameAsync(RunLine.Of(run, incidents.Count), cancellationToken);
    }

    /// <summary>Null unless the workflow's steps name exactly one cluster.</summary>
    public async Task<string?> ClusterOfAsync(string definitionId, CancellationToken cancellationToken) =>
        (await WorkflowsAsync(cancellationToken)).GetValueOrDefault(definitionId)?.Cluster;

    /// <summary>The definition ids of the workflows that users have created.</summary>
    public async Task<IReadOnlyList<string>> OwnWorkflowsAsync(CancellationToken cancellationToken) =>
        [.. (await WorkflowsAsync(cancellationToken)).Keys.Where(id => !shipped.Has(id))];

    private async Task<string?> InputOfAsync(RunLine run, CancellationToken cancellationToken) =>
        await instances.FindAsync(run.Id, cancellationToken) is { } instance ? RunDetail.Input(instance, ClusterInput) : null;

    private async Task<IReadOnlyDictionary<string, KnownWorkflow>> WorkflowsAsync(CancellationToken cancellationToken)
    {
        var changes = definitions.Changes;
        if (_known is { } known && known.Changes == changes)
            return known.ById;
        var latest = await definitions.ListAsync(VersionOptions.Latest, cancellationToken);
        _known = known = new(changes, latest.ToDictionary(definition => definition.DefinitionId, Describe, StringComparer.Ordinal));
        return known.ById;
    }

    private static KnownWorkflow Describe(WorkflowDefinition definition)
    {
        var name = string.IsNullOrWhiteSpace(definition.Name) ? definition.DefinitionId : definition.Name;
        var clusters = ClustersOf(definition.Document["root"] as JsonObject ?? []).Distinct().ToList();
        return new(name, clusters is [var only] ? only : null);
    }

    private static IEnumerable<string> ClustersOf(JsonObject activity) =>
        StepGraph.Nested(activity).SelectMany(ClustersOf).Prepend(StepGraph.Literal(activity, "cluster")).OfType<string>();

    private sealed record KnownWorkflow(string Name, string? Cluster);

    private sealed record KnownWorkflows(long Changes, IReadOnlyDictionary<string, KnownWorkflow> ById);
}
