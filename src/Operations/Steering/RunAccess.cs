using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Steering;

/// <summary>
/// The rights that a request needs. A start needs the cluster of its input, and those that the workflow names.
/// Steering needs the clusters that the run has worked on too.
/// </summary>
internal sealed class RunAccess(
    UsersRuns runs, IWorkflowDefinitions definitions, ClusterRegistry registry, Release release, WorkflowAccess workflows)
{
    /// <summary>By the ID of a published version, because reading it would cost each request a seventh of its time.</summary>
    private readonly ConcurrentDictionary<string, (long Changes, List<string> Clusters)> _named = new(StringComparer.Ordinal);

    /// <summary>Throws if the requester may not start the run. Returns the clusters that the run is known to work on.</summary>
    public async Task<List<string>> RequireStartAsync(Requester requester, StartRequest start, CancellationToken cancellationToken)
    {
        if (requester is Requester.Sender { Endpoint: null, IsAdmin: false } sender)
            await RequireEntryAsync(sender, start, cancellationToken);

        var isShipped = release.Find(start.DefinitionId) is not null;
        var named = isShipped ? [] : await NamedAsync(start, cancellationToken);
        var clusters = named.Prepend(new RunInput(start.Input).Cluster).Where(name => name.Length > 0).Distinct().ToList();
        var servesAll = isShipped && (clusters.Count == 0 || Operation.Find(start.DefinitionId) is null);
        Caller.Require(servesAll ? [""] : clusters);
        return clusters;
    }

    /// <summary>Throws if the current request may not steer the run. An unknown run passes, because nothing can be done to it.</summary>
    public async Task RequireAsync(string run, CancellationToken cancellationToken)
    {
        if (await RefusalAsync(Caller.Current, run, cancellationToken) is { } refusal)
            throw new ForbiddenException(refusal);
    }

    /// <summary>Why this caller may not steer the run. Null if they may.</summary>
    public async Task<string?> RefusalAsync(Caller? caller, string run, CancellationToken cancellationToken)
    {
        if (caller?.Clusters is null)
            return null;

        var clusters = await ClustersOfAsync(run, cancellationToken);
        return clusters.Select(caller.RefusalOf).OfType<string>().FirstOrDefault();
    }

    /// <summary>Without an endpoint, the sender chooses the version and the step at which the run begins.</summary>
    private async Task RequireEntryAsync(Requester.Sender sender, StartRequest start, CancellationToken cancellationToken)
    {
        var workflow = await FindAsync(start, cancellationToken);
        if (workflow is not null)
            await workflows.CheckStartAsync(sender.User, workflow, start.TriggerActivityId, cancellationToken);
    }

    private async Task<List<string>> NamedAsync(StartRequest start, CancellationToken cancellationToken)
    {
        var changes = definitions.Changes;
        if (_named.TryGetValue(start.DefinitionVersionId ?? "", out var known) && known.Changes == changes)
            return known.Clusters;

        var workflow = await FindAsync(start, cancellationToken);
        var clusters = ClusterSteps.Named(workflow?.Document["root"]).ToList();
        if (workflow is { IsPublished: true })
            _named[workflow.Id] = (changes, clusters);
        return clusters;
    }

    private Task<WorkflowDefinition?> FindAsync(StartRequest start, CancellationToken cancellationToken) =>
        start.DefinitionVersionId is { } version
            ? definitions.FindByVersionIdAsync(version, cancellationToken)
            : definitions.FindAsync(start.DefinitionId, VersionOptions.Published, cancellationToken);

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
