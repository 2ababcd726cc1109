using Masterplan.Activities.Backups;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Bootstrap;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Nodes.Settings;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Prerequisites;

/// <summary>
/// Checks or provides each <see cref="Need"/> of a step.
/// The phases of an operation draw every step themselves, and many in parallel, so there a step provides nothing.
/// </summary>
internal sealed class Prerequisites : IPrerequisites
{
    /// <summary>A step refuses without these. The provider is the earlier step that meets the need, if any does.</summary>
    public static Dictionary<Need, Requirement> Required { get; } = new()
    {
        [Need.PlannedNode] = new("a node of the spec", typeof(PlanCluster), Lacks.PlannedNodeAsync),
        [Need.MastersWithData] = new("a cluster that has not lost its masters", Provider: null, Lacks.MastersWithDataAsync),
        [Need.Machine] = new("the node's machine", typeof(LaunchCoreOsNode), Lacks.MachineAsync),
        [Need.AllMasters] = new("the machines of all masters", typeof(LaunchCoreOsNode), Lacks.AllMastersAsync),
        [Need.EtcdMember] = new("a place in etcd for a master that joins", typeof(JoinEtcd), Lacks.EtcdMemberAsync),
        [Need.ConfiguredNode] = new("a configured node", typeof(ConfigureNode), Lacks.ConfiguredNodeAsync),
        [Need.ControlPlane] = new("a configured master", typeof(ConfigureNode), Lacks.ControlPlaneAsync),
        [Need.StagedRestore] = new("staged data on every master", typeof(StageEtcdRestore), Lacks.StagedRestoreAsync),
        [Need.Worker] = new("a worker", Provider: null, Lacks.WorkerAsync),
        [Need.Master] = new("a master", Provider: null, Lacks.MasterAsync),
        [Need.DeletedMachines] = new("a cluster without machines, for the other kinds", typeof(DeleteInstance), Lacks.DeletedMachinesAsync),
        [Need.KeysOnMasters] = new("the keys of the previous step on every master", typeof(ConfigureNode), Lacks.KeysOnMastersAsync),
    };

    /// <summary>These have only one right value, so a step provides them, and lists their changes.</summary>
    public static Dictionary<Need, Provision> Provided { get; } = new()
    {
        [Need.CloudResources] = new(
            "the OS template, SSH key, elastic IPs, anti-affinity group and security groups with their rules",
            Provisions.CloudResourcesAsync),
        [Need.PrivateAddress] = new("a new machine's address in the cluster's private network", Provisions.PrivateAddressAsync),
        [Need.Addresses] = new("a new machine's first contact, elastic IP and private networks", Provisions.AddressesAsync),
        [Need.Certificates] = new("a new node's certificates", Provisions.CertificatesAsync),
        [Need.PodNetwork] = new("a new cluster's pod network, volume key and early add-ons", Provisions.PodNetworkAsync),
        [Need.RewrittenSecrets] = new("the new encryption of all Secrets, before it retires a key", Provisions.RewrittenSecretsAsync),
        [Need.Labels] = new("a new worker's labels, and its share of ingress and add-ons", Provisions.LabelsAsync) { FollowsWork = true },
    };

    public async Task<Progress> MeetAsync(ClusterScope scope, IReadOnlyList<Need> needs)
    {
        foreach (var need in needs.Where(Required.ContainsKey))
            await Required[need].DemandAsync(scope);

        return await ProvideAsync(scope, needs, followsWork: false);
    }

    public Task<Progress> CompleteAsync(ClusterScope scope, IReadOnlyList<Need> needs) => ProvideAsync(scope, needs, followsWork: true);

    private static async Task<Progress> ProvideAsync(ClusterScope scope, IReadOnlyList<Need> needs, bool followsWork)
    {
        var provisions = needs.Where(Provided.ContainsKey).Select(need => Provided[need]);
        foreach (var provision in provisions.Where(one => one.FollowsWork == followsWork && !scope.IsInPhase))
        {
            var progress = await provision.ProvideAsync(scope);
            if (!progress.IsDone)
                return progress;
        }

        return Progress.Done;
    }
}

internal sealed record Provision(string What, Func<ClusterScope, Task<Progress>> ProvideAsync)
{
    public bool FollowsWork { get; init; }
}
