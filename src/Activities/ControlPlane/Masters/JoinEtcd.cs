using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Masters;

[Activity("Masterplan", "etcd",
    "Adds a master to etcd clusters that run already, without a vote at first. Does nothing for original members.",
    DisplayName = "Join etcd")]
[Needs(Need.Machine)]
public sealed class JoinEtcd : NodeActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var row = await scope.NodeAsync(name);
        if (row.ConfiguredAt is not null)
            return Progress.Done;

        var members = await InServiceAsync(scope, name);
        if (members.Count == 0 && row.WasConfigured() && !await LostMasters.HasDataAsync(scope, name))
        {
            var reason = $"Master '{name}' is a new machine, and no other master is in service.";
            throw LostMasters.Refusal(scope.Cluster, reason);
        }

        if (!await JoinsAsync(scope, row, members))
            return Progress.Done;
        if (members.Count == 0)
        {
            await scope.Registry.BeginEtcdAnewAsync(scope.Cluster, scope.CancellationToken);
            return Progress.Done;
        }

        return await JoinAsync(scope, name, row, members);
    }

    private static async Task<Progress> JoinAsync(
        ClusterScope scope, string name, NodeRow row, Dictionary<string, NodeRow> members)
    {
        var joined = new Dictionary<string, string>(row.ReadEtcdJoins(), StringComparer.Ordinal);
        var open = EtcdCluster.All.Where(cluster => !joined.ContainsKey(cluster.Id)).ToList();

        // etcd accepts no member while another is dead. A second new master must not wait for this one's predecessor.
        var cleared = new Dictionary<string, EtcdJoin>(StringComparer.Ordinal);
        foreach (var cluster in open)
            cleared[cluster.Id] = await AdvanceAsync(scope, cluster, name, members, mayAdd: false);

        foreach (var cluster in open)
        {
            var next = cleared[cluster.Id];
            if (next is EtcdJoin.Add)
                next = await AdvanceAsync(scope, cluster, name, members, mayAdd: true);

            if (next is not EtcdJoin.Start start)
            {
                var why = (next as EtcdJoin.Wait)?.Why ?? "a member is being changed";
                return Progress.NotYet(new Cause.EtcdUnhealthy(), $"Master '{name}' joins {cluster.Id}-etcd: {why}");
            }

            joined[cluster.Id] = start.InitialCluster;
            await scope.Registry.RememberAsync(
                scope.Cluster,
                name,
                known => known.EtcdJoins = JsonSerializer.Serialize(joined),
                scope.CancellationToken);
        }

        return Progress.Done;
    }

    /// <summary>The successor of a member takes its place, whatever the other masters are doing at the time.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        var row = await scope.NodeAsync(name);
        if (row.ConfiguredAt is not null)
            return;

        var members = await InServiceAsync(scope, name);
        if (members.Count == 0)
        {
            await scope.RememberAsync(name, alone => alone.EtcdJoins = null);
            return;
        }

        if (!await JoinsAsync(scope, row, members))
            return;

        // If the deleted machine has never joined, etcd still lists its predecessor.
        var stored = await scope.Registry.NodeAsync(scope.Cluster, name, scope.CancellationToken);
        var hasJoined = stored.ConfiguredAt is not null || stored.ReadEtcdJoins().Count > 0;
        if (hasJoined && scope.FindDeleted(name)?.NodeAddress(scope.Plan) is { } address)
        {
            await PreviewSuccessionAsync(scope, name, address);
            return;
        }

        var present = await scope.PresentMastersAsync();
        var masters = present.Where(master => members.ContainsKey(master.Key)).ToList();
        var asked = masters.Count > 0 ? masters[0].Key : members.Keys.First();

        await using var node = await scope.OpenAsync(asked);
        foreach (var cluster in EtcdCluster.All.Where(cluster => !row.ReadEtcdJoins().ContainsKey(cluster.Id)))
        {
            var seen = await new EtcdCtl(node, cluster, masters).ObserveAsync(scope.CancellationToken);
            var removals = seen.Members.Where(member => member.Name == name).Select(lost => Removal(lost, cluster));
            await scope.ChangeAsync([.. removals, Addition(name, cluster)], () => Task.CompletedTask);
        }
    }

    /// <summary>The other masters may be new machines by then, which cannot be asked.</summary>
    private static async Task PreviewSuccessionAsync(ClusterScope scope, string name, string address)
    {
        var changes = EtcdCluster.All.SelectMany(cluster => new[]
        {
            Removal(new(name, IsLearner: false, Status: null, PeerUrl: cluster.PeerUrl(address)), cluster),
            Addition(name, cluster),
        });
        await scope.ChangeAsync([.. changes], () => Task.CompletedTask);
    }

    /// <summary>A machine must join if a member in service was configured without its address.</summary>
    internal static async Task<bool> JoinsAsync(ClusterScope scope, NodeRow row, Dictionary<string, NodeRow> members)
    {
        if (row.EtcdJoins is not null)
            return true;

        var machine = KeyValuePair.Create(row.Name, await scope.AddressAsync(row.Name));
        return members.Values.Any(member => member.ReadFirstMasters()?.Contains(machine) == false);
    }

    private static Change Removal(EtcdMember lost, EtcdCluster cluster) =>
        Change.Of(Verbs.Remove, Subjects.EtcdMember, lost.Name, cause: lost.PeerUrl, detail: cluster.Id);

    private static Change Addition(string name, EtcdCluster cluster) =>
        Change.Of(Verbs.Add, Subjects.EtcdMember, name, detail: cluster.Id);

    private static async Task<EtcdJoin> AdvanceAsync(
        ClusterScope scope, EtcdCluster cluster, string name, Dictionary<string, NodeRow> members, bool mayAdd)
    {
        var masters = await scope.MasterAddressesAsync();
        var peerUrls = masters.ToDictionary(
            master => master.Key, master => cluster.PeerUrl(master.Value), StringComparer.Ordinal);

        var held = await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken);
        var targets = NodeTarget.MastersOf(scope.Plan, held, scope.Secrets)
            .Where(master => members.ContainsKey(master.Name));
        var connector = scope.Context.GetRequiredService<INodeConnector>();
        await using var node = await connector.OpenAnyAsync([.. targets], scope.CancellationToken);

        var etcd = new EtcdCtl(node, cluster, [.. masters.Where(master => members.ContainsKey(master.Key))]);
        while (true)
        {
            var seen = await etcd.ObserveAsync(scope.CancellationToken);
            var next = EtcdJoin.Next(seen, name, peerUrls);
            switch (next)
            {
                case EtcdJoin.Remove remove:
                    await scope.ChangeAsync(
                        [Removal(remove.Lost, cluster)],
                        () => etcd.RemoveMemberAsync(remove.Lost.Id, scope.CancellationToken));
                    break;
                case EtcdJoin.Add when mayAdd:
                    await scope.ChangeAsync(
                        [Addition(name, cluster)],
                        () => etcd.AddMemberAsync(name, peerUrls[name], scope.CancellationToken));
                    break;
                default:
                    return next;
            }
        }
    }

    /// <summary>Done once the new master's members have a vote. An API server cannot use them before.</summary>
    internal static async Task<Progress> PromoteAsync(ClusterScope scope, INode node)
    {
        var members = await InServiceAsync(scope, node.Name);
        var addresses = await scope.MasterAddressesAsync();
        var masters = addresses.Where(master => members.ContainsKey(master.Key)).ToList();
        foreach (var cluster in EtcdCluster.All)
        {
            var seen = await new EtcdCtl(node, cluster, masters).ObserveAsync(scope.CancellationToken);
            var leader = masters.FindAll(master => master.Key == EtcdVerdict.Judge(seen, expectedMembers: 0).Leader);
            var member = seen.Members.FirstOrDefault(member => member.Name == node.Name);

            // A member with a vote may itself be the leader.
            if (member is { IsLearner: false })
                continue;
            if (member is null || leader.Count == 0)
                return Progress.NotReady(node.Name, $"{cluster.Id}-etcd on '{node.Name}' is starting");
            if (!await new EtcdCtl(node, cluster, leader).PromoteMemberAsync(member.Id, scope.CancellationToken))
                return Progress.NotReady(node.Name, $"{cluster.Id}-etcd on '{node.Name}' copies its data");
        }

        return Progress.Done;
    }

    /// <summary>The other masters that are configured.</summary>
    internal static async Task<Dictionary<string, NodeRow>> InServiceAsync(ClusterScope scope, string except)
    {
        var others = scope.Plan.Masters
            .Select(master => master.Name)
            .Where(name => name != except)
            .ToHashSet(StringComparer.Ordinal);

        var rows = await scope.NodesAsync();
        return rows
            .Where(row => row.ConfiguredAt is not null && others.Contains(row.Name))
            .ToDictionary(row => row.Name);
    }
}

