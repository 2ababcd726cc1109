using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.WireGuard;

/// <summary>The machines of a cluster as WireGuard's peers, and the settings that all of them should have.</summary>
internal sealed class Mesh
{
    public Mesh(NetworkSpec network, TunnelRecord record, IReadOnlyList<MeshNode> nodes)
    {
        (Record, Nodes) = (record, nodes);
        Settings = TunnelFiles.Settings(network, record.State, nodes);
        Digest = Settings.Fact.Sha256;
    }

    public TunnelRecord Record { get; }

    public TunnelState State => Record.State;

    public IReadOnlyList<MeshNode> Nodes { get; }

    public NodeFile Settings { get; }

    public string Digest { get; }

    /// <summary>The ledger decides, because a machine that has left the spec may still run pods.</summary>
    public static async Task<Mesh> ReadAsync(ClusterScope scope)
    {
        var record = await TunnelRecord.ReadAsync(scope);
        var rows = await scope.NodesAsync();
        var nodes =
            from machine in await scope.HeldAsync()
            where machine is { Kind: ResourceKinds.Instance, IsMade: true }
            join row in rows on machine.Name equals row.Name
            let address = machine.NodeAddress(scope.Plan)
            where address is not null && (row.HostKey is not null || row.ConfiguredAt is not null)
            let known = record.Peers.GetValueOrDefault(machine.Name)
            orderby machine.Name
            select new MeshNode(machine, address, row.ConfiguredAt is not null, known?.Instance == machine.ResourceId ? known : null);
        return new(scope.Plan.Spec.Network, record, [.. nodes]);
    }

    public MeshNode? Find(string name) => Nodes.FirstOrDefault(node => node.Name == name);

    public bool IsBehind(MeshNode node) => node.Peer?.Applied != Digest;

    public bool HasMissed(MeshNode node) => node.Peer?.Missed == Digest;

    public bool LacksKey(MeshNode node) => State.Tunnels.Any(tunnel => node.KeyOf(tunnel) is null);

    /// <summary>Completes a sentence about the node. Null if its report shows these settings.</summary>
    public string? FaultOf(MeshNode node, TunnelReport report) =>
        DamageOf(node, report) ?? (report.Applied == Digest ? null : "has old settings");

    /// <summary>Null if the node reaches all peers as it should, even with old settings.</summary>
    public string? DamageOf(MeshNode node, TunnelReport report)
    {
        foreach (var tunnel in State.Tunnels)
        {
            if (!report.Keys.TryGetValue(tunnel, out var key))
                return $"lacks the device {TunnelFiles.DeviceOf(tunnel)}";
            if (key != node.KeyOf(tunnel))
                return "has a key that its peers do not know";

            var unknown = Nodes.FirstOrDefault(other => other != node && other.KeyOf(tunnel) is { } its && !report.Knows(tunnel, its));
            if (unknown is not null)
                return $"lacks the key of '{unknown.Name}'";
        }

        if (report.Sending != State.Sending)
            return "has a wrong route for pod traffic";
        if (State.IsRequired && !report.IsRequired)
            return "lacks the rules that drop plain text";

        return null;
    }

    /// <summary>The pairs of these nodes that have no recent handshake in the tunnel. Each pair appears once.</summary>
    public IEnumerable<(string One, string Other)> Unconnected(int tunnel, IReadOnlyDictionary<string, TunnelReport> reports)
    {
        var reporting = Nodes.Where(node => reports.ContainsKey(node.Name)).ToList();
        return
            from index in Enumerable.Range(0, reporting.Count)
            from other in reporting.Skip(index + 1)
            let one = reporting[index]
            where !Reaches(one, other) || !Reaches(other, one)
            select (one.Name, other.Name);

        bool Reaches(MeshNode from, MeshNode to) => reports[from.Name].HasHandshake(tunnel, to.KeyOf(tunnel) ?? "");
    }
}

/// <summary>The peer is null until this machine has reported its keys.</summary>
internal sealed record MeshNode(LedgerEntry Machine, string Address, bool IsInService, Peer? Peer)
{
    public string Name => Machine.Name;

    /// <summary>A machine gets its tunnel shortly before it is in service.</summary>
    public bool HasJoined => IsInService || Peer is not null;

    public string? KeyOf(int tunnel) => Peer?.Keys.GetValueOrDefault(tunnel);
}
