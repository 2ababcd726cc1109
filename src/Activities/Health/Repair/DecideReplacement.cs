using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair",
    "Decides whether to replace a worker that is not Ready. "
        + "A freeze prevents that, and so do too many unhealthy workers (repair.maxUnhealthyPercent) or the lack of a Ready one. "
        + "If its disk has a local volume, the step asks for an approval.",
    DisplayName = "Decide replacement")]
public sealed class DecideReplacement : NodeActivity
{
    [Output(DisplayName = "Replace", Description = "Whether the machine is to be replaced.")]
    public Output<bool> Replace { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        scope.Context.Set(Replace, await DecideAsync(scope, name));
        return Progress.Done;
    }

    private static async Task<bool> DecideAsync(ClusterScope scope, string name)
    {
        var worker = new BrokenWorker(scope, name);
        var record = await scope.RepairsAsync();
        var health = await FailedNodes.ReadAsync(scope, record);
        if (health.Worker(name) is null)
            return false;

        // A machine that was spared the reboot is spared the replacement too.
        var hasMachine = await worker.IsConfiguredAsync() && await worker.FindInstanceAsync() is not null;
        var earlier = record.Current?.Run == scope.Run ? record.Current.Obstacle : null;
        var verdict = await scope.AskAsync(new Request.Repair(scope.Run, name, Replaces: true));
        var reserved = verdict.IsYes ? null : $"{verdict.Refusal}.";
        if ((earlier ?? scope.Policy().ObstacleToReplace(health, hasMachine) ?? reserved) is { } obstacle)
        {
            scope.Warn($"'{name}' is not replaced. {obstacle}");
            await scope.NoteAsync(repair => repair with { Obstacle = obstacle });
            return false;
        }

        // The machine keeps running while a person decides, and may still recover.
        await DiskData.ConfirmAsync(scope, name);
        await scope.ChangeRepairsAsync(changed => changed.Counted.TryAdd(scope.Run, scope.Clock.GetUtcNow()));
        await scope.NoteAsync(repair => repair with { Remedy = "Its machine was replaced." });
        return true;
    }
}
