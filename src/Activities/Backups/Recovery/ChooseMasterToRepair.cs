using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Repair;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Recovery;

[Activity("Masterplan", "Repair",
    "Chooses the only master that is lost, if repair.masters allows it and the others are healthy in both etcd clusters.",
    DisplayName = "Choose master to repair")]
public sealed class ChooseMasterToRepair : ClusterActivity
{
    [Output(DisplayName = "Master", Description = "The master's name; empty when there is none.")]
    public Output<string> Master { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        scope.Context.Set(Master, "");
        if (!await MayBeginAsync(scope))
            return Progress.Done;

        var health = await FailedNodes.ReadAsync(scope, await scope.RepairsAsync());
        var record = await scope.ChangeRepairsAsync(record => Begin(scope, record, health));
        if (record.Master is not { Node: var master } attempt || attempt.Run != scope.Run)
            return Progress.Done;

        if (MasterRepairPolicy.ObstacleToStart(await MasterRepair.LookAsync(scope), master) is { } obstacle)
            await MasterRepair.GiveUpAsync(scope, master, obstacle);
        else
            scope.Context.Set(Master, master);

        return Progress.Done;
    }

    /// <summary>Another run may have started since the check.</summary>
    private static async Task<bool> MayBeginAsync(ClusterScope scope)
    {
        var situation = await scope.SituationAsync();
        var start = new Request.Start(WorkflowIds.MasterRepair, situation.Find(scope.Run)?.Footprint ?? Footprint.Routine);
        return Arbiter.Decide(start, situation with { Runs = [.. situation.Except(scope.Run)] }).IsYes;
    }

    /// <summary>The last obstacle stays, so that its notification is not resolved and sent again.</summary>
    private static void Begin(ClusterScope scope, RepairRecord record, FailedNodes health)
    {
        var now = scope.Clock.GetUtcNow();
        if (MasterRepairPolicy.Next(scope.Plan.Spec, record, health, now) is { } master)
            record.Master = new(scope.Run, master, now) { Obstacle = record.Master?.Obstacle };
    }
}
