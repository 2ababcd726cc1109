using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes;

/// <summary>
/// A program may have read a damaged key, so it restarts after the file is repaired.
/// The marks for that are on the node, and outlast a crash.
/// </summary>
internal static class KeyRepair
{
    private const string SetAside = $"{ControlPlaneFiles.Encryption}.damaged";

    /// <summary>The API server's manifest has a hash of the keys that Masterplan wrote with it.</summary>
    public static bool HadRecordedKeys(
        NodeConfiguration desired, IReadOnlyDictionary<string, FileFact> found) =>
        desired.StaticPods.FirstOrDefault(pod => pod.Name == StaticPods.ApiServer) is { } server
        && (SharedKeys.Has(found, server.Manifest) || SharedKeys.Has(found, Marked(server)));

    /// <summary>Updates the found files. A rotation changes the manifests, and so gets no marks.</summary>
    public static async Task PrepareAsync(
        ClusterScope scope, INode node, NodeConfiguration desired, Dictionary<string, FileFact> found)
    {
        var paths = SharedKeys.Differing(desired, found).ConvertAll(file => file.Path);
        if (paths.Contains(ControlPlaneFiles.Encryption))
            await SetAsideAsync(scope, node);

        var readers = paths.SelectMany(ReadersOf).ToHashSet();
        List<NodeFile> marks =
        [
            .. from pod in desired.StaticPods
               where readers.Contains(pod.Name) && SharedKeys.Has(found, pod.Manifest)
               select Marked(pod),
            .. from unit in desired.Units
               where readers.Contains(unit.Name) && SharedKeys.Has(found, unit.File)
               where !found.ContainsKey(unit.RestartDue.Path)
               select unit.RestartDue,
        ];
        if (marks.Count == 0)
            return;

        await scope.UploadAsync(node, marks);
        marks.ForEach(mark => found[mark.Path] = mark.Fact);
        var names = string.Join(", ", paths);
        scope.Warn($"Node '{node.Name}' has damaged keys, and gets those of Masterplan's state: {names}.");
    }

    /// <summary>The kubelet ignores the comment, but the manifest now differs from the plan.</summary>
    private static NodeFile Marked(StaticPod pod)
    {
        var manifest = Encoding.UTF8.GetString(pod.Manifest.Content.ToArray());
        return TextFile.Secret(pod.Manifest.Path, $"{manifest}# A restart is due.\n");
    }

    private static string[] ReadersOf(string path) => Path.GetDirectoryName(path) switch
    {
        NodePaths.EtcdPki => [StaticPods.Etcd, StaticPods.ApiServer],
        NodePaths.InfraEtcdPki => [NodeUnits.InfraEtcd],
        NodePaths.FlanneldPki => [NodeUnits.Flanneld],
        _ when path is ControlPlaneFiles.Encryption or PkiFiles.ClientAuthorities => [StaticPods.ApiServer],
        _ when path.StartsWith(PkiFiles.Signer, StringComparison.Ordinal) => [StaticPods.ControllerManager],
        _ => [StaticPods.ApiServer, StaticPods.ControllerManager],
    };

    /// <summary>The master may have encrypted Secrets with a key that exists nowhere else.</summary>
    private static async Task SetAsideAsync(ClusterScope scope, INode node)
    {
        var used = await SharedKeys.EncryptionKeysAsync(node, scope.CancellationToken);
        var stored = scope.Secrets.EncryptionKeys(scope.Cluster).Select(key => key.Secret);
        var unknown = used.ExceptBy(stored, key => key.Secret).ToList();
        if (unknown.Count == 0)
            return;

        var copy = TextFile.Secret(SetAside, ControlPlaneFiles.EncryptionConfiguration(unknown));
        if (SharedKeys.Has(await node.InspectAsync([SetAside], scope.CancellationToken), copy))
            return;

        await scope.UploadAsync(node, [copy]);
        scope.Warn($"Only '{node.Name}' has the encryption key that is now in {SetAside}. "
            + "No API server can read the Secrets that were written with it.");
    }
}
