using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair",
    "Reboots a worker that is not Ready through the cloud, or starts it if it is stopped. "
        + "A freeze prevents a reboot, and so do too many unhealthy workers (repair.maxUnhealthyPercent).",
    DisplayName = "Reboot instance")]
[Needs(Need.Worker)]
public sealed class RebootInstance : CloudNodeActivity, IPreviewed
{
    private static readonly StepProperty<bool> BegunProperty = new("Begun");

    [Output(DisplayName = "Rebooted", Description = "Whether the machine is booting.")]
    public Output<bool> Rebooted { get; set; } = default!;

    private protected override async Task<Progress> NextAsync(ClusterScope scope, PlannedNode node)
    {
        var worker = new BrokenWorker(scope, node.Name);
        var instance = await worker.FindInstanceAsync();
        // An interrupted attempt has probably ordered the boot that is under way.
        var isBooting = scope.Context.Get(BegunProperty) || instance?.State.IsBooting() == true;
        scope.Context.Set(Rebooted, isBooting);
        if (isBooting || instance is null || await worker.WhyNotReadyAsync() is null || !await worker.IsConfiguredAsync())
            return Progress.Done;

        var step = instance.State switch
        {
            InstanceState.Stopped => await StartAsync(scope, node.Name, instance),
            InstanceState.Running => await RebootAsync(scope, worker, instance),
            _ => CloudOrders.Wait($"Instance '{node.Name}' is neither running nor stopped"),
        };
        scope.Context.Set(BegunProperty, step.Orders.Count > 0);
        return step;
    }

    private static async Task<Progress> StartAsync(ClusterScope scope, string name, Instance instance)
    {
        // A failed repair may have left the node out of service. Any other cordon belongs to a drain.
        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(name, scope.CancellationToken) is { } node && OutOfService.Has(node))
        {
            await scope.ChangeAsync([Cordon.Removing(name)],
                () => Cordon.RemoveAsync(api, node, scope.CancellationToken), isMade => isMade);
        }

        await scope.NoteAsync(repair => repair with { Remedy = "Its machine was powered off, and was started." });
        return await CloudOrders.ChangeAsync(scope, Change.Of(Verbs.Start, Subjects.Instance, name),
            () => scope.Cloud.Instances.StartAsync(instance.Id, scope.CancellationToken));
    }

    private static async Task<Progress> RebootAsync(ClusterScope scope, BrokenWorker worker, Instance instance)
    {
        var health = await FailedNodes.ReadAsync(scope, await scope.RepairsAsync());
        var silence = await worker.TryAsync(node => node.InspectAsync(["/etc/machine-id"], scope.CancellationToken));
        if (scope.Policy().ObstacleToReboot(health, answers: silence is null) is { } obstacle)
        {
            scope.Warn($"'{instance.Name}' is not rebooted. {obstacle}");
            await scope.NoteAsync(repair => repair with { Obstacle = obstacle });
            return Progress.Done;
        }

        await scope.NoteAsync(repair => repair with { Remedy = "Its machine was rebooted." });
        return await CloudOrders.ChangeAsync(scope, Change.Of(Verbs.Reboot, Subjects.Instance, instance.Name),
            () => scope.Cloud.Instances.RebootAsync(instance.Id, scope.CancellationToken));
    }
}
