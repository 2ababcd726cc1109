using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes;

/// <summary>
/// The keys and authorities that all masters have in common.
/// If a node differs from the records, the other masters show which of the two is wrong.
/// </summary>
internal static class SharedKeys
{
    private const int LargestFile = 1 << 20;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public static IReadOnlyList<string> Paths { get; } =
    [
        $"{NodePaths.KubernetesPki}/ca.crt",
        $"{NodePaths.KubernetesPki}/front-proxy-ca.crt",
        $"{NodePaths.KubernetesPki}/sa.key",
        $"{NodePaths.KubernetesPki}/sa.pub",
        $"{NodePaths.EtcdPki}/ca.crt",
        $"{NodePaths.InfraEtcdPki}/ca.crt",
        $"{NodePaths.FlanneldPki}/ca.crt",
        $"{PkiFiles.Signer}.crt",
        $"{PkiFiles.Signer}.key",
        PkiFiles.ClientAuthorities,
        ControlPlaneFiles.Encryption,
    ];

    /// <summary>The files that the node lacks, or has with other content.</summary>
    public static List<NodeFile> Differing(
        NodeConfiguration desired, IReadOnlyDictionary<string, FileFact> found) =>
        [.. desired.Files.Where(file => Paths.Contains(file.Path) && !Has(found, file))];

    public static bool Has(IReadOnlyDictionary<string, FileFact> found, NodeFile file) =>
        found.GetValueOrDefault(file.Path)?.Sha256 == file.Fact.Sha256;

    /// <summary>
    /// Only a rotation changes these keys, so either the node or the secret store is wrong.
    /// </summary>
    public static async Task RefuseWrongRecordsAsync(
        ClusterScope scope, string node, NodeConfiguration desired, Dictionary<string, FileFact> found)
    {
        var disputed =
            Differing(desired, found).FindAll(file => IsRoot(file) && found.ContainsKey(file.Path));
        if (disputed.Count == 0 || scope.Secrets.FindRotation(scope.Cluster) is { IsOpen: true })
            return;

        var others = await AskOthersAsync(scope, node, (master, token) => master.InspectAsync(Paths, token));
        if (disputed.Find(file => !IsConfirmed(file)) is not { } wrong)
            return;

        throw new SecretException(
            $"Node '{node}' has another '{wrong.Path}' than the secret store, and nothing was replaced. "
            + "The other masters do not confirm the store's key. If some are down, start them and retry. "
            + $"Otherwise, run `masterplan backup {scope.Cluster} --fetch URL`, or import a newer export.");

        bool IsConfirmed(NodeFile file)
        {
            var isOfApiServer = Path.GetDirectoryName(file.Path) == NodePaths.KubernetesPki;
            var alike = others.Count(other => other.GetValueOrDefault(file.Path) == found[file.Path]);
            return others.Count(other => Has(other, file)) > alike
                || (alike == 0 && isOfApiServer && KeyRepair.HadRecordedKeys(desired, found));
        }
    }

    /// <summary>Empty if the node has no such file.</summary>
    public static async Task<IReadOnlyList<EncryptionKey>> EncryptionKeysAsync(
        INode node, CancellationToken token)
    {
        const string File = ControlPlaneFiles.Encryption;
        if ((await node.InspectAsync([File], token)).Count == 0)
            return [];

        return ControlPlaneFiles.KeysIn(await node.ReadAsync(File, 0, LargestFile, token));
    }

    /// <summary>The answers of the other masters in service. A silent one has no vote.</summary>
    public static async Task<List<T>> AskOthersAsync<T>(
        ClusterScope scope, string node, Func<INode, CancellationToken, Task<T>> ask)
        where T : class
    {
        var others =
            from row in await scope.NodesAsync()
            where row.Name != node && row.ConfiguredAt is not null && !scope.IsAssumed(row.Name)
            where scope.Plan.FindNode(row.Name) is { Role: NodeRole.Master }
            select AskAsync(row.Name);
        return [.. (await Task.WhenAll(others)).OfType<T>()];

        async Task<T?> AskAsync(string name)
        {
            using var late = new CancellationTokenSource(Patience, scope.Clock);
            using var either =
                CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
            try
            {
                await using var master = await scope.Until(either.Token).OpenAsync(name);
                return await ask(master, either.Token);
            }
            catch (Exception exception) when (exception is NodeException || late.IsCancellationRequested)
            {
                return null;
            }
        }
    }

    private static bool IsRoot(NodeFile file) =>
        file.Path.EndsWith("ca.crt", StringComparison.Ordinal)
        || file.Path.EndsWith("/sa.key", StringComparison.Ordinal);
}
