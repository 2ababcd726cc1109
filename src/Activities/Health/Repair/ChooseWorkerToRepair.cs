using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair",
    "Chooses the worker that has been NotReady longest, unless repair.maxUnhealthyPercent, repair.perDay or another run prevents it.",
    DisplayName = "Choose worker to repair")]
public sealed class ChooseWorkerToRepair : ClusterActivity
{
    [Output(DisplayName = "Worker", Description = "The worker's name; empty when there is none.")]
    public Output<string> Worker { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var record = await scope.RepairsAsync();
        if (record.Current is null && await MayBeginAsync(scope))
        {
            var health = await FailedNodes.ReadAsync(scope, record);
            record = await scope.ChangeRepairsAsync(record => Begin(scope, record, health));
        }

        scope.Context.Set(Worker, record.Current?.Run == scope.Run ? record.Current.Node : "");
        return Progress.Done;
    }

    /// <summary>Another run may have started since the check. Later ones are refused. Of two repairs, the record admits one.</summary>
    private static async Task<bool> MayBeginAsync(ClusterScope scope)
    {
        var situation = await scope.SituationAsync();
        var start = new Request.Start(WorkflowIds.WorkerRepair, situation.Find(scope.Run)?.Footprint ?? Footprint.Routine);
        var others = situation.Runs.Where(run => !run.Does(Duties.RepairWorkers));
        return Arbiter.Decide(start, situation with { Runs = [.. others] }).IsYes;
    }

    private static void Begin(ClusterScope scope, RepairRecord record, FailedNodes health)
    {
        if (record.Current is not null || scope.Policy().Next(record, health) is not { } worker)
            return;
        record.Current = new(scope.Run, worker.Name, worker.Why);
        // The hourly attempts at one hopeless worker must not use up the limit of the others.
        if (!record.Failed.ContainsKey(worker.Name))
            record.Counted[scope.Run] = scope.Clock.GetUtcNow();
    }
}
