using Masterplan.Activities.Claims;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Pki;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;

namespace Masterplan.Activities.Nodes;

/// <summary>Records from a backup may be older than the cluster. Applied as they are, they would destroy keys or downgrade nodes.</summary>
internal static class OutdatedRecords
{
    private const int LargestFile = 1 << 20;

    /// <summary>Stores encryption keys that only the master has.</summary>
    public static async Task AdoptKeysAsync(ClusterScope scope, INode node)
    {
        if (scope.Plan.Node(node.Name).Role != NodeRole.Master
            || (await node.InspectAsync([ControlPlaneFiles.Encryption], scope.CancellationToken)).Count == 0)
            return;
        var used = ControlPlaneFiles.KeysIn(await node.ReadAsync(ControlPlaneFiles.Encryption, 0, LargestFile, scope.CancellationToken));
        var stored = scope.Secrets.EncryptionKeys(scope.Cluster);
        if (used.All(key => stored.Any(known => known.Secret == key.Secret)))
            return;
        scope.Secrets.SaveEncryptionKeys(scope.Cluster, [.. used.UnionBy(stored, key => key.Secret)]);
        scope.Warn($"Node '{node.Name}' has a newer encryption key than the records. It is stored now.");
    }

    /// <summary>Only a run that drops the old keys again may give them back to a node.</summary>
    public static async Task RefuseOldTrustAsync(ClusterScope scope, string node, IReadOnlyDictionary<string, FileFact> found)
    {
        if (scope.Preview is not null || scope.Secrets.FindRotation(scope.Cluster) is not { Stage: < RotationStage.Drop } rotation)
            return;

        var authority = rotation.New.Authorities[CertificateAuthorityName.Kubernetes];
        var dropped = TextFile.Readable($"{NodePaths.KubernetesPki}/ca.crt", authority.Certificate);
        if (found.GetValueOrDefault(dropped.Path) != dropped.Fact)
            return;
        if ((await scope.FootprintAsync()).Does(Duties.RotateAuthorities))
            return;

        throw new SecretException($"Node '{node}' has dropped keys that the records still trust, and nothing was replaced. "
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
        scope.Warn($"Node '{node.Name}' has {found}, newer than its records. It keeps that version.");
        var rows = (await scope.NodesAsync()).IntersectBy(scope.Plan.AllNodes.Select(planned => planned.Name), row => row.Name);
        if (scope.Preview is null && rows.All(row => row.Version == found.ToString()))
            await scope.Registry.SetVersionAsync(scope.Cluster, found, scope.CancellationToken);
    }
}
