using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Drills;

/// <summary>A throw-away etcd and API server with a cluster's data. It lives for one attempt of one step.</summary>
internal sealed class ClusterCopy(ClusterScope scope, Sandbox sandbox, long size) : IAsyncDisposable
{
    private const string Snapshot = $"{Sandbox.Data}/snapshot";
    private const string Folder = $"{Sandbox.Data}/etcd";
    private const string Etcd = "etcd";
    private const string ApiServer = "apiserver";

    /// <summary>
    /// The script runs to its end even if Masterplan does not. Up to containerd 2.1, `ctr` mounts the image in the script's namespace.
    /// From 2.2, the daemon mounts it, so its mounts must propagate. It refuses a folder that it has used before.
    /// </summary>
    private const string Extraction = """
        mkdir "$2" && ctr -n k8s.io images mount "$1" "$2" && cp "$2/usr/local/bin/kube-apiserver" "$3"
        status=$?; ctr -n k8s.io images unmount --rm "$2"; rmdir "$2"; exit $status
        """;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestStart = TimeSpan.FromMinutes(5);

    private INode Node => sandbox.Node;

    private CancellationToken Token => scope.CancellationToken;

    public static KubernetesVersion VersionOf(string? text) => KubernetesVersion.TryParse(text, out var version)
        ? version
        : throw new ConfigurationException("The step's version", "", $"'{text}' is not a version; write it as v1.37.1.") { Value = text };

    /// <summary>The size is that of the snapshot. The image is pulled first: that may take longer than a silent copy lives.</summary>
    public static async Task<ClusterCopy> OpenAsync(
        ClusterScope scope,
        long size,
        KubernetesVersion? other = null,
        IReadOnlyList<EncryptionKey>? keys = null)
    {
        var (node, memory) = await scope.Service<CopyPlaces>().TakeAsync(scope, size);
        var sandbox = new Sandbox(node, scope.Run, memory, scope.Clock, scope.CancellationToken);
        var copy = new ClusterCopy(scope, sandbox, size);
        if (scope.IsInStep)
            scope.Context.JournalData["Master"] = node.Name;
        try
        {
            if (other is { } version)
                await node.PullAsync(Images.Component(StaticPods.ApiServer, version), scope.CancellationToken);
            await sandbox.OpenAsync();
            keys ??= scope.Secrets.EncryptionKeys(scope.Cluster);
            await node.UploadAsync(CopyFlags.Files(keys), scope.CancellationToken);
            return copy;
        }
        catch
        {
            await copy.DisposeAsync();
            throw;
        }
    }

    /// <summary>Both API servers get their own restore of one fresh snapshot, which never leaves the master.</summary>
    public static async Task<ReadingPair> CompareAsync(ClusterScope scope, KubernetesVersion other, ReadingDepth depth)
    {
        var masters = await scope.MasterAddressesAsync();
        EtcdObservation etcd;
        var targets = NodeTarget.MastersOf(scope.Plan, await scope.HeldAsync(), scope.Secrets);
        await using (var any = await scope.Service<INodeConnector>().OpenAnyAsync(targets, scope.CancellationToken))
            etcd = await new EtcdCtl(any, EtcdCluster.Kubernetes, masters).ObserveAsync(scope.CancellationToken);
        var newest = etcd.Members.Where(member => member.Status is not null).MaxBy(member => member.Status!.Revision);
        if (!etcd.LinearizableRead || newest is null)
            throw new EtcdException("No snapshot can be taken, because kubernetes-etcd has no quorum.", isTransient: true);

        await using var copy = await OpenAsync(scope, newest.Status!.Size, other);
        await copy.SaveSnapshotAsync(masters.First(master => master.Key == newest.Name));
        await copy.RestoreAsync();
        // Between two versions, this master may have the older one, while others have stored what only the newer one reads.
        var newer = scope.FindUpgrade() is { IsUnfinished: true, HasLeftSoak: true } record && other.Minor < record.Higher.Minor
            ? record.Higher : (KubernetesVersion?)null;
        if (newer is { } version)
            await copy.Node.PullAsync(Images.Component(StaticPods.ApiServer, version), scope.CancellationToken);
        var current = await copy.ReadAsync(newer, depth);
        if (current.Failure is { } failure)
            throw new DrillException(failure);
        await copy.ClearAsync();
        await copy.RestoreAsync();
        return new(current, await copy.ReadAsync(other, depth));
    }

    public async Task RestoreAsync(EtcdBackup backup, EtcdCluster etcd, Func<int, Task<byte[]>> readPart)
    {
        await SnapshotRestore.CarryAsync(backup, etcd, readPart, Node, Snapshot, Token);
        await RestoreAsync(backup.Of(etcd).IsFileCopy);
    }

    /// <summary>Without a version, the API server is the one that the master runs.</summary>
    public async Task<Reading> ReadAsync(KubernetesVersion? version, ReadingDepth depth, ICopyVisitor? visitor = null)
    {
        var real = (await scope.ConfigurationAsync(Node.Name)).StaticPods.Single(pod => pod.Name == StaticPods.ApiServer);
        var image = version is { } other ? Images.Component(StaticPods.ApiServer, other) : real.Image;
        var tag = image.Split(':')[^1];
        var build = version is null
            ? scope.FindUpgrade()?.BuildOf(Node.Name, StaticPods.ApiServer, await scope.VersionAsync(Node.Name)) : null;
        var reading = new Reading(build?.ToString() ?? tag);
        if (!(await sandbox.StartAsync(Etcd, 0.3, ["Type=notify"], CopyFlags.Etcd(Folder))).Succeeded)
            throw new DrillException($"etcd does not start with the restored data: {await sandbox.LastWordsAsync(Etcd)}");

        var keys = await KeysAsync();
        if (visitor?.MayWantAny(keys) == false)
            return reading;
        var api = new CopyApi(sandbox, size, Token);
        await StartApiServerAsync(image, tag, CopyFlags.ApiServer(real, isOtherVersion: version is not null));
        try
        {
            var isReady = await WaitAsync(api, reading.Version);
            await new CopyReader(api, reading, depth, visitor).ReadAsync(keys, KeysAsync);
            if (visitor is null && !isReady && !reading.Faults().Any())
                await WaitAsync(api, reading.Version, needsInformers: true);
        }
        catch (CopyEndedException)
        {
            reading.Failure = await EndAsync(reading.Version);
        }

        return reading;
    }

