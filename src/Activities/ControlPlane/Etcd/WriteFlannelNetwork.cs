using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Etcd;

[Activity("Masterplan", "etcd",
    "Writes the pod network into infra-etcd, where every flanneld reads it. Nodes may change only their subnets there.",
    DisplayName = "Write pod network")]
public sealed class WriteFlannelNetwork : ClusterActivity, IPreviewed, IOnlyChanges
{
    public const string Key = "/coreos.com/network/config";

    /// <summary>flanneld reads this prefix without a slash at its end (flannel, pkg/subnet/etcd/registry.go).</summary>
    private const string Subnets = "/coreos.com/network/subnets";

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        await WriteAsync(scope);
        return Progress.Done;
    }

    internal static async Task WriteAsync(ClusterScope scope)
    {
        // Without flanneld, only masters have certificates for infra-etcd.
        if (!scope.Plan.Spec.Network.IsFlannel())
            return;
        var masters = await scope.PresentMastersAsync();
        await using var node = await scope.OpenAsync(masters.Count > 0 ? masters[0].Key : scope.Plan.Masters[0].Name);
        var etcdctl = new EtcdCtl(node, EtcdCluster.Infra, masters);
        var desired = NetworkFiles.FlannelNetwork(scope.Plan.Spec.Network);
        var isEmpty = await scope.StartsEmptyAsync();
        if (isEmpty || await etcdctl.GetAsync(Key, scope.CancellationToken) != desired)
            await scope.ChangeAsync([Change.Of(Verbs.Write, Subjects.EtcdKey, Key)],
                () => etcdctl.PutAsync(Key, desired, scope.CancellationToken));
        if (isEmpty || !await etcdctl.HasAuthenticationAsync(scope.CancellationToken))
            await scope.ChangeAsync([Change.Of(Verbs.Write, Subjects.EtcdUsers, EtcdCluster.Infra.Id)],
                () => etcdctl.EnableAuthenticationAsync(EtcdUsers.Flanneld, Key, Subnets, IssuedUsers(scope), scope.CancellationToken));
    }

    /// <summary>Format 0 issued certificates with other names. They must work until they are replaced.</summary>
    private static IEnumerable<(string Name, string Role)> IssuedUsers(ClusterScope scope)
    {
        foreach (var node in scope.Plan.AllNodes)
        {
            var held = scope.Secrets.Certificates(scope.Cluster, node.Name);
            if (held.TryGetValue(CertificateProfiles.Flanneld, out var flanneld))
                yield return (CertificateFacts.Read(flanneld.Certificate).CommonName, EtcdUsers.Flanneld);
            if (held.TryGetValue(CertificateProfiles.InfraEtcdClient, out var client))
                yield return (CertificateFacts.Read(client.Certificate).CommonName, EtcdUsers.Root);
        }
    }
}
