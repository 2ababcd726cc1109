using System.Collections.Concurrent;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.WireGuard;

/// <summary>Gives nodes the mesh's settings, and records their keys. The caller lists the change.</summary>
internal sealed class MeshUpdate(ClusterScope scope)
{
    private const int AtOnce = 32;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(45);

    /// <summary>The nodes that could not be updated or read, each with the reason.</summary>
    public ConcurrentDictionary<string, string> Failures { get; } = new(StringComparer.Ordinal);

    /// <summary>Reads the mesh again after each pass, because a new key changes the settings of all nodes.</summary>
    public async Task RunAsync(Func<Mesh, MeshNode, bool> isChosen)
    {
        var mutex = scope.Service<MeshLocks>().Of(scope.Cluster);
        await mutex.WaitAsync(scope.CancellationToken);
        try
        {
            while (await PassAsync(await Mesh.ReadAsync(scope), isChosen))
                scope.CancellationToken.ThrowIfCancellationRequested();
        }
        finally
        {
            mutex.Release();
        }
    }

    /// <summary>Records the keys of the machines that joined after the records were copied. It changes no node.</summary>
    public async Task AdoptKeysAsync()
    {
        var mesh = await Mesh.ReadAsync(scope);
        var reports = await ReportsAsync(mesh.Nodes.Where(node => node.IsInService && mesh.LacksKey(node)));
        var peers = reports
            .Where(report => mesh.State.Tunnels.All(report.Value.Keys.ContainsKey))
            .ToDictionary(report => report.Key, report => new Peer(mesh.Find(report.Key)!.Machine.ResourceId!, report.Value.Keys, ""));
        if (peers.Count > 0)
            await TunnelRecord.ChangeAsync(scope, record => record with { Peers = record.Peers.SetItems(peers) });
    }

    /// <summary>By the node's name. A node that fails has no report.</summary>
    public async Task<IReadOnlyDictionary<string, TunnelReport>> ReportsAsync(IEnumerable<MeshNode> nodes) =>
        await OnEachAsync(nodes, (node, token) => TunnelReport.ReadAsync(node, token));

    /// <summary>False if nothing was left to do. Settings that lacked a working node's key would cut it off, so keys come first.</summary>
    private async Task<bool> PassAsync(Mesh mesh, Func<Mesh, MeshNode, bool> isChosen)
    {
        var answering = mesh.Nodes.Where(node => !Failures.ContainsKey(node.Name)).ToList();
        var keyless = answering.FindAll(node => mesh.LacksKey(node) && (node.IsInService || isChosen(mesh, node)));
        var behind = answering.FindAll(node => mesh.IsBehind(node) && isChosen(mesh, node));
        if (mesh.Record.IsUnused || behind.Count == 0)
            return false;

        var reports = keyless.Count > 0
            ? await OnEachAsync(keyless, (node, token) => FetchKeysAsync(mesh, node, token))
            : await OnEachAsync(behind, (node, token) => ApplyAsync(mesh, node, token));
        var peers = reports.ToDictionary(
            report => report.Key,
            report => new Peer(mesh.Find(report.Key)!.Machine.ResourceId!, report.Value.Keys, report.Value.Applied));
        await TunnelRecord.ChangeAsync(scope, record => record with { Peers = record.Peers.SetItems(peers) });
        return true;
    }

    private static async Task<TunnelReport> FetchKeysAsync(Mesh mesh, INode node, CancellationToken token)
    {
        var report = await TunnelReport.ReadAsync(node, token);
        if (mesh.State.Tunnels.All(report.Keys.ContainsKey))
            return report;

        return await ApplyAsync(mesh, node, token);
    }

    private static async Task<TunnelReport> ApplyAsync(Mesh mesh, INode node, CancellationToken token)
    {
        await node.UploadAsync(TunnelFiles.Of(mesh), token);
        await node.MustRunAsync(token, "systemctl", "daemon-reload");

        // A restart would restart flanneld too.
        var isStopped = await node.UnreadyAsync([TunnelFiles.Unit], token) is not [];
        var result = await node.RunAsync(new("systemctl", isStopped ? "start" : "reload", TunnelFiles.Unit), token);
        var report = await TunnelReport.ReadAsync(node, token);
        if (!result.Succeeded || report.Applied != mesh.Digest || !mesh.State.Tunnels.All(report.Keys.ContainsKey))
        {
            var journal = await node.RunAsync(new("journalctl", "-u", TunnelFiles.Unit, "-n", "10", "-o", "cat"), token);
            var errors = ErrorLines.Describe(TunnelFiles.Unit, node.Name, journal.Output, hasEnded: false);
            throw new NodeException($"WireGuard does not start. {errors}".TrimEnd(), isTransient: true);
        }

        if (mesh.State.IsOff)
            await RemoveFilesAsync(node, token);
        return report;
    }

    private static async Task RemoveFilesAsync(INode node, CancellationToken token)
    {
        await node.MustRunAsync(token, "systemctl", "stop", TunnelFiles.Unit);
        await node.DeleteAsync(TunnelFiles.Paths, token);
        await node.MustRunAsync(token, "systemctl", "daemon-reload");
    }

    private async Task<ConcurrentDictionary<string, TunnelReport>> OnEachAsync(
        IEnumerable<MeshNode> nodes, Func<INode, CancellationToken, Task<TunnelReport>> act)
    {
        var reports = new ConcurrentDictionary<string, TunnelReport>(StringComparer.Ordinal);
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = scope.CancellationToken };
        await Parallel.ForEachAsync(nodes, options, async (peer, token) =>
        {
            using var late = new CancellationTokenSource(Patience, scope.Clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
            try
            {
                await using var node = await scope.Until(either.Token).OpenAsync(peer.Machine);
                reports[peer.Name] = await act(node, either.Token);
            }
            catch (Exception exception) when (Observed.IsNoAnswer(exception, token))
            {
                Failures[peer.Name] = late.IsCancellationRequested ? "It does not answer." : exception.Message;
            }
        });
        return reports;
    }
}

/// <summary>Nodes that join side by side take turns, so that the first one updates the others for all of them.</summary>
internal sealed class MeshLocks
{
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _locks = new(StringComparer.Ordinal);

    public SemaphoreSlim Of(string cluster) => _locks.GetOrAdd(cluster, _ => new(1));
}
