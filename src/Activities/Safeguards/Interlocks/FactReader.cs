using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Safeguards.Interlocks;

/// <summary>Reads only the facts that a change puts at stake, over connections that no step holds.</summary>
internal sealed class FactReader(ClusterScope scope, string name, LossConsent consent)
{
    /// <summary>Enough to pass over silent masters.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static async Task<List<Exemption>> ExemptionsAsync(ClusterScope scope)
    {
        List<Exemption> found = scope.Plan.Masters.Count == 1 ? [Exemption.OnlyMaster] : [];
        if ((Exemption.OfStep(scope.Context) ?? Exemption.OfRun(await scope.FootprintAsync())) is { } exemption)
            found.Add(exemption);
        return found;
    }

    public async Task<Facts> ReadAsync(Stakes change)
    {
        var facts = new Facts(name) { Has = await PartsAsync(change) };
        if (facts.AtStake(change) == Stakes.None)
            return facts;

        facts = facts with { Exemptions = await ExemptionsAsync(scope) };
        var stakes = facts.AtStake(change);
        if (stakes.HasFlag(Stakes.Pods))
            facts = facts with { Drain = await TurnDrain.Of(scope, name)!.ReadAsync(Patience) };
        if (LeavesForGood(stakes))
            facts = facts with { Stranded = await StrandedWorkloads.ReadAsync(scope, name) };
        if (stakes.HasFlag(Stakes.Disk))
            facts = facts with { Losses = await ReadAsync($"The local volumes of '{name}'", LossesAsync) };

        // The control plane is read last, so that its facts are the newest.
        if (stakes.HasFlag(Stakes.InfraEtcd))
            facts = facts with { Infra = await MemberAsync(EtcdCluster.Infra, change) };
        if (stakes.HasFlag(Stakes.KubernetesEtcd))
            facts = facts with { Kubernetes = await MemberAsync(EtcdCluster.Kubernetes, change) };
        if (stakes.HasFlag(Stakes.ApiServer))
            facts = facts with { ApiServers = await ApiServersAsync(facts.Kubernetes) };
        return facts;
    }

    /// <summary>
    /// A machine that has never answered has no data, and the first configuration of a master starts its member.
    /// In all other cases, a master counts, because it may have joined etcd just before a crash.
    /// </summary>
    private async Task<Stakes> PartsAsync(Stakes change)
    {
        var row = await scope.NodeAsync(name);
        var isEmpty = change.HasFlag(Stakes.Disk) && row.HostKey is null;
        if (row.ConfiguredAt is null && (isEmpty || change == Stakes.InfraEtcd))
            return Stakes.None;

        var parts = Stakes.Disk;
        if (scope.Plan.Masters.Any(master => master.Name == name))
            parts |= Stakes.ControlPlane | Stakes.Membership;
        if (TurnDrain.Of(scope, name) is not null)
            parts |= Stakes.Pods;
        return parts;
    }

    /// <summary>A worker with volumes is stopped before its deletion.</summary>
    private bool LeavesForGood(Stakes stakes)
    {
        if (scope.Plan.Masters.Any(master => master.Name == name))
            return false;

        return stakes.HasFlag(Stakes.Disk) || (stakes.HasFlag(Stakes.Pods) && TurnDrain.Of(scope, name)!.IsForGood);
    }

    private async Task<List<Loss>> LossesAsync(ClusterScope reading)
    {
        var api = await reading.AnyApiServerAsync();
        return await DiskData.NeedingConsentAsync(api, name, consent, reading.CancellationToken);
    }

    private async Task<Member> MemberAsync(EtcdCluster etcd, Stakes change)
    {
        var leaves = change.HasFlag(Stakes.Membership);
        var rest = await ReadAsync("Its members", reading => EtcdObserver.ObserveRestAsync(reading, etcd, name, leaves));
        if (rest.Value is { HasQuorum: true } || change.HasFlag(Stakes.Disk))
            return new(rest);

        return new(rest, IsStopped: await AskNodeAsync(node => node.RunsAsync(etcd, scope.CancellationToken)) == false);
    }

    private async Task<ApiServers> ApiServersAsync(Member etcd)
    {
        var (clients, port) = (scope.Service<IKubernetesClients>(), scope.Plan.Spec.Kubernetes.ApiPort);
        var masters = (await scope.HeldAsync()).AddressesOf(scope.Plan.Masters);
        foreach (var (master, address) in masters.OrderBy(master => master.Key == name))
        {
            var readiness = await clients.At(scope.Cluster, address, port).ReadinessAsync(scope.CancellationToken);
            if (readiness.IsReady)
                return master == name ? ApiServers.OnlyOwnIsReady : ApiServers.AnotherIsReady;
            if (master == name && readiness.IsSilent && await MayServeAsync())
                return ApiServers.Unknown;
        }

        return ApiServers.NoneIsReady;

        // A firewall may hide an API server from this host. A silent machine is down only if its peers miss it too.
        async Task<bool> MayServeAsync() =>
            await AskNodeAsync(node => node.ListensAsync(port, scope.CancellationToken))
            ?? etcd.Rest.Value?.Healthy.Contains(name)
            ?? true;
    }

    /// <summary>Null if the node does not answer.</summary>
    private async Task<bool?> AskNodeAsync(Func<INode, Task<bool>> ask)
    {
        try
        {
            await using var node = await scope.Until(scope.CancellationToken).OpenAsync(name);
            return await ask(node);
        }
        catch (NodeException)
        {
            return null;
        }
    }

    private Task<Observed<T>> ReadAsync<T>(string subject, Func<ClusterScope, Task<T>> read) where T : class =>
        Observed.ReadAsync(scope, subject, Patience, read);
}
