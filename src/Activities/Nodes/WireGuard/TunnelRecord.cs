using System.Collections.Immutable;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.WireGuard;

/// <summary>A cluster's state of WireGuard, and the public keys of its nodes. The private keys never leave the nodes.</summary>
internal sealed record TunnelRecord(TunnelState State)
{
    /// <summary>The state that some nodes may still have. Null once the round has passed its gate.</summary>
    public TunnelState? Previous { get; init; }

    /// <summary>By the node's name.</summary>
    public ImmutableSortedDictionary<string, Peer> Peers { get; init; } = ImmutableSortedDictionary<string, Peer>.Empty;

    /// <summary>No node has a tunnel or its files.</summary>
    internal bool IsUnused => State.IsOff && Previous is null;

    public static DateTimeOffset? LastRotation(ClusterScope scope) => scope.Secrets.FindRotation(scope.Cluster)?.Began[RotationStage.Trust];

    public static async Task<TunnelRecord> ReadAsync(ClusterScope scope) =>
        await scope.Databases.FindDocumentAsync<TunnelRecord>(NameOf(scope), scope.CancellationToken) ?? new(TunnelState.Off);

    public static async Task<TunnelRecord> ChangeAsync(ClusterScope scope, Func<TunnelRecord, TunnelRecord> change)
    {
        var changed = await scope.Databases.ChangeDocumentAsync<TunnelRecord>(
            NameOf(scope), stored => change(stored ?? new(TunnelState.Off)), scope.CancellationToken);
        return changed!;
    }

    public TunnelRecord With(string node, Func<Peer, Peer> change) =>
        Peers.TryGetValue(node, out var peer) ? this with { Peers = Peers.SetItem(node, change(peer)) } : this;

    private static string NameOf(ClusterScope scope) => $"clusters/{scope.Cluster}/wireguard";
}

/// <param name="Instance">A node's next machine has other keys.</param>
/// <param name="Keys">The public keys, by tunnel.</param>
/// <param name="Applied">The digest of the settings that the node has.</param>
internal sealed record Peer(string Instance, IReadOnlyDictionary<int, string> Keys, string Applied)
{
    /// <summary>The digest of settings for which a run has stopped waiting, because the node was away.</summary>
    public string? Missed { get; init; }
}

/// <summary>What a previewed run would have done by now.</summary>
internal sealed class PlannedTunnels
{
    public bool AreAllNodesUpdated { get; set; }
}
