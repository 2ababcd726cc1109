using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Upgrades;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Runs.Goals;

[assembly: Operation(typeof(RollbackOperation))]

namespace Masterplan.Operations.Clusters.Upgrades;

internal sealed class RollbackOperation : Operation
{
    public static OperationInput Version { get; } =
        new("Version", InputKind.Text, "The Kubernetes version to go back to (default: the one before the last upgrade).")
        {
            Option = "--to",
            ValueName = "VERSION",
            Label = "Version (empty: the one before the last upgrade)",
        };

    public override string Id => WorkflowIds.Rollback;

    public override string Command => "rollback";

    public override string Summary => "Roll back an upgrade without losing data.";

    public override string Label => "Roll back";

    public override int Rank => 45;

    public override IReadOnlyList<OperationInput> Inputs => [Version];

    public override string BackupReason => "before a rollback";

    public override string CancelNotice =>
        "The cluster may stay between two versions, until a rollback or an upgrade succeeds.";

    public override bool AsksWithPlan => true;

    public override Footprint Footprint => Footprint.Routine with
    {
        Priority = Priority.Recovery,
        Needs = Parts.MasterList,
        Takes = Parts.Drains,
        Keeps = Parts.WorkerList,
        RecoversMasters = true,
        Duties = Duties.ChangeVersion,
    };

    public override async Task CheckAsync(OperationScope scope)
    {
        var rollback = await RollbackAsync(scope);

        // A version that the cluster has had needs no answer from a download server.
        if (scope.Input.Text(Version).Length == 0)
            return;

        var subject = $"The rollback of cluster '{scope.Cluster}'";
        var plan = await scope.PlanAsync();
        await scope.CheckPublishedAsync(plan.Spec, $"{rollback.Target}", subject, Version.Path);
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        scope.Get<UpgradeRecords>().Find(scope.Cluster) is { } upgrade
            ? [new(MissedAsync), LiveGoals.Kubelet(upgrade.From)]
            : [new(MissedAsync)];

    public override async Task<string> VersionAsync(OperationScope scope)
    {
        var rollback = await RollbackAsync(scope);
        return $"{rollback.Target}";
    }

    public override async Task<IReadOnlyList<string>> ChangesAsync(OperationScope scope)
    {
        var (newest, target) = await RollbackAsync(scope);
        return [$"Kubernetes: {newest} -> {target}"];
    }

    public override async Task<string?> VersionChangeAsync(OperationScope scope)
    {
        var (newest, target) = await RollbackAsync(scope);
        return newest == target ? null : $"Kubernetes {newest} -> {target}";
    }

    private static Task<string?> MissedAsync(OperationScope scope)
    {
        var isBack = scope.Get<UpgradeRecords>().Find(scope.Cluster) is { Phase: UpgradePhase.RolledBack };
        return Task.FromResult(isBack ? null : $"cluster '{scope.Cluster}' is not rolled back");
    }

    public override string? ClosingText(RunSummary summary) => Of<UpgradeOperation>().ClosingText(summary);

    public override async Task<OperationPlan> PlanAsync(OperationScope scope, FormValues form)
    {
        var plan = await base.PlanAsync(scope, form);
        var rollback = await RollbackAsync(new(scope.Services, plan.Input, scope.CancellationToken));
        var effect = $"The cluster goes from {rollback.Newest} back to {rollback.Target}, one master at a time.";
        return plan with { Effects = [effect] };
    }

    private static async Task<Rollback> RollbackAsync(OperationScope scope)
    {
        var known = await scope.KnownAsync();
        var nodes = await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken);
        var upgrade = scope.Get<UpgradeRecords>().Find(scope.Cluster);
        return Rollback.Of(known, nodes, upgrade, scope.Input.Text(Version));
    }
}
