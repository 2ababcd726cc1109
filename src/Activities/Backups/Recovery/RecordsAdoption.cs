using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Backups.Recovery;

/// <summary>Corrects old records by what the cloud and the nodes show. It changes neither, and warns of each gap.</summary>
internal sealed class RecordsAdoption(ClusterScope scope)
{
    private const int LargestFile = 1 << 20;

    /// <summary>Throws if the cluster has keys that no node can return.</summary>
    public async Task RunAsync()
    {
        var instances = (await CloudResources.InstancesAsync(scope)).Where(one => !one.IsLeaving).ToList();
        await AdoptMachinesAsync(instances);

        var running = instances.Where(one => one.State.IsPoweredOn()).Select(one => one.Name);
        var answers = new List<bool?>();
        foreach (var master in scope.Plan.Masters.Select(master => master.Name).Intersect(running))
            answers.Add(await TryAdoptKeysAsync(master));

        if (!answers.Contains(true))
            await DemandSameKeysAsync(isRefused: answers.Contains(false));

        var snapshot = await new ClusterObserver(scope).TakeAsync(SnapshotParts.Nodes);
        await AdoptMastersAsync(snapshot, instances);
        await AdoptVersionsAsync(snapshot);
        await new MeshUpdate(scope).AdoptKeysAsync();
        await NameGapsAsync(instances);
    }

    private async Task AdoptMachinesAsync(List<Instance> instances)
    {
        foreach (var node in scope.Plan.AllNodes)
        {
            var entry = await scope.FindInstanceAsync(node.Name);
            var named = instances.FindAll(instance => instance.Name == node.Name);
            if (named is [var only] && entry?.ResourceId != $"{only.Id}")
                await AdoptMachineAsync(only);
        }
    }

    /// <summary>With a wrong number of masters, every check of a quorum would be wrong too.</summary>
    private async Task AdoptMastersAsync(ClusterSnapshot snapshot, List<Instance> instances)
    {
        var (token, prefix) = (scope.CancellationToken, $"{ClusterPlan.GroupName(scope.Cluster, NodeRole.Master)}-");
        var joined = (snapshot.Nodes.Value?.Keys ?? []).Where(IsMaster).ToHashSet();
        var machines = instances.FindAll(instance => IsMaster(instance.Name));
        var isProven = int.IsOddInteger(joined.Count)
            && joined.SetEquals(machines.Select(machine => machine.Name))
            && joined.SetEquals(Enumerable.Range(1, joined.Count).Select(number => prefix + number));
        if (!isProven || joined.Count == scope.Plan.Masters.Count)
            return;

        foreach (var added in machines.Where(machine => scope.Plan.FindNode(machine.Name) is null))
        {
            await AdoptMachineAsync(added);
            await scope.RememberAsync(added.Name, row => row.ConfiguredAt ??= added.CreatedAt);
        }

        foreach (var removed in scope.Plan.Masters.ExceptBy(joined, master => master.Name))
        {
            await scope.ForgetAsync(ResourceKinds.Instance, removed.Name);
            await scope.ForgetMachineAsync(removed);
        }

        var known = (await scope.Registry.FindAsync(scope.Cluster, token))!;
        await scope.AcceptAsync(SpecEditor.WithMasters(known.ReadSpec().EditableYaml(), joined.Count));
        scope.Warn($"The number of masters has changed. The spec has {joined.Count} now.");

        bool IsMaster(string name) =>
            name.StartsWith(prefix, StringComparison.Ordinal) && name[prefix.Length..].All(char.IsAsciiDigit);
    }

    private async Task NameGapsAsync(List<Instance> instances)
    {
        var (plan, held) = (await scope.Registry.PlanAsync(scope.Cluster, scope.CancellationToken), await scope.HeldAsync());
        foreach (var gone in AbsentMachine.AllOf(plan, held, instances).Where(machine => machine.IsDeleted))
            scope.Warn($"Node '{gone.Node.Name}' has no machine. It was lost, or removed from a later spec.");
        foreach (var unknown in UnknownMachines.Of(plan, held, instances))
            scope.Warn(unknown);
    }

