using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Safeguards.Interlocks;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.BlockStorage;
using Masterplan.Exoscale.Instances;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Cloud.Provisioning;

[Activity("Masterplan", "Cloud",
    "Deletes the instance of a node with its disk. Detaches its volumes first, and keeps them. "
        + "A master waits until both etcd clusters have a quorum without it.",
    DisplayName = "Delete node's instance")]
public sealed class DeleteInstance : CloudNodeActivity, IPreviewed, IDisruptsNode, ISafeguard, IMayBeExempt
{
    private const string LeavingProperty = "LeavingSince";

    private static readonly TimeSpan HandoverPatience = TimeSpan.FromMinutes(1);

    [Input(
        DisplayName = "For teardown",
        Description = "A protected cluster then refuses the deletion, and no master waits for etcd.",
        DefaultValue = false)]
    public Input<bool> ForTeardown { get; set; } = new(false);

    /// <summary>While the cluster cannot do without this master, the step is a quorum check.</summary>
    bool ISafeguard.IsGuarding(ActivityExecutionContext context) => context.Get(IInterlock.IsNeededKey);

    Exemption? IMayBeExempt.ExemptionIn(ActivityExecutionContext context) => context.Get(ForTeardown) ? Exemption.Teardown : null;

    private protected override async Task<Progress> NextAsync(ClusterScope scope, PlannedNode node)
    {
        if (scope.Context.Get(ForTeardown))
        {
            Protection.Guard(scope.Plan.Spec, "A teardown");
            await DataLoss.OfTeardown(scope.Cluster).ConfirmAsync(scope);
        }

        // The ledger's instance counts under any name.
        if (await CloudResources.InstancesAsync(scope, node.Name) is [var ours, ..])
        {
            if (await HasTeardownHooksAsync(scope, node.Name) && await HooksOf(scope).BeforeAsync(node.Name) is { IsDone: false } hooks)
                return hooks;
            if (await WithdrawAsync(scope, ours.Id) is { IsDone: false } leaving)
                return leaving;
            if (ours.State.IsPoweredOn() && await HasSurvivorsAsync(scope, node))
                await HandOverAsync(scope, node.Name);
            if (node.Role == NodeRole.Master && !scope.Context.Get(ForTeardown))
                await MasterAuditLog.SaveAsync(scope, ours);
            return await AdvanceAsync(scope, ours);
        }

        await scope.Ledger.RemoveAsync(
            scope.Cluster, ResourceKinds.Instance, node.Name, scope.CancellationToken);
        await scope.Registry.ForgetNodeAsync(scope.Plan, node, scope.CancellationToken);
        scope.Secrets.DeleteCertificates(scope.Cluster, node.Name);
        if (scope.Context.Get(ForTeardown))
            return await HooksOf(scope).AfterAsync(name => name == node.Name);

        await Peers.RevokeAsync(scope, node.Name);
        return Progress.Done;
    }

    private static TurnHooks HooksOf(ClusterScope scope) => new(scope, HookEvent.Teardown);

