using System.Runtime.CompilerServices;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.FirstContact;
using Masterplan.Activities.Nodes.Ignition;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.InstanceTypes;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud",
    "Launches the instance of a node with Flatcar and waits until it runs. Adopts an existing one.",
    DisplayName = "Launch node")]
public sealed class LaunchCoreOsNode : CloudNodeActivity, IPreviewed
{
    /// <summary>The id of a type never changes, so the launches of a plan share one list.</summary>
    private static readonly ConditionalWeakTable<ClusterPlan, IReadOnlyList<InstanceType>> Types = [];

    protected override Task<CloudStep> NextAsync(ClusterScope scope, PlannedNode node) =>
        AdvanceAsync(scope, node);

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var node = scope.Plan.Node(NodeOf(scope));
        if (scope.IsAssumed(node.Name))
            return;

        // The cloud still lists a machine that the preview has deleted.
        await (scope.Preview!.IsGone(ResourceKinds.Instance, node.Name)
            ? CreateAsync(scope, node, old: null)
            : AdvanceAsync(scope, node));
        if (!scope.IsAssumed(node.Name))
            return;
        await PreviewFirstStartAsync(scope, node);
        await Protection.MatchSpecAsync(scope, node, Guid.Empty);
    }

    private static async Task<CloudStep> AdvanceAsync(ClusterScope scope, PlannedNode node)
    {
        var entry = await scope.FindInstanceAsync(node.Name);
        var instances = await OursAsync(scope, node.Name, entry);
        if (instances.Count == 0)
            return await CreateAsync(scope, node, entry);
        foreach (var duplicate in instances.Skip(1).Reverse())
        {
            if (await DeleteAsync(scope, duplicate, "a duplicate") is { IsSettled: false } deleting)
                return deleting;
        }

        var instance = instances[0];
        if (entry is { SshAddress: not null }
            && instance.Template is { } old
            && await TemplateTrial.IsGivenUpAsync(scope, node, old.Id))
            return await ReplaceAsync(scope, node, entry, instance, "which never worked");
        return await AdoptAsync(scope, node, entry, instance);
    }

    private static async Task<CloudStep> AdoptAsync(
        ClusterScope scope, PlannedNode node, LedgerEntry? entry, Instance instance)
    {
        // A machine of another data folder has a new host key. The cloud's list vouches for the machine.
        if (entry?.ResourceId != instance.Id.ToString())
        {
            await scope.RememberAsync(node.Name, row => row.HostKey = null);
            scope.Preview?.Closed.TryAdd(
                node.Name, "A run adopts its instance, and compares its files then.");
        }

        // Without a public address, the first boot needs the private network.
        var network = instance.IsPrivate ? await AttachPrivateNetworks.OfNodesAsync(scope) : null;
        var privateAddress = network?.AddressOf(instance.Id);
        await scope.RecordAsync(
            ResourceKinds.Instance, node.Name, instance.Id.ToString(), instance.PublicIp, privateAddress);
        if (instance.State is not (InstanceState.Running or InstanceState.Error))
            scope.Preview?.Closed.TryAdd(
                node.Name, "Its instance is not running. A run starts it, and compares its files then.");
        if (instance.State is InstanceState.Running or InstanceState.Stopped)
            await Protection.MatchSpecAsync(scope, node, instance.Id);
        return instance.State switch
        {
            InstanceState.Running when (instance.PublicIp ?? privateAddress) is { Length: > 0 } =>
                entry?.Address is null
                    ? CloudStep.Settled
                    : await ReconcileGroupsAsync(scope, node, instance),
            InstanceState.Stopped when network is not null
                && instance.PrivateNetworks.All(one => one.Id != network.Id) =>
                await AttachPrivateNetworks.AttachAsync(scope, node, network, instance.Id),
            InstanceState.Stopped => await StartAsync(scope, node, instance.Id),
            InstanceState.Error => await ReplaceAsync(scope, node, entry, instance, "in state error"),
            _ => CloudStep.Waiting(
                $"Instance '{node.Name}' is {instance.State.ToString().ToLowerInvariant()}"),
        };
    }

    /// <summary>
    /// Until the ledger has an address, the whole list is read: an order whose response was lost may appear
    /// late.
    /// </summary>
    private static async Task<IReadOnlyList<Instance>> OursAsync(
        ClusterScope scope, string name, LedgerEntry? entry)
    {
        if (entry is { ResourceId: { } id, SshAddress: not null }
            && await scope.Cloud.Instances.FindAsync(Guid.Parse(id), scope.CancellationToken) is { } known
            && !known.IsLeaving)
            return [known];
        return
        [
            .. (await CloudResources.InstancesAsync(scope, name)).Where(instance =>
                instance.Name == name && !instance.IsLeaving),
        ];
    }

    private static async Task<CloudStep> ReplaceAsync(
        ClusterScope scope, PlannedNode node, LedgerEntry? entry, Instance old, string why) =>
        await DeleteAsync(scope, old, why) is { IsSettled: false } deleting
            ? deleting
            : await CreateAsync(scope, node, entry);

    private static async Task<CloudStep> DeleteAsync(ClusterScope scope, Instance instance, string why)
    {
        scope.Preview?.Losses.Enqueue(
            $"Instance '{instance.Name}' ({instance.Id}), {why}, is deleted with everything on its disk.");
        await Protection.AllowDeletionAsync(scope, instance);
        return await CloudStep.ChangeAsync(
            scope,
            Change.Of(Verbs.Delete, Subjects.Instance, instance.Name, cause: why, detail: $"{instance.Id}"),
            () => scope.Cloud.Instances.DeleteAsync(instance.Id, scope.CancellationToken));
    }

    private static async Task<CloudStep> CreateAsync(ClusterScope scope, PlannedNode node, LedgerEntry? old)
    {
        if (await TemplateTrial.ObstacleAsync(scope, node) is { } waiting)
            return CloudStep.Waiting(waiting);

        // A new machine has a new host key and no configuration.
        await scope.ForgetMachineAsync(node);
        // The request pins the binaries, which downloads them.
        var request = scope.Preview is null ? await RequestAsync(scope, node) : null;
        if (old is not null)
            await scope.ForgetAsync(ResourceKinds.Instance, node.Name);
        return await CloudStep.CreateAsync(
            scope, node.Name, Change.Of(Verbs.Create, Subjects.Instance, node.Name),
            () => OrderAsync(scope, node, request!));
    }

    /// <summary>
    /// A machine without a public address is created stopped, and started once it is in the private network.
    /// </summary>
    private static async Task PreviewFirstStartAsync(ClusterScope scope, PlannedNode node)
    {
        scope.Preview!.Closed.TryRemove(node.Name, out _);
        scope.Preview.Part<AssumedFiles>().Of(node.Name).Clear();
        if (scope.Plan.Spec.Network.Private.Length == 0)
            return;
        var entry = await scope.InstanceAsync(node.Name);
        var (id, address) = (Guid.Parse(entry.ResourceId!), scope.Preview.NextAddress());
        var addressed = entry with
        {
            Address = node.HasPublicAddress ? entry.Address : null,
            PrivateAddress = address,
        };
        scope.Preview.Put(entry.Kind, entry.Name, addressed);
        if (node.HasPublicAddress)
            return;
        await AttachPrivateNetworks.AttachAsync(
            scope, node, await AttachPrivateNetworks.OfNodesAsync(scope), id);
        await StartAsync(scope, node, id);
    }

    internal static Task<CloudStep> StartAsync(ClusterScope scope, PlannedNode node, Guid instance) =>
        CloudStep.ChangeAsync(
            scope, Change.Of(Verbs.Start, Subjects.Instance, node.Name),
            () => scope.Cloud.Instances.StartAsync(instance, scope.CancellationToken));

    /// <summary>
    /// Security groups filter only the public interface.
    /// No source says whether Exoscale accepts them without one.
    /// </summary>
    private static async Task<Operation> OrderAsync(ClusterScope scope, PlannedNode node, NewInstance request)
    {
        try
        {
            return await scope.Cloud.Instances.CreateAsync(request, scope.CancellationToken);
        }
        catch (ExoscaleException exception) when (!node.HasPublicAddress
            && exception.Kind == ExoscaleErrorKind.Refused)
        {
            return await scope.Cloud.Instances.CreateAsync(
                request with { SecurityGroups = null }, scope.CancellationToken);
        }
    }

    private static async Task<NewInstance> RequestAsync(ClusterScope scope, PlannedNode node)
    {
        var version = await scope.LaunchVersionAsync(node.Name);
        var pins = scope.Context.GetRequiredService<ArtifactPins>();
        var checksums = scope.MirrorLogin() is null
            ? await pins.ResolveAsync(scope.Plan, version, scope.CancellationToken)
            : null;
        var ignition = IgnitionConfig.Render(
            scope.Plan, node, version, scope.Secrets.SshKey(scope.Cluster).PublicKey, checksums);
        return new()
        {
            Name = node.Name,
            InstanceType = new(await InstanceTypeAsync(scope, node.Pool.FullInstanceType())),
            Template = new(await IdAsync(scope, ResourceKinds.Template, scope.Plan.TemplateOf(node))),
            DiskSize = node.Pool.DiskGib,
            SshKeys = [new(scope.Plan.SshKeyName)],
            SecurityGroups =
            [
                new(
                    await IdAsync(
                        scope, ResourceKinds.SecurityGroup, ClusterPlan.GroupName(scope.Cluster, node.Role))),
            ],
            AntiAffinityGroups = node.AntiAffinityGroup is { } group
                ? [new(await IdAsync(scope, ResourceKinds.AntiAffinityGroup, group))] : null,
            UserData = Convert.ToBase64String(Encoding.UTF8.GetBytes(ignition)),
            PublicIpAssignment = node.HasPublicAddress ? "inet4" : NewInstance.NoPublicIp,
            AutoStart = node.HasPublicAddress ? null : false,
            Labels = new Dictionary<string, string>
            {
                [Labels.Cluster] = scope.Cluster,
                [Labels.Role] = ClusterPlan.Word(node.Role),
                [Labels.Run] = scope.Run,
            },
        };
    }

    private static async Task<Guid> IdAsync(ClusterScope scope, string kind, string name) =>
        await scope.Ledger.FindAsync(scope.Cluster, kind, name, scope.CancellationToken)
            is { ResourceId: { } id }
            ? Guid.Parse(id)
            : throw new ConfigurationException($"The {kind} '{name}'", "",
                "It does not exist yet, but a node needs it. Run the bootstrap of the cluster.");

    private static async Task<Guid> InstanceTypeAsync(ClusterScope scope, string name)
    {
        if (!Types.TryGetValue(scope.Plan, out var types) || !types.Any(type => type.Name == name))
            Types.AddOrUpdate(
                scope.Plan, types = await scope.Cloud.InstanceTypes.ListAsync(scope.CancellationToken));
        return types.FirstOrDefault(type => type.Name == name)?.Id
            ?? throw new ConfigurationException(
                "The instance type", "instanceType", $"The zone has no '{name}'.");
    }

    /// <summary>
    /// The security groups of an existing instance.
    /// Its own is attached again, and those of others are reported.
    /// </summary>
    private static async Task<CloudStep> ReconcileGroupsAsync(
        ClusterScope scope, PlannedNode node, Instance instance)
    {
        var name = ClusterPlan.GroupName(scope.Cluster, node.Role);
        if (instance.IsPrivate
            || await scope.FindAsync(ResourceKinds.SecurityGroup, name) is not { ResourceId: { } id })
            return CloudStep.Settled;
        var own = Guid.Parse(id);
        foreach (var other in instance.SecurityGroups.Where(group => group.Id != own))
            scope.ReportDrift(
                $"Instance '{node.Name}' is also in the security group {other.Id}, "
                + "which may open more ports. It stays.");
        if (instance.SecurityGroups.Any(group => group.Id == own))
            return CloudStep.Settled;

        scope.Preview?.Closed.TryAdd(
            node.Name,
            "Its instance has left its security group. A run compares its files after its return.");
        return await CloudStep.ChangeAsync(scope, Change.Of(Verbs.Return, Subjects.Instance, node.Name),
            () => scope.Cloud.SecurityGroups.AttachAsync(own, instance.Id, scope.CancellationToken));
    }
}
