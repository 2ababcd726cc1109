using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.WireGuard;

/// <summary>Keeps WireGuard's peers right while machines come and go. A node that is away blocks nothing, and catches up.</summary>
internal static class Peers
{
    private static readonly StepProperty<bool> IsPeerProperty = new("IsPeer");
    private const string WaitsForPeersProperty = "WaitsForPeers";

    private static readonly TimeSpan PatienceWithOthers = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PatienceOfSchedule = TimeSpan.FromSeconds(10);

    /// <summary>Done once the node has its tunnel, and the other nodes have its key. It precedes the start of flanneld.</summary>
    public static async Task<Progress> ConfigureAsync(ClusterScope scope, INode node, bool hasSettings)
    {
        var record = await TunnelRecord.ReadAsync(scope);
        if (record.IsUnused)
            record = await BeginAsync(scope, node, hasSettings) ?? record;
        if (record.State.IsOff)
            return Progress.Done;

        if ((await scope.NodeAsync(node.Name)).ConfiguredAt is null || scope.IsAssumed(node.Name))
            return await AddAsync(scope, node.Name);

        // The rounds that switch it off must not depend on a working tunnel.
        if (scope.Plan.Spec.Network.UsesWireGuard())
            await RestoreAsync(scope, node);
        return Progress.Done;
    }

    /// <summary>For a machine that has left the ledger. Its key then opens no tunnel.</summary>
    public static async Task RevokeAsync(ClusterScope scope, string name)
    {
        var record = await TunnelRecord.ReadAsync(scope);
        var wasPeer = record.Peers.ContainsKey(name) || scope.GetsNewMachine(name);
        if (record.State.IsOff || !wasPeer)
            return;

        var update = await UpdateOthersAsync(scope, Change.Of(Verbs.Revoke, Subjects.Peer, name));
        await StopWaitingAsync(scope, update);
        await TunnelRecord.ChangeAsync(scope, stored => stored with { Peers = stored.Peers.Remove(name) });
    }

    /// <summary>Updates the nodes that have missed a change of the peers, if they answer. It leaves rounds and teardowns alone.</summary>
    public static async Task CatchUpAsync(ClusterScope scope)
    {
        var record = await TunnelRecord.ReadAsync(scope);
        if (record.State.IsOff || record.Previous is not null)
            return;

        var mesh = await Mesh.ReadAsync(scope);
        var behind = mesh.Nodes.Where(node => node.IsInService && mesh.IsBehind(node)).ToList();
        if (behind.Count == 0 || (await scope.ActiveRunsAsync()).Any(run => run.Footprint.Reach == Reach.Final))
            return;

        var answers = await Task.WhenAll(behind.Select(node => CanCatchUpAsync(scope, mesh, node)));
        var returned = behind.Where((_, index) => answers[index]).Select(node => node.Name).ToList();
        if (returned.Count > 0)
        {
            await scope.ChangeAsync(
                returned.ConvertAll(Updating), () => new MeshUpdate(scope).RunAsync((_, node) => returned.Contains(node.Name)));
        }
    }

    private static Change Updating(string node) => Change.Of(Verbs.Update, Subjects.Tunnel, "", node);

    /// <summary>A new cluster needs no rounds. A node with settings that the record lacks is newer than the records.</summary>
    private static async Task<TunnelRecord?> BeginAsync(ClusterScope scope, INode node, bool hasSettings)
    {
        TunnelState state;
        if (hasSettings)
            state = TunnelFiles.StateIn(await node.MustRunAsync(scope.CancellationToken, "cat", TunnelFiles.SettingsPath));
        else if (scope.Plan.Spec.Network.UsesWireGuard() && !(await scope.NodesAsync()).Any(row => row.ConfiguredAt is not null))
            state = TunnelState.On;
        else
            return null;

        var first = new TunnelRecord(state with { Rotation = TunnelRecord.LastRotation(scope) });
        return await TunnelRecord.ChangeAsync(scope, stored => stored.IsUnused && !state.IsOff ? first : stored);
    }

    private static async Task<Progress> AddAsync(ClusterScope scope, string name)
    {
        if (scope.Context.Get(IsPeerProperty))
            return Progress.Done;

        var update = await UpdateOthersAsync(scope, Change.Of(Verbs.Add, Subjects.Peer, name), newNode: name);
        return await scope.WaitAsync(() => WaitForOthersAsync(scope, update, name));
    }

    private static async Task<Progress> WaitForOthersAsync(ClusterScope scope, MeshUpdate update, string name)
    {
        ThrowIfFailed(update, name);
        var mesh = await Mesh.ReadAsync(scope);
        var silent = mesh.Nodes.FirstOrDefault(node => node.IsInService && update.Failures.ContainsKey(node.Name));
        if (silent is not null && new StepTimer(scope.Context, WaitsForPeersProperty).Measure() < PatienceWithOthers)
            return Progress.NotYet(new Cause.NodeUnreachable(silent.Name), $"Node '{silent.Name}' lacks the WireGuard key of '{name}'");

        await StopWaitingAsync(scope, update);
        scope.Context.Set(IsPeerProperty, true);
        return Progress.Done;
    }

