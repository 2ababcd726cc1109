using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Masters;
using Masterplan.Operations.Runs.Goals;

[assembly: Operation(typeof(MasterRemoveOperation))]

namespace Masterplan.Operations.Clusters.Masters;

internal sealed class MasterRemoveOperation : Operation
{
    public static OperationInput Masters { get; } =
        new("Masters", InputKind.Number, "The number of masters to keep: 1 or 3. The masters with the highest numbers are removed.")
        {
            ValueName = "N",
            IsRequired = true,
            Label = "Masters that stay",
        };

    public override string Id => WorkflowIds.MasterRemove;

    public override string Command => Id;

    public override string Summary => "Remove masters down to three or one.";

    public override string Label => "Remove masters";

    public override int Rank => 55;

    public override IReadOnlyList<OperationInput> Inputs => [Masters];

    public override Consent Consent => Consent.Losses;

    /// <summary>It reserves the list of masters only when it stops the first of them.</summary>
    public override Footprint Footprint => Footprint.Routine with
    {
        Keeps = Parts.WorkerCount | Parts.WorkerList | Parts.Drains,
        Duties = Duties.RemoveMasters,
    };

    public override string BackupReason => "before a removal of masters";

    public override string CancelNotice =>
        "The masters may be half removed. Run the same command again to finish.";

    public override async Task CheckAsync(OperationScope scope)
    {
        // The run writes the new number into the text.
        (await scope.KnownAsync()).ReadSpec().EditableYaml();
        await RemovalAsync(scope);
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [new(MissedAsync), LiveGoals.Shrunk(NodeRole.Master)];

    public override async Task<IReadOnlyList<string>> LostMachinesAsync(OperationScope scope) =>
        (await RemovalAsync(scope)).Leaving;

    public override async Task<IReadOnlyList<Loss>> LossesAsync(OperationScope scope)
    {
        var (staying, leaving) = await RemovalAsync(scope);
        if (leaving.Count == 0)
            return [];

        var machines = leaving.Select(Loss.OfRemoval);
        if (staying.Count != 1)
            return [.. machines, Loss.Remark("The cluster then survives the loss of one master instead of two.")];

        var outage = $"The API is unavailable whenever {staying[0]} restarts, also once in this run. "
            + "If that master is lost, only a backup helps.";
        return [.. machines, Loss.Remark(outage)];
    }

    public override async Task<IReadOnlyList<string>> ChangesAsync(OperationScope scope)
    {
        var (staying, leaving) = await RemovalAsync(scope);
        return [$"masters: {staying.Count + leaving.Count} -> {staying.Count}"];
    }

    private static async Task<string?> MissedAsync(OperationScope scope)
    {
        var count = (await scope.PlanAsync()).Masters.Count;
        return count > scope.Input.Number(Masters) ? $"cluster '{scope.Cluster}' still has {count} masters" : null;
    }

    private static async Task<MasterRemoval> RemovalAsync(OperationScope scope) =>
        MasterRemoval.Of(await scope.PlanAsync(), scope.Input.Number(Masters));
}
