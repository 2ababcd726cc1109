using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Health;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;

[assembly: Operation(typeof(HealthOperation))]

namespace Masterplan.Operations.Clusters.Health;

internal sealed class HealthOperation : Operation
{
    public override string Id => WorkflowIds.Health;

    public override string Command => "health";

    public override string Summary =>
        "Check nodes, etcd, traffic, workloads and the spec's own health checks once.";

    public override string Label => "Check health";

    public override Footprint Footprint => Footprint.Watching;

    public override bool IsCheck => true;

    public override IReadOnlyList<string> Effects =>
        ["The requests of the spec's health checks are sent, and their Jobs run once."];

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) => [new(MissedAsync)];

    /// <summary>The step reports its problems as a warning.</summary>
    private static async Task<string?> MissedAsync(OperationScope scope)
    {
        var detail = await scope.Get<RunDetails>().ReadAsync(scope.Run, scope.CancellationToken);
        return detail.Warnings.Count == 0 ? null : $"cluster '{scope.Cluster}' is not healthy";
    }

    public override string? ClosingText(RunSummary summary) => summary switch
    {
        { Missed: not null } =>
            $"Cluster '{summary.Cluster}' is not healthy. The warning names its problems.",
        { IsSuccess: true } => $"Cluster '{summary.Cluster}' is healthy, and all of its checks pass. "
            + $"{Hints.Code("status", summary.Cluster)} names any path that could not be tested.",
        _ => null,
    };
}
