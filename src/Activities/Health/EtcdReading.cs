using System.Collections.Immutable;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Programs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

/// <summary>One etcd cluster, as the first master with a quorum sees it, or else the first that answers.</summary>
internal sealed record EtcdReading(IReadOnlyList<EtcdMember> Members, EtcdHealth Health)
{
    /// <summary>etcdctl waits 4 s for each member that hangs, and another reading may use the master first.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(25);

    /// <summary>A member's data differs from that of the others, so etcd refuses all changes.</summary>
    public bool IsCorrupt { get; init; }

    public bool HasAlarm { get; init; }

    /// <summary>The members that answer only on their own master.</summary>
    public IReadOnlyList<string> CutOff { get; init; } = [];

    /// <summary>Read only on the masters whose member is not healthy.</summary>
    public IReadOnlyList<BusyEtcdPort> BusyPorts { get; init; } = [];

    public static async Task<ImmutableDictionary<string, Observed<EtcdReading>>> ReadAllAsync(
        ClusterScope scope, ClusterSnapshot snapshot)
    {
        var masters = snapshot.Held.AddressesOf(scope.Plan.Masters)
            .Select(master => master.Key)
            .Where(master => snapshot.FactsOf(master) is not null && !snapshot.IsAbsent(master))
            .ToList();

        // Opposite orders let different masters answer at the same time.
        var infra = ReadAsync(scope, snapshot, EtcdCluster.Infra, masters);
        var kubernetes = ReadAsync(scope, snapshot, EtcdCluster.Kubernetes, [.. Enumerable.Reverse(masters)]);
        Observed<EtcdReading>[] seen = [await infra, await kubernetes];

        var ailing = masters.Where(master => seen.Any(one => one.Value?.Health.Healthy.Contains(master) == false));
        var busy = await Task.WhenAll(ailing.Select(master => BusyEtcdPort.ReadAsync(scope, master)));
        return snapshot.Etcd
            .SetItem(EtcdCluster.Infra.Id, WithPorts(await infra, EtcdCluster.Infra))
            .SetItem(EtcdCluster.Kubernetes.Id, WithPorts(await kubernetes, EtcdCluster.Kubernetes));

        Observed<EtcdReading> WithPorts(Observed<EtcdReading> one, EtcdCluster cluster) => one.Value is { } reading
            ? new(reading with { BusyPorts = [.. busy.SelectMany(ports => ports).Where(port => port.Etcd == cluster)] })
            : one;
    }

    public bool Answers(string master) => Members.Any(member => member.Name == master && member.Status is not null);

    private static async Task<Observed<EtcdReading>> ReadAsync(
        ClusterScope scope, ClusterSnapshot snapshot, EtcdCluster cluster, List<string> masters)
    {
        var subject = $"{cluster.Id}-etcd";
        var endpoints = snapshot.Held.MasterAddresses(scope.Plan);
        var best = new Observed<EtcdReading>(null, $"{subject} is unknown, because no master could be asked over SSH.");
        foreach (var master in masters.OrderByDescending(snapshot.ReadyApiServers.Contains))
        {
            var seen = await Observed.ReadAsync(scope, subject, Patience, async own =>
            {
                await using var node = await own.OpenAsync(master);
                var observation = await new EtcdCtl(node, cluster, endpoints).ObserveAsync(own.CancellationToken);
                if (observation.Members.All(member => member.Status is null))
                    await ProgramTrial.RequireAsync(node, own.CancellationToken, NodePrograms.Etcdctl);

                return Of(own.Plan, observation);
            });
            if (seen.Value is { Health.HasQuorum: true } reading)
            {
                var silent = endpoints.Where(member => masters.Contains(member.Key) && !reading.Answers(member.Key));
                return new(reading with { CutOff = await AnsweringAloneAsync(scope, cluster, silent) });
            }

            if (best.Value is null)
                best = seen;
        }

        return best;
    }

    private static async Task<List<string>> AnsweringAloneAsync(
        ClusterScope scope, EtcdCluster cluster, IEnumerable<KeyValuePair<string, string>> members)
    {
        var answering = new List<string>();
        foreach (var member in members)
        {
            var found = await Observed.ReadAsync<string[]>(scope, member.Key, Patience, async own =>
            {
                await using var node = await own.OpenAsync(member.Key);
                var isAlone = await new EtcdCtl(node, cluster, [member]).LacksLeaderAsync(own.CancellationToken);
                return isAlone ? [member.Key] : [];
            });
            answering.AddRange(found.Value ?? []);
        }

        return answering;
    }

    private static EtcdReading Of(ClusterPlan plan, EtcdObservation seen)
    {
        var masters = plan.Masters.Count;
        var health = EtcdVerdict.Judge(seen, masters);

        // A master that has yet to join does not raise the majority.
        if (!health.HasQuorum && EtcdVerdict.Judge(seen, expectedMembers: 0) is { HasQuorum: true } ofMembers)
            health = ofMembers with { AllHealthy = false };

        // Without a quorum, etcd lists no members, so even a living one has no status.
        var isUnlisted = masters > 1 && seen.Members.All(member => member.Status is null);
        var summary = isUnlisted
            ? $"0 of {masters} members are healthy; without a quorum, none can be asked"
            : health.Summary;

        return new(seen.Members, health with { Summary = summary })
        {
            IsCorrupt = seen.Alarms.Any(alarm => alarm.Contains("alarm:CORRUPT", StringComparison.Ordinal)),
            HasAlarm = seen.Alarms.Count > 0,
        };
    }
}
