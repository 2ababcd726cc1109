using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Cleanup;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Rehearsal.Latencies;

[assembly: Operation(typeof(DrainCleanupOperation))]

namespace Masterplan.Operations.Runs.Reservations;

internal sealed class DrainCleanupOperation : Operation
{
    public override string Id => WorkflowIds.DrainCleanup;

    public override string Command => Id;

    public override string Summary => "Remove the surge nodes and surge pods that a cancelled run has left.";

    public override string Label => "Clean up drains";

    public override int Rank => 110;

    public override Footprint Footprint =>
        Footprint.Routine with { Priority = Priority.Background, Keeps = Parts.WorkerList | Parts.Drains };

    public override IReadOnlyList<string> Effects =>
        ["Deployments lose the surge pod of an interrupted drain.", "Surge nodes are drained and deleted."];

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) => [new(MissedAsync)];

    private static async Task<string?> MissedAsync(OperationScope scope)
    {
        var hasSpares =
            await scope.Get<DrainLeftovers>().HasSparesAsync(scope.Cluster, scope.CancellationToken);
        return hasSpares ? $"cluster '{scope.Cluster}' still has surge nodes" : null;
    }

    public override Task<double> WaitChainAsync(OperationScope scope, IReadOnlyList<LatencyLog.Entry> waits) =>
        Task.FromResult(WaitChain.OfRemoval(waits));
}
