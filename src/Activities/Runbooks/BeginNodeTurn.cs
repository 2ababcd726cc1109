using System.ComponentModel;
using Masterplan.Activities.Masters;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Runbooks;

[Browsable(false)]
[Activity("Masterplan", "Nodes",
    "Waits until the cluster can do without the current node, and records the run's baseline.",
    DisplayName = "Check cluster")]
public sealed class BeginNodeTurn : ClusterActivity, IPreviewed, ISafeguard
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var name = Turn.NodeOf(scope.Context) ?? "";
        if (scope.Plan.FindNode(name) is null)
        {
            scope.Warn($"Node '{name}' left the cluster before its turn.");
            scope.Context.ParentActivityExecutionContext!.SetProperty(NodeTurn.IsGoneKey, true);
            return Progress.Skipped;
        }

        if (await NeededMaster.ObstacleAsync(scope, name) is { } needed)
            return needed;
        if (scope.Preview is not null)
            return Progress.Done;

        if (await ChangedWorkerAsync(scope) is { } changing)
            return changing;
        if (await scope.Service<IGate>().NoteBaselineAsync(scope) is { IsDone: false } waiting)
            return waiting;

        await scope.ClaimNodeAsync(name);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.GateAsync(AttemptAsync);

    /// <summary>Rotations restart workers without the lock. The baseline would take such a worker for broken, and cordon it.</summary>
    private static async Task<Progress?> ChangedWorkerAsync(ClusterScope scope)
    {
        var changes =
            from run in await scope.OtherRunsAsync()
            from worker in scope.Plan.Workers
            where run is { IsQuiet: false, IsUsers: false } && run.IsAt(worker.Name)
            select $"Run '{run.Id}' is changing '{worker.Name}'";
        if (changes.FirstOrDefault() is not { } change)
            return null;

        RenewDeadline(scope.Context);
        return Progress.NotYet(change);
    }
}
