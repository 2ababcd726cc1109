using System.Runtime.CompilerServices;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.FirstContact;
using Masterplan.Activities.Nodes.Ignition;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.InstanceTypes;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Cloud.Provisioning;

/// <summary>Orders a new machine for a node, and deletes the machines that are in its way.</summary>
/// <remarks>The entry is the ledger's record of an earlier machine, if the node has had one.</remarks>
internal sealed class InstanceLaunch(ClusterScope scope, PlannedNode node, LedgerEntry? entry)
{
    /// <summary>The id of a type never changes, so the launches of a plan share one list.</summary>
    private static readonly ConditionalWeakTable<ClusterPlan, IReadOnlyList<InstanceType>> Types = [];

    public static Task<Progress> StartAsync(ClusterScope scope, PlannedNode node, Guid instance) =>
        CloudOrders.ChangeAsync(
            scope,
            Change.Of(Verbs.Start, Subjects.Instance, node.Name),
            () => scope.Cloud.Instances.StartAsync(instance, scope.CancellationToken));

    public async Task<Progress> CreateAsync()
    {
        var obstacle = await scope.WaitAsync(() => TemplateTrial.ObstacleAsync(scope, node));
        if (obstacle is not null)
            return CloudOrders.Wait(obstacle);

        // A new machine has a new host key and no configuration.
        await scope.ForgetMachineAsync(node);
        new JoinHooks(scope).Expect(node.Name);

        // This downloads the binaries to pin them.
        var request = await scope.SideEffectAsync(BuildRequestAsync);
        if (entry is not null)
            await scope.ForgetAsync(ResourceKinds.Instance, node.Name);

        var creation = Change.Of(Verbs.Create, Subjects.Instance, node.Name);
        return await CloudOrders.CreateAsync(scope, node.Name, creation, () => OrderAsync(request!));
    }

    /// <summary>The cause is one of <see cref="DeletionCauses"/>.</summary>
    public async Task<Progress> ReplaceAsync(Instance old, string cause)
    {
        var deletion = await DeleteAsync(old, cause);
        if (!deletion.IsDone)
            return deletion;

        return await CreateAsync();
    }

    public async Task<Progress> DeleteDuplicatesAsync(IEnumerable<Instance> duplicates)
    {
        foreach (var duplicate in duplicates.Reverse())
        {
            var deletion = await DeleteAsync(duplicate, DeletionCauses.Duplicate);
            if (!deletion.IsDone)
                return deletion;
        }

        return Progress.Done;
    }

    private async Task<Progress> DeleteAsync(Instance instance, string cause)
    {
        var deletion = Change.Of(Verbs.Delete, Subjects.Instance, instance.Name, cause: cause, detail: $"{instance.Id}");
        var loss = $"Instance '{instance.Name}' ({instance.Id}), {cause}, is deleted with everything on its disk.";
        scope.Foresee(new(LossKind.Machine, $"{instance.Id}", loss));

        // A master keeps its protection for as long as the cluster needs its disk.
        await scope.WaitAsync(() => scope.Interlock.PassAsync(scope, [deletion]));

        await Protection.AllowDeletionAsync(scope, instance);
        return await CloudOrders.ChangeAsync(
            scope, deletion, () => scope.Cloud.Instances.DeleteAsync(instance.Id, scope.CancellationToken));
    }

    /// <summary>Security groups filter only the public interface. No source says whether Exoscale accepts them without one.</summary>
    private async Task<Operation> OrderAsync(NewInstance request)
    {
        try
        {
            return await scope.Cloud.Instances.CreateAsync(request, scope.CancellationToken);
        }
        catch (ExoscaleException exception) when (!node.HasPublicAddress && exception.Kind == ExoscaleErrorKind.Refused)
        {
            return await scope.Cloud.Instances.CreateAsync(request with { SecurityGroups = null }, scope.CancellationToken);
        }
    }

    private async Task<NewInstance> BuildRequestAsync()
    {
        var ignition = await RenderIgnitionAsync();
        var type = await InstanceTypeIdAsync(node.Pool.FullInstanceType());
        var template = await RecordedIdAsync(ResourceKinds.Template, scope.Plan.TemplateOf(node));
        var securityGroup = await RecordedIdAsync(ResourceKinds.SecurityGroup, ClusterPlan.GroupName(scope.Cluster, node.Role));
        var request = new NewInstance
        {
            Name = node.Name,
            InstanceType = new(type),
            Template = new(template),
            DiskSize = node.Pool.DiskGib,
            SshKeys = [new(scope.Plan.SshKeyName)],
            SecurityGroups = [new(securityGroup)],
            UserData = Convert.ToBase64String(Encoding.UTF8.GetBytes(ignition)),
            PublicIpAssignment = "inet4",
            Labels = new Dictionary<string, string>
            {
                [Labels.Cluster] = scope.Cluster,
                [Labels.Role] = ClusterPlan.Word(node.Role),
                [Labels.Run] = scope.Run,
            },
        };

        if (node.AntiAffinityGroup is not null)
        {
            var group = await RecordedIdAsync(ResourceKinds.AntiAffinityGroup, node.AntiAffinityGroup);
            request = request with { AntiAffinityGroups = [new(group)] };
        }

        // Without a public address, the first boot needs the private network. So the machine starts after it was attached.
        if (!node.HasPublicAddress)
            request = request with { PublicIpAssignment = NewInstance.NoPublicIp, AutoStart = false };

        return request;
    }

    private async Task<string> RenderIgnitionAsync()
    {
        var version = await scope.LaunchVersionAsync(node.Name);
        var checksums = scope.MirrorLogin() is null
            ? await scope.Service<ArtifactPins>().ResolveAsync(scope.Plan, version, scope.CancellationToken)
            : null;
        var sshKey = scope.Secrets.SshKey(scope.Cluster).PublicKey;
        return IgnitionConfig.Render(scope.Plan, node, version, sshKey, checksums);
    }

    private async Task<Guid> RecordedIdAsync(string kind, string name)
    {
        var recorded = await scope.Ledger.FindAsync(scope.Cluster, kind, name, scope.CancellationToken);
        if (recorded?.ResourceId is not null)
            return Guid.Parse(recorded.ResourceId);

        const string Problem = "It does not exist yet, but a node needs it. Run the bootstrap of the cluster.";
        throw new ConfigurationException($"The {kind} '{name}'", "", Problem);
    }

    private async Task<Guid> InstanceTypeIdAsync(string name)
    {
        if (!Types.TryGetValue(scope.Plan, out var types) || !types.Any(type => type.Name == name))
        {
            types = await scope.Cloud.InstanceTypes.ListAsync(scope.CancellationToken);
            Types.AddOrUpdate(scope.Plan, types);
        }

        var offered = types.FirstOrDefault(type => type.Name == name);
        return offered?.Id ?? throw new ConfigurationException("The instance type", "instanceType", $"The zone has no '{name}'.");
    }
}
