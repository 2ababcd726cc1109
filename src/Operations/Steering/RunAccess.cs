using Masterplan.Activities.Records;
using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Claims;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Runs;
using Masterplan.Host.Clusters.Steering;
using Masterplan.Host.Elsa.Definitions;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Host.Elsa.Runs;

/// <summary>To steer a run, a caller needs the clusters that it has worked on, and those that its workflow names.</summary>
internal sealed class RunAccess(UsersRuns runs, IWorkflowDefinitions definitions, ClusterRegistry registry) : IRunAccess
{
    /// <summary>Throws if the current request may not steer the run. An unknown run passes, because nothing can be done to it.</summary>
    public async Task RequireAsync(string run, CancellationToken cancellationToken)
    {
        if (Caller.Current is { Clusters: not null })
            Caller.Require(await ClustersOfAsync(run, cancellationToken));
    }

    public async Task<bool> MaySteerAsync(string run, CancellationToken cancellationToken)
    {
        if (Caller.Current is not { Clusters: not null } caller)
            return true;

        var clusters = await ClustersOfAsync(run, cancellationToken);
        return clusters.TrueForAll(cluster => caller.RefusalOf(cluster) is null);
    }

    /// <summary>An empty name stands for all clusters.</summary>
    private async Task<List<string>> ClustersOfAsync(string run, CancellationToken cancellationToken)
    {
        var line = await runs.WithAncestorsAsync(run, cancellationToken);
        if (line is not [.., var root])
            return [];

        var clusters = line.SelectMany(one => one.Tags.Append(RunDetail.Input(one, RunInput.ClusterName))).OfType<string>().ToList();
        if (UsersRuns.Includes(root))
            clusters.AddRange(await DrawnAsync(root, cancellationToken));

        // The run's steps refuse every cluster that its starter may not change.
        if (Caller.Of(root) is { Clusters: { } limit })
            return clusters.Intersect(limit).ToList() is [_, ..] reachable ? reachable : [.. limit];
        return clusters.Count > 0 ? clusters : [""];
    }

    private async Task<IEnumerable<string>> DrawnAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        var steps = (await definitions.FindByVersionIdAsync(run.DefinitionVersionId, cancellationToken))?.Document["root"];
        var known = await registry.ListAsync(cancellationToken);
        return ClusterSteps.Named(steps).Concat(ClusterSteps.Visited(steps, known.Select(cluster => cluster.Name)));
    }
}
