using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Gates;

[Activity("Masterplan", "Health",
    "Chooses a healthy worker whose units, static pods or programs change, so that it can pass the gate before the others change.",
    DisplayName = "Choose first worker")]
public sealed class ChooseFirstWorker : ClusterActivity, IPreviewed
{
    [Output(DisplayName = "Worker", Description = "The worker's name; empty when there is none.")]
    public Output<string> Worker { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var waiting = await scope.Service<IGate>().NoteBaselineAsync(scope);
        if (!waiting.IsDone)
            return waiting;

        var first = await FindAsync(scope);
        scope.Context.Set(Worker, first ?? "");
        return first is null ? Progress.Skipped : Progress.Done;
    }

    /// <summary>The order of the workers makes no difference to their changes.</summary>
    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        scope.Context.Set(Worker, "");
        return Task.CompletedTask;
    }

    /// <summary>The spec changes all workers of a pool alike, so one of each pool is compared.</summary>
    private static async Task<string?> FindAsync(ClusterScope scope)
    {
        if (await Baseline.FindAsync(scope) is not { } baseline)
            return null;

        var built = await NodeSurvey.BuiltAsync(scope);
        var sound = built.Where(node => node.Role == NodeRole.Worker && !baseline.HasFaultOn(node.Name));
        foreach (var worker in sound.DistinctBy(node => node.PoolName))
        {
            if (await RestartsAsync(scope, worker.Name))
                return worker.Name;
        }

        return null;
    }

    private static async Task<bool> RestartsAsync(ClusterScope scope, string worker)
    {
        var due = await scope.DueAsync(worker);
        if (due.Any(change => change != MachineChange.Replacement))
            return true;

        await using var node = await scope.OpenAsync(worker);
        var desired = await scope.ConfigurationAsync(worker);
        var changes = NodeChanges.Compare(desired, await node.InspectAsync(desired.Paths, scope.CancellationToken));
        return changes.Units.Count + changes.StaticPods.Count > 0;
    }
}
