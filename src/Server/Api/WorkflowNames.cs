using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Definitions.Shipped;

namespace Masterplan.Server.Api;

/// <summary>The names of workflows, and the clusters of users' own ones. The store has only ids.</summary>
internal sealed class WorkflowNames(
    IWorkflowDefinitions definitions, IWorkflowInstances instances, ShippedWorkflows shipped, ActiveRuns active, IStartQueues queues)
{
    private KnownWorkflows? _known;
    private NamedClusters? _named;

    /// <summary>Gives the run of a user's own workflow that workflow's name, and its cluster.</summary>
    public async Task<RunLine> CompleteAsync(RunLine run, CancellationToken cancellationToken)
    {
        if (shipped.Has(run.Definition))
            return run;
        var workflow = (await AllAsync(cancellationToken)).GetValueOrDefault(run.Definition);
        var instance = await instances.FindAsync(run.Id, cancellationToken);
        if (instance is not null)
            run = run with
            {
                Cluster = await ClusterOfAsync(run, instance, cancellationToken),
                Clusters = RunLine.SeveralClustersOf(instance),
            };
        var isQueued = !run.IsOver && await queues.DescribeWaitAsync(run.Id, cancellationToken) is not null;
        return run with { Workflow = workflow?.Name, IsQueued = isQueued };
    }

    /// <summary>A filter for a cluster then also finds its scheduled runs, and users' runs on it.</summary>
    public async Task<InstanceFilter> WidenAsync(InstanceFilter filter, CancellationToken cancellationToken)
    {
        if (filter.CorrelationId is not { } cluster)
            return filter;
        var named = await NamedClustersAsync(cancellationToken);
        var unfinished = filter.HasIncidents is null ? [] : await active.LinesAsync(cluster, cancellationToken);
        return filter with
        {
            CorrelationId = null,
            CorrelationIdOrTag = cluster,
            TaggedVersionIds = [.. named.Keys.Where(version => named[version] == cluster)],
            RootDefinitionIds = ClusterWorkflows.Ids,
            SuspendedIds = [.. unfinished.Where(run => run.Incidents > 0).Select(run => run.Id)],
        };
    }

    /// <summary>By definition id.</summary>
    public async Task<IReadOnlyDictionary<string, KnownWorkflow>> AllAsync(CancellationToken cancellationToken)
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
        var clusters = ClusterSteps.Named(definition.Document["root"]).ToList();
        return new(name, clusters is [var only] ? only : null, ClusterSteps.VisitsAll(definition.Document["root"]));
    }

    private async Task<string?> ClusterOfAsync(RunLine run, WorkflowInstance instance, CancellationToken cancellationToken)
    {
        var recorded = RunLine.ClusterOf(instance with { CorrelationId = run.Cluster });
        return recorded
            ?? RunDetail.Input(instance, RunInput.ClusterName)
            ?? (await NamedClustersAsync(cancellationToken)).GetValueOrDefault(instance.DefinitionVersionId);
    }

    /// <summary>
    /// The cluster that each version's steps name. Runs of earlier releases have recorded none, and new ones
    /// have none before their first step on a cluster.
    /// </summary>
    private async Task<Dictionary<string, string?>> NamedClustersAsync(CancellationToken cancellationToken)
    {
        var changes = definitions.Changes;
        if (_named is { } known && known.Changes == changes)
            return known.ByVersion;
        if ((await AllAsync(cancellationToken)).Keys.All(shipped.Has))
            return [];

        var versions = await definitions.ListAsync(VersionOptions.All, cancellationToken);
        var clusters = versions
            .Where(version => !shipped.Has(version.DefinitionId))
            .ToDictionary(version => version.Id, version => Describe(version).Cluster);
        _named = new(changes, clusters);
        return clusters;
    }

    private sealed record NamedClusters(long Changes, Dictionary<string, string?> ByVersion);

    private sealed record KnownWorkflows(long Changes, IReadOnlyDictionary<string, KnownWorkflow> ById);
}

/// <summary>The cluster is null unless the workflow's steps name exactly one.</summary>
internal sealed record KnownWorkflow(string Name, string? Cluster, bool VisitsAll);
