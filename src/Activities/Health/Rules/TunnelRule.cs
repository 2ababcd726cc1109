using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(TunnelRule), rank: 43)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Pod traffic is encrypted if the spec says so, and each pair of nodes has its tunnel.</summary>
internal sealed class TunnelRule : IHealthRule
{
    public const string Part = "wireguard";

    public SnapshotParts Needs => SnapshotParts.Machines;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        if (snapshot.Tunnels is not { } reading || snapshot.Built.Count == 0)
            return [];

        // During a round, nodes differ on purpose.
        if (reading.Mesh.Record.Previous is not null)
            return [OfCluster(snapshot, reading.Mesh.Record)];

        return [OfCluster(snapshot, reading.Mesh.Record), .. OfNodes(snapshot, reading)];
    }

    private static Condition OfCluster(ClusterSnapshot snapshot, TunnelRecord record)
    {
        var encryption = new Condition(Part, Part).AsCare();
        var isWanted = snapshot.Plan.Spec.Network.UsesWireGuard();
        if (record.Previous is null && record.State.IsRequired == isWanted && record.State.IsOff != isWanted)
            return encryption.Holds();

        var cause = isWanted && !record.State.IsRequired
            ? "The spec asks for WireGuard, but pod traffic may still leave the nodes in plain text."
            : "A change of WireGuard has not finished its rounds.";
        return encryption
            .Fails("WireGuard differs from the spec", cause)
            .AdviseCommand($"bootstrap {snapshot.Cluster}", "finishes the change");
    }

    private static IEnumerable<Condition> OfNodes(ClusterSnapshot snapshot, TunnelReading reading)
    {
        var mesh = reading.Mesh;
        var faults = reading.Reports.ToDictionary(report => report.Key, report => mesh.FaultOf(mesh.Find(report.Key)!, report.Value));
        var sound = reading.Reports.Where(report => faults[report.Key] is null).ToDictionary();
        var unreached = Blame([.. mesh.Unconnected(mesh.State.Sending, sound)]);

        foreach (var (node, reason) in reading.Failures.OrderBy(failure => failure.Key, StringComparer.Ordinal))
            yield return Subject(node).Unknown($"WireGuard on '{node}' could not be read. {reason}");

        foreach (var (node, fault) in faults.OrderBy(fault => fault.Key, StringComparer.Ordinal))
        {
            if (fault is not null)
                yield return Broken(snapshot, node, fault);
            else if (unreached.TryGetValue(node, out var others))
                yield return Unconnected(snapshot, node, others, NetworkRules.WireGuardPortOf(mesh.State.Sending));
            else
                yield return Subject(node).Holds();
        }
    }

    /// <summary>Gives each pair to the node that has more of them, so that one broken node makes one finding.</summary>
    private static Dictionary<string, List<string>> Blame(List<(string One, string Other)> pairs)
    {
        var counts = pairs.SelectMany(pair => new[] { pair.One, pair.Other }).CountBy(node => node).ToDictionary();
        return pairs
            .Select(pair => counts[pair.Other] > counts[pair.One] ? (One: pair.Other, Other: pair.One) : pair)
            .GroupBy(pair => pair.One, pair => pair.Other)
            .ToDictionary(others => others.Key, others => others.ToList());
    }

    private static Condition Subject(string node) =>
        new($"{Part}/{node}", Part, node) { Kind = ConditionKind.Component, Breaks = Effects.OfNetwork };

    private static Condition Broken(ClusterSnapshot snapshot, string node, string fault) => Subject(node)
        .Fails("A node's tunnel is broken", $"WireGuard on '{node}' {fault}.")
        .AdviseCommand($"bootstrap {snapshot.Cluster}", "restores it");

    private static Condition Unconnected(ClusterSnapshot snapshot, string node, List<string> others, int port)
    {
        var bootstrap = $"bootstrap {snapshot.Cluster}";
        var unconnected = Subject(node)
            .Fails("Two nodes have no tunnel", $"WireGuard has no handshake between '{node}' and {DriftConditions.Names(others)}.")
            .Advise(
                $"A security group or a firewall may drop UDP port {port}. {Hint.Of(bootstrap)} restores the security groups.",
                Remedy.Run(Remedy.Always, bootstrap));
        return unconnected with { Nodes = [node, .. others] };
    }
}
