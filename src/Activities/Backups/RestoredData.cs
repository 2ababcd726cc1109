using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Backups;

/// <summary>
/// The new data is built beside the data in use. Marker files show a repeat how far the run came.
/// </summary>
internal sealed class RestoredData(
    INode node, EtcdCluster etcd, string run, CancellationToken cancellationToken)
{
    private NodeFile Staged { get; } = TextFile.Secret($"{etcd.DataFolder}.staged", $"{run}\n");

    private NodeFile Done { get; } = TextFile.Secret($"{etcd.DataFolder}.restored", $"{run}\n");

    private string Before { get; } = $"{etcd.DataFolder}.before-{run}";

    /// <summary>A master that a restore has ever reached has one of these files.</summary>
    public static IReadOnlyList<string> Marks { get; } =
    [
        .. EtcdCluster.All.SelectMany(etcd =>
            new[] { $"{etcd.DataFolder}.staged", $"{etcd.DataFolder}.restored" }),
    ];

    public EtcdCluster Etcd => etcd;

    public string Fresh { get; } = $"{etcd.DataFolder}.new";

    public Task<bool> IsStagedAsync() => HasAsync(Staged);

    public Task MarkStagedAsync() => node.UploadAsync([Staged], cancellationToken);

    public Task<bool> IsDoneAsync() => HasAsync(Done);

    /// <summary>The run whose staged data waits beside the data in use, or null.</summary>
    public static async Task<string?> WaitingRunAsync(
        INode node, EtcdCluster etcd, CancellationToken cancellationToken)
    {
        var data = new RestoredData(node, etcd, "", cancellationToken);
        var beside = await data.BesideAsync();
        if (!beside.Contains(data.Fresh) || !beside.Contains(data.Staged.Path))
            return null;

        var content = await node.ReadAsync(data.Staged.Path, 0, 256, cancellationToken);
        return Encoding.UTF8.GetString(content).Trim();
    }

    public async Task<bool> HasBegunAsync()
    {
        if (await IsDoneAsync())
            return true;

        var beside = await BesideAsync();
        return beside.Contains(Before);
    }

    public async Task SwapAsync()
    {
        if (!await IsStagedAsync())
        {
            throw new NodeException(
                $"Node '{node.Name}' has no staged data for its {etcd.Id}-etcd member: "
                + "the step that stages it was skipped. "
                + "Cancel this run, then run the restore again.",
                isTransient: false);
        }

        var beside = await BesideAsync();
        // If the staged data is gone, an earlier attempt has moved it.
        if (beside.Contains(Fresh))
        {
            await SetAsideAsync(beside);
            await node.MustRunAsync(cancellationToken, "mv", "-T", Fresh, etcd.DataFolder);
        }

        await node.UploadAsync([Done], cancellationToken);
        await node.DeleteAsync([Staged.Path], cancellationToken);
    }

    private async Task<List<string>> BesideAsync()
    {
        var folder = Path.GetDirectoryName(etcd.DataFolder)!;
        var listing = await node.MustRunAsync(cancellationToken, "ls", "-1", folder);
        var names = listing.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. names.Select(name => $"{folder}/{name}")];
    }

    private async Task SetAsideAsync(IReadOnlyCollection<string> beside)
    {
        if (!beside.Contains(etcd.DataFolder))
            return;

        var prefix = $"{etcd.DataFolder}.before-";
        var older = beside.Where(path => path.StartsWith(prefix, StringComparison.Ordinal)).ToList();
        if (older.Count > 0)
            await node.MustRunAsync(cancellationToken, ["rm", "-rf", .. older]);

        await node.MustRunAsync(cancellationToken, "mv", "-T", etcd.DataFolder, Before);
    }

    private async Task<bool> HasAsync(NodeFile mark)
    {
        var found = await node.InspectAsync([mark.Path], cancellationToken);
        return found.GetValueOrDefault(mark.Path) == mark.Fact;
    }
}
