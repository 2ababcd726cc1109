using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes;

/// <summary>Records from a backup may be older than the cluster. Applied as they are, they would destroy keys or downgrade nodes.</summary>
internal static class OutdatedRecords
{
    /// <summary>Stores the encryption keys that the masters have, and the records lack.</summary>
    public static async Task AdoptKeysAsync(ClusterScope scope, INode node)
    {
        if (scope.Plan.Node(node.Name).Role != NodeRole.Master)
            return;

        var used = await SharedKeys.EncryptionKeysAsync(node, scope.CancellationToken);
        if (FindNewer(scope.Secrets.EncryptionKeys(scope.Cluster), [used]) is null)
            return;

        var others = await SharedKeys.AskOthersAsync(scope, node.Name, SharedKeys.EncryptionKeysAsync);
        var stored = scope.Secrets.EncryptionKeys(scope.Cluster);
        if (FindNewer(stored, [used, .. others.Where(keys => keys.Count > 0)]) is not { } newer)
            return;

        scope.Secrets.SaveEncryptionKeys(scope.Cluster, [.. newer.UnionBy(stored, key => key.Secret)]);
        scope.Warn($"Node '{node.Name}' has a newer encryption key than Masterplan's state. It is stored now.");
    }

    /// <summary>
    /// A rotation gives a key to every master before any uses it.
    /// So a key that only one of several masters has is damage, or was never used.
    /// </summary>
    internal static IReadOnlyList<EncryptionKey>? FindNewer(
        IReadOnlyList<EncryptionKey> stored, List<IReadOnlyList<EncryptionKey>> masters)
    {
        return masters.Find(keys => !keys.All(key => Has(stored, key)) && keys.All(IsConfirmed));

        bool IsConfirmed(EncryptionKey key) =>
            Has(stored, key) || masters.Count == 1 || masters.Count(keys => Has(keys, key)) > 1;

        static bool Has(IReadOnlyList<EncryptionKey> keys, EncryptionKey key) =>
            keys.Any(one => one.Secret == key.Secret);
    }

    /// <summary>Only a run that drops the old keys again may give them back to a node.</summary>
    public static async Task RefuseOldTrustAsync(ClusterScope scope, string node, IReadOnlyDictionary<string, FileFact> found)
    {
        if (scope.Secrets.FindRotation(scope.Cluster) is not { Stage: < RotationStage.Drop } rotation)
            return;

        var authority = rotation.New.Authorities[CertificateAuthorityName.Kubernetes];
        var dropped = TextFile.Readable($"{NodePaths.KubernetesPki}/ca.crt", authority.Certificate);
        if (found.GetValueOrDefault(dropped.Path) != dropped.Fact)
            return;
        if ((await scope.FootprintAsync()).Does(Duties.RotateAuthorities))
            return;

        throw new SecretException($"Node '{node}' has dropped keys that Masterplan still trusts, and nothing was replaced. "
            + $"Restore a newer database. Without one, cancel this run and run `masterplan rotate {scope.Cluster} --complete`.");
    }

    /// <summary>Records the kubelet's version if it is newer. An upgrade replaces the kubelet last.</summary>
    public static async Task AdoptVersionAsync(ClusterScope scope, INode node)
    {
        var answer = await node.RunAsync(new($"{NodePaths.Binaries}/kubelet", "--version"), scope.CancellationToken);
        if (!KubernetesVersion.TryParse(answer.Output.Trim().Split(' ')[^1], out var found) || found <= await scope.VersionAsync(node.Name))
            return;
        // A cancelled upgrade may have installed it without starting it.
        await scope.RestartAsync(node, [NodeUnits.Kubelet]);
        await scope.RememberAsync(node.Name, row => row.Version = found.ToString());
        scope.Warn($"Node '{node.Name}' has {found}, newer than its recorded version. It keeps that version.");
        var rows = (await scope.NodesAsync()).IntersectBy(scope.Plan.AllNodes.Select(planned => planned.Name), row => row.Name);
        if (rows.All(row => row.Version == found.ToString()))
            await scope.SetVersionAsync(found);
    }
}
