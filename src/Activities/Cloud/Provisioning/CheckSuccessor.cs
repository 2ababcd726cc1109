using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Cloud.Provisioning;

[Activity("Masterplan", "Cloud",
    "Fails if the cloud would refuse a new machine in the place of a node's present one. "
    + "Checks the quota, instance type, template, groups, SSH key and private networks.",
    DisplayName = "Check successor")]
public sealed class CheckSuccessor : NodeActivity, IPreviewed
{
    /// <summary>The other API servers still use the master's etcd member, until its connection times out.</summary>
    private const string ApiGap = "Requests to the API can fail for about half a minute after a running master is deleted.";

    [Input(
        DisplayName = "Is replaced",
        Description = "False skips the check, for a node that leaves for good.",
        DefaultValue = true)]
    public Input<bool> IsReplaced { get; set; } = new(true);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        if (!scope.Context.Get(IsReplaced))
            return Progress.Skipped;

        await CheckAsync(scope, name);

        // The order contains the checksums of the binaries.
        if (scope.MirrorLogin() is null)
        {
            var version = await scope.LaunchVersionAsync(name);
            await scope.SideEffectAsync(() => scope.Service<ArtifactPins>().ResolveAsync(scope.Plan, version, scope.CancellationToken));
        }

        return Progress.Done;
    }

    /// <summary>One obstacle is enough for a pool whose nodes all have the same.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        if (!scope.HasObstacles)
            await AttemptAsync(scope, name);

        var replacesMaster = scope.Context.Get(IsReplaced) && scope.Plan.FindNode(name) is { Role: NodeRole.Master };
        if (replacesMaster && await CloudResources.InstancesAsync(scope, name) is [var old, ..] && old.State.IsPoweredOn())
            await scope.DescribeAsync(ApiGap);
    }

    internal static async Task CheckAsync(ClusterScope scope, string name)
    {
        var node = scope.NodeNamed(name);
        if (!await IsWorthKeepingAsync(scope, node))
            return;

        var offer = await CloudOffer.OfAsync(scope);
        var faults = await offer.FaultsOfSuccessorAsync(scope, node);
        if (faults.Count > 0)
            throw new ConfigurationException($"The successor of '{node.Name}' cannot be ordered", faults);
    }

    /// <summary>
    /// A repair powers its broken worker off first. A stopped master still has etcd's data.
    /// </summary>
    private static async Task<bool> IsWorthKeepingAsync(ClusterScope scope, PlannedNode node)
    {
        var entry = await scope.FindInstanceAsync(node.Name);
        if (scope.IsAssumed(node.Name) || entry is not { ResourceId: { } id })
            return false;

        // A bootstrap would create what is missing, but waits for this very replacement.
        var moved = node.Role == NodeRole.Master ? await MovedMachines.FindMembersAsync(scope) : [];
        if (moved.Exists(master => master.Name == node.Name))
            return false;

        return await scope.Cloud.Instances.FindAsync(Guid.Parse(id), scope.CancellationToken) switch
        {
            null or { IsLeaving: true } or { State: InstanceState.Error } => false,
            { State: InstanceState.Stopped } => node.Role == NodeRole.Master,
            _ => true,
        };
    }
}