internal abstract record EtcdJoin
{
    private EtcdJoin()
    {
    }

    public static EtcdJoin Next(EtcdObservation seen, string name, IReadOnlyDictionary<string, string> peerUrls)
    {
        var added = seen.Members.FirstOrDefault(member => !member.HasStarted);
        if (added?.PeerUrl == peerUrls[name])
        {
            var peers =
                from member in seen.Members
                let memberName = member == added ? name : member.Name
                select $"{memberName}={member.PeerUrl}";
            return new Start(string.Join(',', peers));
        }

        if (added is not null && peerUrls.Values.Contains(added.PeerUrl))
            return new Wait($"the member at {added.PeerUrl}, which was added before, has not started yet");

        var lost = added ?? seen.Members.FirstOrDefault(member => member.Name == name);
        if (lost is null && seen.Members.FirstOrDefault(member => member.IsLearner) is { } learner)
            return new Wait($"'{learner.Name}', which was added before, has no vote yet");

        var health = EtcdVerdict.Judge(seen, expectedMembers: 0);
        if (!health.HasQuorum)
            return new Wait(health.Summary);

        return lost is null ? new Add() : new Remove(lost);
    }

    public sealed record Remove(EtcdMember Lost) : EtcdJoin;

    public sealed record Add : EtcdJoin;

    public sealed record Start(string InitialCluster) : EtcdJoin;

    public sealed record Wait(string Why) : EtcdJoin;
}