    public async ValueTask DisposeAsync() => await scope.Service<CopyPlaces>().ReleaseAsync(scope.Cluster, Node.Name, scope.Run);

    private Task SaveSnapshotAsync(KeyValuePair<string, string> member) =>
        new EtcdCtl(Node, EtcdCluster.Kubernetes, [member]).SaveSnapshotAsync(Snapshot, Token);

    private Task ClearAsync() => sandbox.StopAsync(ApiServer, Etcd);

    private async Task RestoreAsync(bool isFileCopy = false)
    {
        const string Peer = "http://127.0.0.1:2380";
        await Node.DeleteAsync([$"{Folder}/"], Token);
        var member = new RestoredMember("copy", Peer, $"copy={Peer}", $"copy-{Surroundings.Current.NewId():N}");
        var command = SnapshotRestore.Command(Snapshot, Folder, member, bump: 1, isFileCopy);
        // The start of such a unit lasts until its program has ended.
        if (!(await sandbox.StartAsync("restore", 1, ["Type=oneshot"], command.Argv)).Succeeded)
            throw new DrillException($"etcdutl cannot restore the snapshot: {await sandbox.LastWordsAsync("restore")}");
    }

    /// <summary>etcd loads the values of the keys that it lists, so a page has about 32 MB of them.</summary>
    private async Task<List<string>> KeysAsync()
    {
        var keys = new List<string>();
        var (from, limit) = (StoredKeys.Root, size <= CopyApi.PageBytes * 4 ? 10_000 : 32);
        while (true)
        {
            var result = await sandbox.EnterAsync([$"{NodePaths.Binaries}/etcdctl", $"--endpoints={CopyFlags.EtcdUrl}",
                "get", from, StoredKeys.End, "--keys-only", $"--limit={limit}", "--command-timeout=2m", "-w", "json"]);
            if (!result.Succeeded)
                throw new EtcdException($"The copy on '{Node.Name}' does not list its keys: {result.Error.Trim()}", isTransient: true);

            var page = JsonNode.Parse(result.Output)!;
            // A page begins with the last key of the one before.
            keys.AddRange((page["kvs"] as JsonArray ?? []).Skip(keys.Count == 0 ? 0 : 1)
                .Select(pair => Encoding.UTF8.GetString(Convert.FromBase64String($"{pair!["key"]}"))));
            if ((bool?)page["more"] != true)
                return keys;
            var all = keys.Count + (long)page["count"]!;
            (from, limit) = (keys[^1], (int)Math.Clamp(all * CopyApi.PageBytes * 4 / Math.Max(1, size), 32, 10_000));
        }
    }

    private async Task StartApiServerAsync(string image, string version, IReadOnlyList<string> flags)
    {
        const string Program = $"{Sandbox.Data}/kube-apiserver";
        var mount = $"{Sandbox.Data}/{version}-{Surroundings.Current.NewId():N}";
        await Node.MustRunAsync(Token, "unshare", "--mount", "--propagation", "slave", "sh", "-c", Extraction, "sh", image, mount, Program);
        // A Unix socket would lead out of the private network.
        string[] properties = ["RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK"];
        if (await sandbox.StartAsync(ApiServer, 0.7, properties, [Program, .. flags]) is { Succeeded: false } refused)
            throw new NodeException($"The copy's API server was not started on '{Node.Name}': {refused.Error.Trim()}", isTransient: true);
    }

    /// <summary>False if it serves, but its informers may never get ready: one object that it cannot read is enough for that.</summary>
    private async Task<bool> WaitAsync(CopyApi api, string version, bool needsInformers = false)
    {
        for (var spent = TimeSpan.Zero; ; spent += Poll)
        {
            var began = scope.Clock.GetTimestamp();
            var failing = await api.FailingChecksAsync();
            if (failing is [] || (failing is ["informer-sync"] && !needsInformers))
                return failing is [];
            if (failing is null && !await sandbox.IsRunningAsync(ApiServer))
                throw new CopyEndedException();
            spent += scope.Tempo.CostOf(scope.Clock.GetElapsedTime(began));
            if (spent > LongestStart)
                throw new DrillException($"The API server {version} was not ready after {scope.Tempo.Limit(LongestStart)}. "
                    + $"Failing checks: {string.Join(", ", failing ?? ["all"])}. Its last line: {await sandbox.LastWordsAsync(ApiServer)}");
            await Task.Delay(scope.Tempo.ToReal(Poll), scope.Clock, Token);
        }
    }

    private async Task<string> EndAsync(string version)
    {
        if (await sandbox.IsRunningAsync(ApiServer))
            throw new NodeException($"The copy's API server on '{Node.Name}' did not answer a request.", isTransient: true);
        return $"The API server {version} ended. It refuses the flags or the data, or needs more memory than '{Node.Name}' can spare. "
            + $"Its last line: {await sandbox.LastWordsAsync(ApiServer)}";
    }
}