    private async Task AdoptMachineAsync(Instance machine)
    {
        var hasNetwork = scope.Plan.Spec.Network.Private.Length > 0;
        var network = hasNetwork ? await AttachPrivateNetworks.OfNodesAsync(scope) : null;
        await scope.RememberAsync(machine.Name, row => row.HostKey = null);
        await scope.RecordAsync(
            ResourceKinds.Instance, machine.Name, $"{machine.Id}", machine.PublicIp, network?.AddressOf(machine.Id));
        scope.Warn($"Node '{machine.Name}' has a new machine. It is recorded now.");
    }

    /// <summary>False if the master has another SSH key or authority. Null if it cannot say.</summary>
    private async Task<bool?> TryAdoptKeysAsync(string master)
    {
        var (path, token) = ($"{NodePaths.KubernetesPki}/ca.crt", scope.CancellationToken);
        if (scope.Secrets.FindSshKey(scope.Cluster) is null)
            return false;

        try
        {
            await using var node = await scope.OpenAsync(master);
            if ((await node.InspectAsync([path], token)).Count == 0)
                return null;
            if (!IsKnown(Encoding.UTF8.GetString(await node.ReadAsync(path, 0, LargestFile, token))))
                return false;

            await AdoptEncryptionKeysAsync(node);
            return true;
        }
        catch (NodeException fault)
        {
            return fault.IsKeyRefused ? false : null;
        }
    }

    /// <summary>The older keys that the master has dropped stay only for backups.</summary>
    private async Task AdoptEncryptionKeysAsync(INode master)
    {
        var known = scope.Secrets.EncryptionKeys(scope.Cluster);
        await OutdatedRecords.AdoptKeysAsync(scope, master);
        var all = scope.Secrets.EncryptionKeys(scope.Cluster);
        var used = await SharedKeys.EncryptionKeysAsync(master, scope.CancellationToken);
        if (all.Count > known.Count && used.Contains(all[0]))
            scope.Secrets.SaveEncryptionKeys(scope.Cluster, [.. all.Select(key => key with { IsRetired = !used.Contains(key) })]);
    }

    private bool IsKnown(string bundle)
    {
        const CertificateAuthorityName Name = CertificateAuthorityName.Kubernetes;
        if (scope.Secrets.Missing(scope.Cluster).Count > 0)
            return false;
        if (scope.Secrets.FindRotation(scope.Cluster) is not { } rotation)
            return bundle == scope.Secrets.Authority(scope.Cluster, Name).Certificate;

        var (old, next) = (rotation.Old.Authorities[Name].Certificate, rotation.New.Authorities[Name].Certificate);
        return bundle == old || bundle == old + next || bundle == next;
    }

    /// <summary>A cluster without masters must still be restorable. A rotation replaces the cloud's SSH key too.</summary>
    private async Task DemandSameKeysAsync(bool isRefused)
    {
        var registered = await scope.Cloud.SshKeys.FindAsync(scope.Plan.SshKeyName, scope.CancellationToken);
        if (isRefused || (registered is not null && !await scope.OwnsAsync(registered)))
            throw LostKeys(scope.Cluster);

        scope.Warn("No master could be read, so the keys are not proven.");
    }

    public static SecretException LostKeys(string cluster) => new(
        $"Cluster '{cluster}' has newer CAs and a newer SSH key than this host's state. "
        + "No node has their private keys, so they cannot be adopted. "
        + "Restore a newer database, import a newer export, or name a bucket that has them after --fetch.");

    private async Task AdoptVersionsAsync(ClusterSnapshot snapshot)
    {
        var rows = await scope.NodesAsync();
        var versions = new HashSet<string>();
        foreach (var name in rows.Select(row => row.Name).Where(snapshot.IsReady))
        {
            var version = snapshot.FindNode(name)!.KubeletVersion()!;
            versions.Add(version);
            await scope.RememberAsync(name, row => row.Version = version);
        }

        var recorded = (await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken))!.Version;
        if (versions.Count != 1 || versions.Contains(recorded))
            return;

        var running = KubernetesVersion.Parse(versions.Single());
        await scope.Registry.SetVersionAsync(scope.Cluster, running, Author.Unknown, scope.CancellationToken);
        scope.Service<ReservationBook>().Delete(new(scope.Cluster, ReservationKinds.Upgrade));
        scope.Warn($"The nodes run {versions.Single()}. That version is recorded now, without a way back to {recorded}.");
    }
}
