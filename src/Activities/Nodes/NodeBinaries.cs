using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes;

/// <summary>Gives an existing node the binaries of a changed spec. Running programs keep their old file until they restart.</summary>
internal static class NodeBinaries
{
    /// <summary>Returns the marks of the units that must restart. They are on the node before the change counts as done.</summary>
    public static async Task<IReadOnlyList<NodeFile>> UpdateAsync(ClusterScope scope, INode node, NodeConfiguration desired)
    {
        var marks = new List<NodeFile>();
        foreach (var change in (await scope.DueAsync(node.Name)).Where(change => change != MachineChange.Replacement))
        {
            var unit = await InstallAsync(scope, node, change);
            var due = desired.Units.Where(known => known.Name == unit).Select(known => known.RestartDue).ToList();
            if (due.Count > 0)
                await node.UploadAsync(due, scope.CancellationToken);
            await scope.DoneAsync(node.Name, change);
            marks.AddRange(due);
        }

        return marks;
    }

    /// <summary>Brings back the kubelet and the programs of the pod network.</summary>
    public static async Task RestoreMissingAsync(ClusterScope scope, INode node)
    {
        var listing = new NodeCommand("find", "-H", NodePaths.Binaries, NodePaths.CniBinaries, "-maxdepth", "1");
        var present = (await node.RunAsync(listing, scope.CancellationToken)).Output.Split('\n');

        if (NodeArtifacts.CniPlugins.Any(plugin => !present.Contains($"{NodePaths.CniBinaries}/{plugin}")))
        {
            await node.MustRunAsync(scope.CancellationToken, "mkdir", "-p", NodePaths.CniBinaries);
            await InstallAsync(scope, node, MachineChange.CniPlugins);
        }

        foreach (var url in NodeArtifacts.Urls(scope.Plan.Spec, await scope.VersionAsync(node.Name)))
        {
            var path = NodeArtifacts.Path(url);
            var isArchive = Path.GetDirectoryName(path) == NodePaths.Downloads;
            if (!isArchive && !present.Contains(path))
                await FetchAsync(scope, node, url);
        }
    }

    public static async Task<NodeArtifact> ArtifactAsync(ClusterScope scope, string url, string path)
    {
        // Pinning downloads the file.
        var pins = scope.Service<ArtifactPins>();
        var checksum = await scope.SideEffectAsync(() => pins.ResolveAsync(scope.Plan, url, scope.CancellationToken)) ?? "";

        return new(NodeArtifacts.Download(scope.Plan.Spec, url), checksum, path)
        {
            Login = scope.MirrorLogin(),
        };
    }

    public static async Task FetchAsync(ClusterScope scope, INode node, NodeArtifact artifact)
    {
        var download = Change.Of(Verbs.Write, Subjects.File, artifact.Path, node.Name);
        await scope.WorkAsync(DownloadAsync, forecast: ListUnlessPresentAsync);

        async Task<Progress> DownloadAsync()
        {
            await scope.ChangeAsync([download], () => node.FetchAsync(artifact, scope.CancellationToken), isMade => isMade);
            return Progress.Done;
        }

        // A plan knows no checksum, and trusts an earlier download.
        async Task ListUnlessPresentAsync()
        {
            var test = await node.RunAsync(new("test", "-e", artifact.Path), scope.CancellationToken);
            if (!test.Succeeded)
                await scope.ListAsync(download);
        }
    }

    /// <summary>Returns the unit that runs the binary, if any.</summary>
    private static async Task<string?> InstallAsync(ClusterScope scope, INode node, MachineChange change)
    {
        var spec = scope.Plan.Spec;
        switch (change)
        {
            case MachineChange.Etcd:
                var programs = NodeArtifacts.EtcdPrograms.Select(program => $"{NodeArtifacts.EtcdFolder(spec)}/{program}");
                await UnpackAsync(scope, node, NodeArtifacts.EtcdUrl(spec), [NodePaths.Binaries, "--strip-components=1", .. programs]);
                return NodeUnits.InfraEtcd;
            case MachineChange.Flannel:
                await FetchAsync(scope, node, NodeArtifacts.FlanneldUrl(spec));
                await FetchAsync(scope, node, NodeArtifacts.FlannelCniPluginUrl(spec));
                return NodeUnits.Flanneld;
            default:
                var plugins = NodeArtifacts.CniPlugins.Select(plugin => $"./{plugin}");
                await UnpackAsync(scope, node, NodeArtifacts.CniPluginsUrl(spec), [NodePaths.CniBinaries, .. plugins]);
                return null;
        }
    }

    private static async Task UnpackAsync(ClusterScope scope, INode node, string url, string[] folderAndMembers)
    {
        await FetchAsync(scope, node, url);
        await node.MustRunAsync(scope.CancellationToken, ["tar", "-xzf", NodeArtifacts.Path(url), "-C", .. folderAndMembers]);
    }

    private static async Task FetchAsync(ClusterScope scope, INode node, string url)
    {
        var artifact = await ArtifactAsync(scope, url, NodeArtifacts.Path(url));
        await scope.ChangeAsync([Change.Of(Verbs.Write, Subjects.File, artifact.Path, node.Name)],
            () => (Task)node.FetchAsync(artifact, scope.CancellationToken));
    }
}
