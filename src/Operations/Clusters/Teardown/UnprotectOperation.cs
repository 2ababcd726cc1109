using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Teardown;

[assembly: Operation(typeof(UnprotectOperation))]

namespace Masterplan.Operations.Clusters.Teardown;

/// <summary>Like a teardown, it needs neither the cluster's keys nor a node that answers.</summary>
internal sealed class UnprotectOperation : Operation
{
    public override string Id => WorkflowIds.Unprotect;

    public override string Command => "unprotect";

    public override string Summary => "Lift a cluster's protection from a teardown. For admins.";

    public override string Label => "Lift protection";

    public override int Rank => int.MaxValue - 1;

    public override bool NeedsSecrets => false;

    public override bool NeedsAdmin => true;

    public override IReadOnlyList<string> Effects =>
        ["The cluster can be torn down, and its masters can be deleted in the portal."];

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) => [new(MissedAsync)];

    private static async Task<string?> MissedAsync(OperationScope scope) =>
        (await scope.PlanAsync()).Spec.Protected ? $"cluster '{scope.Cluster}' is still protected" : null;

    public override string? ClosingText(RunSummary summary) => summary.IsSuccess
        ? $"Cluster '{summary.Cluster}' is not protected. A spec with `protected: true` protects it again."
        : null;
}