    /// <summary>No hook has heard of a node that was never configured.</summary>
    private async Task<bool> HasTeardownHooksAsync(ClusterScope scope, string node) =>
        scope.Context.Get(ForTeardown) && scope.Plan.Spec.Hooks.Count > 0 && (await scope.NodeAsync(node)).ConfiguredAt is not null;

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var node = NodeOf(scope);
        var hasHooks = await HasTeardownHooksAsync(scope, node) && await CloudResources.InstancesAsync(scope, node) is not [];
        if (hasHooks)
            await HooksOf(scope).PreviewAsync(node, HookPhase.Before);
        if (await scope.FindInstanceAsync(node) is { ResourceId: { } id })
            await WithdrawAsync(scope, scope.IsAssumed(node) ? null : Guid.Parse(id));
        await TurnDrain.PreviewAsync(scope, node);
        if (!scope.IsAssumed(node) && await HasSurvivorsAsync(scope, scope.Plan.Node(node)) && await ServesApiAsync(scope, node))
            await scope.ListAsync(StopApiServer.ChangesOn(node));
        await PreviewAsync(scope, node);
        if (!scope.Context.Get(ForTeardown))
            await Peers.RevokeAsync(scope, node);
        if (hasHooks)
            await HooksOf(scope).PreviewAsync(node, HookPhase.After);
    }

    private static async Task<bool> HasSurvivorsAsync(ClusterScope scope, PlannedNode node) =>
        node.Role == NodeRole.Master && await FactReader.ExemptionsAsync(scope) is [];

    /// <summary>Moves the API's clients and etcd's leader away. A master that does not obey delays its deletion only briefly.</summary>
    private static async Task HandOverAsync(ClusterScope scope, string master)
    {
        var stopsProperty = new StepProperty<bool>("StopsApiServer");
        var handover = new StepTimer(scope.Context, LeavingProperty);
        await PassInterlockAsync(scope, master, handover);
        if (await ServesApiAsync(scope, master))
            scope.Context.Set(stopsProperty, true);

        var isPatient = handover.Measure() < HandoverPatience;
        if (scope.Context.Get(stopsProperty))
            await TryAsync(StopApiServerAsync);
        await TryAsync(() => EtcdLeadership.HandOverFromPeerAsync(scope, master));

        async Task StopApiServerAsync()
        {
            if (await StopApiServer.StopAsync(scope, master) is { IsDone: false } stopping)
                throw NotYetException.Of(stopping);
        }

        async Task TryAsync(Func<Task> move)
        {
            try
            {
                await move();
            }
            catch (NotYetException) when (!isPatient)
            {
                // The time for the handover is over.
            }
            catch (MasterplanException exception) when (!exception.IsTransient || !isPatient)
            {
                // Clients find another API server, and etcd elects another leader.
            }
        }
    }

    /// <summary>A wait at the interlock must not use up the time for the handover.</summary>
    private static async Task PassInterlockAsync(ClusterScope scope, string master, StepTimer handover)
    {
        try
        {
            await scope.Interlock.PassAsync(scope, [Deleting(master)]);
        }
        catch (NotYetException)
        {
            handover.Reset();
            throw;
        }
    }

    private static async Task<bool> ServesApiAsync(ClusterScope scope, string master) =>
        await scope.NodeAsync(master) is { ConfiguredAt: not null }
        && await scope.FindInstanceAsync(master) is { SshAddress: not null }
        && (await scope.WaitForApiServerAsync(master)).IsDone;

    private async Task<Progress> WithdrawAsync(ClusterScope scope, Guid? instance) =>
        scope.Context.Get(ForTeardown)
            ? Progress.Done
            : await IngressAddress.WithdrawAsync(scope, NodeOf(scope), instance);

    internal static async Task PreviewAsync(ClusterScope scope, string node)
    {
        if (scope.IsAssumed(node))
            await scope.ListAsync(Deleting(node));
        else if (await CloudResources.InstancesAsync(scope, node) is [var instance, ..])
            await PreviewAsync(scope, instance);

        await scope.ForgetAsync(ResourceKinds.Instance, node);
        scope.Secrets.DeleteCertificates(scope.Cluster, node);
    }

    /// <summary>A drain has moved the volumes away by then.</summary>
    internal static async Task PreviewAsync(ClusterScope scope, Instance instance)
    {
        var preview = scope.Preview!;
        if (preview.Deleted.Any(machine => machine.ResourceId == $"{instance.Id}"))
            return;

        if (!DrainPreview.Of(scope).Drains(instance.Name))
            await DetachVolumesAsync(scope, instance);
        await DeleteAsync(scope, instance);
        var entry = await scope.FindInstanceAsync(instance.Name);
        preview.Deleted.Enqueue(
            entry ?? new(ResourceKinds.Instance, instance.Name, $"{instance.Id}", instance.PublicIp, ""));
    }

    internal static async Task<Progress> AdvanceAsync(ClusterScope scope, Instance instance)
    {
        var detaching = await DetachVolumesAsync(scope, instance);
        if (!detaching.IsDone)
            return detaching;

        return await DeleteAsync(scope, instance);
    }

    private static async Task<Progress> DeleteAsync(ClusterScope scope, Instance instance)
    {
        // A machine keeps its protection while its deletion has to wait.
        if (scope is { Preview: null, Plan.Spec.Protected: true })
            await scope.Interlock.PassAsync(scope, [Deleting(instance.Name)]);
        await Protection.AllowDeletionAsync(scope, instance);
        return await CloudOrders.ChangeAsync(
            scope,
            Deleting(instance.Name),
            () => scope.Cloud.Instances.DeleteAsync(instance.Id, scope.CancellationToken));
    }

    internal static Task<Progress> StopAsync(ClusterScope scope, Instance instance) => CloudOrders.ChangeAsync(
        scope, Change.Of(Verbs.Stop, Subjects.Instance, instance.Name),
        () => scope.Cloud.Instances.StopAsync(instance.Id, scope.CancellationToken));

    private static Change Deleting(string name) => Change.Of(Verbs.Delete, Subjects.Instance, name);

    /// <summary>
    /// Shuts the machine down first, so that nothing writes to the volumes. Done if it has none.
    /// </summary>
    private static async Task<Progress> DetachVolumesAsync(ClusterScope scope, Instance instance)
    {
        if (!scope.Plan.Spec.AddOns.Volumes)
            return Progress.Done;
        var volumes = (await scope.Cloud.BlockStorage.ListAsync(scope.CancellationToken))
            .Where(volume => volume.Instance?.Id == instance.Id).ToList();

        // A run waits for an attachment to end, and then detaches that volume too.
        var attached = volumes.FindAll(volume =>
            volume.State == VolumeState.Attached || (volume.State == VolumeState.Attaching && scope.Preview is not null));
        if (volumes.Count == 0)
            return Progress.Done;
        if (attached.Count == 0)
            return CloudOrders.Wait($"The volumes of instance '{instance.Name}' are being detached");

        // A plan lists what the run does once the instance is running or stopped.
        var isOff = instance.IsLeaving || instance.State is InstanceState.Stopped or InstanceState.Error;
        if (!isOff && instance.State != InstanceState.Running && scope.Preview is null)
            return CloudOrders.Wait($"Instance '{instance.Name}' is neither running nor stopped");

        var needsStop = !isOff && instance.State != InstanceState.Stopping;
        if (needsStop && await StopAsync(scope, instance) is { IsDone: false } stopping)
            return stopping;
        return await ClusterVolumes.DetachAsync(scope, attached);
    }
}
