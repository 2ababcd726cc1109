using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs;

/// <summary>Reads a run with all its changes: its own, and those of the operations that it has started.</summary>
internal sealed class RunDetails(
    IWorkflowInstances instances, IRunHistory history, IRunResults results, ChangeLog log, IStartQueues queues)
{
    public async Task<RunDetail> ReadAsync(string run, CancellationToken token) =>
        await OfAsync(await RunDetail.ReadTreeAsync(history, run, token), token);

    public async Task<RunDetail> OfAsync(RunTree tree, CancellationToken token)
    {
        var changes = new List<string>();
        foreach (var run in WithParts(tree))
            changes.AddRange(await log.ListAsync(run, token));

        var operations = new List<StartedOperation>();
        foreach (var run in await StartedOperations.ListAsync(instances, tree, token))
        {
            var started = await ReadAsync(run.Id, token);
            changes.AddRange(started.Changes);
            operations.Add(new(started.Run, started.Changes.Count, started.Problem));
        }

        var detail = RunDetail.Of(tree, changes) with { Operations = operations, Queued = await QueuedAsync(tree, token) };
        if (await results.FindAsync(detail.Run.Id, token) is not { } kept)
            return detail;

        return detail with
        {
            Run = detail.Run with { HandledFailure = detail.Run.IsOver ? RunLine.HandledFailureOf(kept.Run) : null },
            Outputs = kept.Run.Output.Count > 0 ? kept.Run.Output : null,
            Answer = kept.LastAnswer,
        };
    }

    /// <summary>
    /// The ids of a run and of its parts, oldest first.
    /// The parts of an apply are its operations, and those of a schedule are its runs for each cluster.
    /// </summary>
    private static IEnumerable<string> WithParts(RunTree tree)
    {
        var root = tree.Instances[0];
        var servesAll = root.CorrelationId is null && RunLine.ServesAll(root.DefinitionId);
        return
            from run in tree.Instances
            let isOfCluster = run.CorrelationId is not null && ClusterWorkflows.Ids.Contains(run.DefinitionId)
            where run.Id == root.Id || ClusterWorkflows.IsPart(run, [root]) || (servesAll && isOfCluster)
            orderby run.CreatedAt
            select run.Id;
    }

    private async Task<List<string>> QueuedAsync(RunTree tree, CancellationToken token)
    {
        var waits = new List<string>();
        var begun = tree.Executions.Select(execution => execution.InstanceId).ToHashSet();
        foreach (var run in tree.Instances.Where(run => run.FinishedAt is null && !begun.Contains(run.Id)))
        {
            if (await queues.DescribeWaitAsync(run.Id, token) is { } wait)
                waits.Add(wait);
        }

        return waits;
    }
}
