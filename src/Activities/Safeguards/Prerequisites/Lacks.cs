using Masterplan.Activities.Backups;
using Masterplan.Activities.Certificates.Rotation;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Settings;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Safeguards.Prerequisites;

/// <summary>
/// Each method returns a sentence about what a step lacks, or null.
/// In a phase of an operation, a missing machine is left to the step, which waits for a parallel phase or names the operation's remedy.
/// </summary>
internal static class Lacks
{
    public static Task<string?> PlannedNodeAsync(ClusterScope scope)
    {
        var typed = ((NodeActivity)scope.Context.Activity).TypedNode(scope.Context);
        var isPlanned = (scope.Plan.FindNode(typed) ?? scope.Plan.FindNode($"{scope.Cluster}-{typed}")) is not null;
        var lack = $"Node '{typed}' is not in the spec, whose nodes `masterplan status {scope.Cluster}` lists. "
            + "If the name is right, the spec needs more workers.";
        return When(!isPlanned && !scope.IsInPhase, lack);
    }

    /// <summary>A new master of a cluster without any would start an empty etcd.</summary>
    public static async Task<string?> MastersWithDataAsync(ClusterScope scope)
    {
        if (!scope.IsInPhase && RoleOf(scope) == NodeRole.Master)
            await PreflightCloud.CheckMastersAsync(scope, startsEmpty: false);
        return null;
    }

    public static async Task<string?> MachineAsync(ClusterScope scope)
    {
        var node = NodeOf(scope);
        if (scope.IsInPhase || node.Length == 0 || await HasMachineAsync(scope, node))
            return null;

        return $"Node '{node}' has no machine.";
    }

    public static async Task<string?> AllMastersAsync(ClusterScope scope)
    {
        foreach (var master in scope.Plan.Masters.Where(_ => !scope.IsInPhase))
        {
            if (!await HasMachineAsync(scope, master.Name))
                return $"Master '{master.Name}' has no machine, and each node's configuration names all masters.";
        }

        return null;
    }

    /// <summary>Without it, two new masters would form a quorum of their own, beside the one that has the data.</summary>
    public static async Task<string?> EtcdMemberAsync(ClusterScope scope)
    {
        if (RoleOf(scope) != NodeRole.Master || scope.HasPassed<JoinEtcd>())
            return null;

        var row = await scope.NodeAsync(NodeOf(scope));
        if (row.ConfiguredAt is not null || row.ReadEtcdJoins().Count == EtcdCluster.All.Count)
            return null;

        var members = await JoinEtcd.InServiceAsync(scope, except: row.Name);
        var joins = members.Count > 0 && await JoinEtcd.JoinsAsync(scope, row, members);
        return joins ? $"Master '{row.Name}' is no member of the running etcd clusters." : null;
    }

    public static async Task<string?> ConfiguredNodeAsync(ClusterScope scope)
    {
        var node = NodeOf(scope);
        if (scope.IsInPhase || node.Length == 0 || (await scope.NodeAsync(node)).ConfiguredAt is not null || await HasBuiltAsync(scope))
            return null;

        return $"Node '{node}' is not configured, so it has no kubelet that runs its pods.";
    }

    public static async Task<string?> ControlPlaneAsync(ClusterScope scope)
    {
        if (scope.IsInPhase || scope.HasPassed<ConfigureNode>())
            return null;

        var configured = (await scope.NodesAsync()).Where(row => row.WasConfigured()).Select(row => row.Name);
        var hasMaster = scope.Plan.Masters.IntersectBy(configured, master => master.Name).Any();
        return hasMaster ? null : $"No master of cluster '{scope.Cluster}' is configured, so neither etcd nor an API server runs.";
    }

    public static async Task<string?> StagedRestoreAsync(ClusterScope scope)
    {
        const string Lack = "This run has staged no data to restore, so the step would stop the control plane in vain.";
        var isStaged = scope.HasPassed<StageEtcdRestore>() || await scope.ObserveAsync(() => IsStagedOnMastersAsync(scope));
        return isStaged ? null : Lack;
    }

    private static async Task<bool> IsStagedOnMastersAsync(ClusterScope scope)
    {
        var step = (RestoreEtcd)scope.Context.Activity;
        foreach (var master in scope.NamedOrAll(step.Node, scope.Plan.Masters))
        {
            await using var node = await scope.OpenAsync(master.Name);
            foreach (var data in EtcdCluster.All.Select(etcd => new RestoredData(node, etcd, scope.Run, scope.CancellationToken)))
            {
                if (!await data.IsStagedAsync() && !await data.IsDoneAsync())
                    return false;
            }
        }

        return true;
    }

    public static Task<string?> WorkerAsync(ClusterScope scope) =>
        When(RoleOf(scope) == NodeRole.Master, $"Node '{NodeOf(scope)}' is a master, and this step is for workers.");

    public static Task<string?> MasterAsync(ClusterScope scope) =>
        When(RoleOf(scope) == NodeRole.Worker, $"Node '{NodeOf(scope)}' is a worker, and this step is for masters.");

    /// <summary>Running machines depend on all other resources of their cluster.</summary>
    public static async Task<string?> DeletedMachinesAsync(ClusterScope scope)
    {
        var step = (DeleteResources)scope.Context.Activity;
        var kind = scope.Context.Get(step.Kind);
        if (scope.IsInPhase || kind == ResourceKinds.Instance || scope.Context.Get(step.OnlyUnplanned))
            return null;

        var machine = (await scope.HeldAsync()).FirstOrDefault(entry => entry is { Kind: ResourceKinds.Instance, IsMade: true });
        return machine is null ? null : $"Instance '{machine.Name}' still exists, and may use every {kind} of the cluster.";
    }

    /// <summary>An API server cannot read the Secrets that another one encrypts with a key that it lacks.</summary>
    public static async Task<string?> KeysOnMastersAsync(ClusterScope scope)
    {
        if (((RotateEncryptionKey)scope.Context.Activity).DueStep(scope) is not ("use" or "retire") || scope.HasPassed<ConfigureNode>())
            return null;

        var keys = scope.Secrets.EncryptionKeys(scope.Cluster).Where(key => !key.IsRetired).Select(key => key.Secret).ToList();
        foreach (var master in scope.Plan.Masters)
        {
            await using var node = await scope.OpenAsync(master.Name);
            var file = await node.ReadAsync(ControlPlaneFiles.Encryption, offset: 0, length: 64 * 1024, scope.CancellationToken);
            if (!ControlPlaneFiles.KeysIn(file).Select(key => key.Secret).SequenceEqual(keys))
                return $"Master '{master.Name}' does not have the encryption keys of the previous step yet.";
        }

        return null;
    }

    private static Task<string?> When(bool isLacking, string lack) => Task.FromResult(isLacking ? lack : null);

    private static string NodeOf(ClusterScope scope) => ((ClusterActivity)scope.Context.Activity).NodeIn(scope);

    private static NodeRole? RoleOf(ClusterScope scope) => scope.Plan.FindNode(NodeOf(scope))?.Role;

    private static async Task<bool> HasMachineAsync(ClusterScope scope, string node) =>
        await scope.FindInstanceAsync(node) is { SshAddress: not null };

    /// <summary>The plan of a new cluster does not mark its nodes as configured.</summary>
    private static async Task<bool> HasBuiltAsync(ClusterScope scope) => scope.HasPassed<ConfigureNode>() && await scope.StartsEmptyAsync();
}
