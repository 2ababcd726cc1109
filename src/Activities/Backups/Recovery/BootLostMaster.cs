using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Repair;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Backups.Recovery;

[Activity("Masterplan", "Repair",
    "Starts or reboots the master that this run has chosen to repair, and waits up to five minutes until it is Ready.",
    DisplayName = "Boot lost master")]
public sealed class BootLostMaster : CloudNodeActivity, IPreviewed
{
    private static readonly StepProperty<bool> HasBootedProperty = new("HasBooted");

    private protected override async Task<Progress> NextAsync(ClusterScope scope, PlannedNode node)
    {
        var attempt = (await scope.RepairsAsync()).Master.Own(scope, node.Name);
        if (attempt is { BootEnds: null })
            return await BootAsync(scope, node);

        // The check of repairs forgets the attempt once it sees the master Ready.
        if (attempt is null && !scope.Context.Get(HasBootedProperty))
            return Progress.Done;

        var snapshot = await new ClusterObserver(scope).TakeAsync(SnapshotParts.Nodes);
        if (snapshot.IsReady(node.Name))
            await MasterRepair.AnnounceAsync(scope, $"Master '{node.Name}' is back in service", "Its machine was started or rebooted.");
        else if (snapshot.At < attempt?.BootEnds)
            return CloudOrders.Wait($"Master '{node.Name}' is not Ready yet");

        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeAsync($"If the run has chosen '{NodeOf(scope)}' for a repair, its machine is started or rebooted.");

    private static async Task<Progress> BootAsync(ClusterScope scope, PlannedNode node)
    {
        if (await new DamageSurvey(scope).FindInstanceAsync(node.Name) is not { State: not InstanceState.Error } instance)
            return Progress.Done;

        // An interrupted attempt has probably ordered the boot that is under way.
        if (instance.State.IsBooting())
        {
            await NoteBootAsync(scope);
            return CloudOrders.Wait($"Master '{node.Name}' is not Ready yet");
        }

        if (instance.State is not (InstanceState.Stopped or InstanceState.Running))
            return CloudOrders.Wait($"Instance '{node.Name}' is neither running nor stopped");

        var isStopped = instance.State == InstanceState.Stopped;
        if (!isStopped && MasterRepairPolicy.ObstacleToReboot(await MasterRepair.LookAsync(scope), node.Name) is not null)
            return Progress.Done;

        var step = isStopped
            ? await InstanceLaunch.StartAsync(scope, node, instance.Id)
            : await CloudOrders.ChangeAsync(scope, Change.Of(Verbs.Reboot, Subjects.Instance, node.Name),
                () => scope.Cloud.Instances.RebootAsync(instance.Id, scope.CancellationToken));
        if (step.Orders.Count > 0)
            await NoteBootAsync(scope);
        return step;
    }

    private static async Task NoteBootAsync(ClusterScope scope)
    {
        var end = scope.Clock.GetUtcNow() + scope.Tempo.ToReal(ReviveMasters.Patience);
        await scope.NoteMasterAsync(attempt => attempt with { BootEnds = end });
        scope.Context.Set(HasBootedProperty, true);
    }
}