    /// <summary>Other new machines get their keys too, so that the nodes in service are updated once for all of them.</summary>
    private static async Task<MeshUpdate> UpdateOthersAsync(ClusterScope scope, Change change, string? newNode = null)
    {
        var update = new MeshUpdate(scope);
        await scope.ChangeAsync([change], () => update.RunAsync(IsChosen));
        scope.Assumed<PlannedTunnels>()?.AreAllNodesUpdated = true;
        return update;

        bool IsChosen(Mesh mesh, MeshNode node)
        {
            var isFirstOfItsBatch = mesh.Find(newNode ?? "") is { Peer: null };
            return node.Name == newNode || ((node.HasJoined || isFirstOfItsBatch) && !mesh.HasMissed(node));
        }
    }

    private static async Task StopWaitingAsync(ClusterScope scope, MeshUpdate update)
    {
        if (update.Failures.IsEmpty)
            return;

        var mesh = await Mesh.ReadAsync(scope);
        foreach (var node in mesh.Nodes.Where(node => node.HasJoined && update.Failures.ContainsKey(node.Name)))
        {
            await TunnelRecord.ChangeAsync(scope, record => record.With(node.Name, peer => peer with { Missed = mesh.Digest }));
            scope.Warn($"Node '{node.Name}' has missed a change of WireGuard's peers. {update.Failures[node.Name]} "
                + $"A server updates it when it returns, and so does `masterplan bootstrap {scope.Cluster}`.");
        }
    }

    /// <summary>Compares a node in service with the records, and corrects it.</summary>
    private static async Task RestoreAsync(ClusterScope scope, INode node)
    {
        if (scope.Assumed<PlannedTunnels>()?.AreAllNodesUpdated == true)
            return;

        var before = await Mesh.ReadAsync(scope.Until(scope.CancellationToken));
        var report = await TunnelReport.ReadAsync(node, scope.CancellationToken);
        if (before.Find(node.Name) is not { } own || before.FaultOf(own, report) is null)
            return;
        if (HasUnrecordedPeer(scope, before, own, report) || AwaitsSuccessor(scope, before, own, report))
            return;

        await scope.ChangeAsync([Updating(node.Name)], async () =>
        {
            var update = new MeshUpdate(scope);
            await TunnelRecord.ChangeAsync(scope, record => record.With(node.Name, peer => peer with { Applied = "" }));
            await update.RunAsync((mesh, other) => other.Name == node.Name || (mesh.Digest != before.Digest && other.IsInService));
            ThrowIfFailed(update, node.Name);
        });
    }

    /// <summary>
    /// After a loss of records, a node may know a working machine that the records lack, and their settings would cut it off.
    /// The node is updated when that machine is configured. A peer beyond the spec's number of nodes is not spared.
    /// </summary>
    private static bool HasUnrecordedPeer(ClusterScope scope, Mesh mesh, MeshNode node, TunnelReport report)
    {
        var live = report.LiveKeys(report.Sending).ToList();
        var recorded = mesh.Nodes.Select(other => other.KeyOf(report.Sending));
        var isNewerThanRecords = node.Peer is not null && report.Applied != node.Peer.Applied;
        return isNewerThanRecords && live.Except(recorded).Any() && live.Count < scope.Plan.AllNodes.Count();
    }

    /// <summary>The node only has the key of a machine that is being replaced. All nodes are updated when the new machine joins.</summary>
    private static bool AwaitsSuccessor(ClusterScope scope, Mesh mesh, MeshNode node, TunnelReport report)
    {
        var isAsRecorded = node.Peer is { Missed: null } && node.Peer.Applied == report.Applied && mesh.DamageOf(node, report) is null;
        var replaced = mesh.Record.Peers.Keys.Where(name => mesh.Find(name)?.Peer is null);
        return isAsRecorded && replaced.Any(name => scope.Plan.FindNode(name) is not null);
    }

    private static void ThrowIfFailed(MeshUpdate update, string name)
    {
        if (update.Failures.TryGetValue(name, out var failure))
            throw new NodeException($"Node '{name}' has no tunnel. {failure}", isTransient: true);
    }

    private static async Task<bool> CanCatchUpAsync(ClusterScope scope, Mesh mesh, MeshNode peer)
    {
        var answer = await Observed.ReadAsync(scope, $"Node '{peer.Name}'", PatienceOfSchedule, async own =>
        {
            await using var node = await own.OpenAsync(peer.Machine);
            return await TunnelReport.ReadAsync(node, own.CancellationToken);
        });
        return answer.Value is not null && !HasUnrecordedPeer(scope, mesh, peer, answer.Value);
    }
}
