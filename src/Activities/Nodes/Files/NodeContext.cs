using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes.Files;

// During an upgrade, the version differs from node to node. Only masters have service account and encryption keys; the first key encrypts.
internal sealed record NodeContext(
    ClusterPlan Plan,
    PlannedNode Node,
    KubernetesVersion Version,
    string Address,
    IReadOnlyList<KeyValuePair<string, string>> Masters,
    string ElasticIp,
    IReadOnlyDictionary<CertificateAuthorityName, string> Authorities,
    IReadOnlyDictionary<string, IssuedCertificate> Certificates,
    KeyPair? ServiceAccountKeys,
    IReadOnlyList<EncryptionKey>? EncryptionKeys)
{
    public ClusterSpec Spec => Plan.Spec;

    public required string InstanceId { get; init; }

    /// <summary>The initial cluster that a later master found when it joined, by etcd cluster.</summary>
    public IReadOnlyDictionary<string, string> EtcdJoins { get; init; } = new Dictionary<string, string>();

    /// <summary>The masters when the node was configured first. Null for a new node.</summary>
    public IReadOnlyList<KeyValuePair<string, string>>? FirstMasters { get; init; }

    /// <summary>By host.</summary>
    public IReadOnlyDictionary<string, RegistryLogin> RegistryLogins { get; init; } = new Dictionary<string, RegistryLogin>();

    /// <summary>Signs approved CertificateSigningRequests. Null on workers, and if the cluster signs none.</summary>
    public IssuedCertificate? SigningAuthority { get; init; }

    /// <summary>haproxy shows it to the ingress controller. Null on masters, and if the controller asks for none.</summary>
    public string? IngressToken { get; init; }

    /// <summary>The elastic IP of ingress, if this node answers at it.</summary>
    internal string? IngressAddress { get; init; }

    /// <summary>The user's own settings. Without a value, those of the spec.</summary>
    internal NodeSettings Settings { get => field ?? NodeSettings.Of(Spec, Node.Pool); init; }

    /// <summary>Null if the machine has the type of its pool.</summary>
    internal string? InstanceType { get; init; }

    /// <summary>Null on workers, and if the control plane has the node's version.</summary>
    internal UpgradeRecord? Upgrade { get; init; }

    /// <summary>Null if the cluster still has its first keys.</summary>
    internal KeyRotation? Rotation { get; init; }

    public bool IsMaster => Node.Role == NodeRole.Master;

    /// <summary>A master uses its own API server, a worker its haproxy.</summary>
    public string LocalApiServer => $"https://127.0.0.1:{Spec.Kubernetes.ApiPort}";

    internal ProgramBuild BuildOf(string program) => Upgrade?.BuildOf(Node.Name, program, Version) ?? ProgramBuild.Of(Version, Version);

    public string InitialCluster(EtcdCluster cluster) => EtcdJoins.GetValueOrDefault(cluster.Id)
        ?? string.Join(',', (FirstMasters ?? Masters).Select(master => $"{master.Key}={cluster.PeerUrl(master.Value)}"));

    /// <summary>The first addresses stay while a majority of the masters has them, so that clients need not restart for each replaced
    /// master. Removed masters are left out.</summary>
    public string EtcdEndpoints(int clientPort)
    {
        var first = FirstMasters ?? Masters;
        var masters = first.Count <= Masters.Count && first.Intersect(Masters).Count() > Masters.Count / 2 ? first : Masters;
        return string.Join(',', masters.Select(master => $"https://{master.Value}:{clientPort}"));
    }
}

/// <summary>Units and static pods are in the order in which they are changed.</summary>
internal sealed record NodeConfiguration(IReadOnlyList<NodeFile> Files, IReadOnlyList<NodeUnit> Units, IReadOnlyList<StaticPod> StaticPods)
{
    internal NodeSettings Settings { get; init; } = NodeSettings.None;

    public IEnumerable<NodeFile> AllFiles => Files.Concat(Units.Select(unit => unit.File)).Concat(StaticPods.Select(pod => pod.Manifest));

    public IReadOnlyCollection<string> Paths => [.. AllFiles.Concat(TemporaryFiles).Select(file => file.Path)];

    /// <summary>Null on masters.</summary>
    internal StaticPod? Haproxy => StaticPods.FirstOrDefault(pod => pod.Relay is not null);

    /// <summary>A node has these only during a change.</summary>
    private IEnumerable<NodeFile> TemporaryFiles => Units
        .Select(unit => unit.RestartDue)
        .Concat(Haproxy?.Relay is { } relay ? [relay.Manifest, HaproxyFiles.ReloadDue] : []);
}

internal static class NodeConfigurationRenderer
{
    public static NodeConfiguration Render(NodeContext context)
    {
        List<NodeFile> files =
        [
            .. PkiFiles.Render(context),
            .. PkiFiles.RenderKubeconfigs(context),
            .. NetworkFiles.Render(context),
            .. KubeletFiles.Render(context),
            .. NetworkFiles.RenderKubeProxy(context),
            .. context.IsMaster ? ControlPlaneFiles.Render(context) : HaproxyFiles.Render(context),
        ];
        files.AddRange(SettingsFiles.Render(context.Settings));
        return new(files, NodeUnits.Render(context, files), StaticPods.Render(context, files)) { Settings = context.Settings };
    }
}
