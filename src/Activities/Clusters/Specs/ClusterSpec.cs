using System.ComponentModel;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Every member has a default, so an empty file is a complete spec.</summary>
internal sealed record ClusterSpec
{
    [Description("The cluster's name: lower-case letters, digits and dashes, at most 40 characters. Nodes are called <name>-master-1, "
        + "<name>-worker-1 and so on.")]
    [OnChange(ChangeEffect.Fixed, ChangedBy.Operator)]
    public string Name { get; init; } = "";

    [Description("The Exoscale zone that holds all of the cluster.")]
    [OnChange(ChangeEffect.Fixed, ChangedBy.Operator)]
    public string Zone { get; init; } = "ch-gva-2";

    [Description("The nodes that run the control plane and both etcd clusters: 1, 3 or 5.")]
    public NodePoolSpec Masters { get; init; } = new() { Count = 3, InstanceType = "standard.medium", DiskGib = 50 };

    [Description("The nodes that run workloads. They are the pool 'worker'.")]
    public WorkersSpec Workers { get; init; } = new() { Count = 3, InstanceType = "standard.large", DiskGib = 100 };

    [Description("More pools of workers, each with a name and the fields of workers. The nodes of pool gpu are called "
        + "<name>-gpu-1 and so on.")]
    public IReadOnlyList<WorkerPoolSpec> WorkerPools { get; init; } = [];

    [Description("Kubernetes itself.")]
    public KubernetesSpec Kubernetes { get; init; } = new();

    [Description("Both etcd clusters: infra-etcd and kubernetes-etcd.")]
    public EtcdSpec Etcd { get; init; } = new();

    [Description("The pod network.")]
    public NetworkSpec Network { get; init; } = new();

    [Description("The operating system of every node.")]
    public OperatingSystemSpec OperatingSystem { get; init; } = new();

    [Description("Who may reach the nodes and the API server.")]
    public AccessSpec Access { get; init; } = new();

    [Description("The add-ons to install.")]
    public AddOnsSpec AddOns { get; init; } = new();

    [Description("Your own Kubernetes objects. Each bootstrap applies them after the add-ons.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<ManifestSpec> Manifests { get; init; } = [];

    [Description("Your own Helm charts. Each bootstrap installs them after the add-ons.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<ChartSpec> Charts { get; init; } = [];

    [Description("The version of Helm 4 that installs the charts. A master downloads it when it is first needed.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.AdminUnlessDefault)]
    public string HelmVersion { get; init; } = Pins.Helm;

    [Description("Where nodes download binaries and images from.")]
    public ArtifactsSpec Artifacts { get; init; } = new();

    [Description("When nodes may be rebooted into a new version of their operating system.")]
    public MaintenanceSpec Maintenance { get; init; } = new();

    [Description("When workers that stay NotReady are repaired.")]
    public RepairSpec Repair { get; init; } = new();

    [Description("Your own health checks, and how health is judged after an upgrade.")]
    public HealthSpec Health { get; init; } = new();

    [Description("Workflows that the server starts for this cluster, by schedule or on a finding.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Admin)]
    [ForHostAdmins("its workflows may act on other clusters")]
    public IReadOnlyList<TriggerSpec> Triggers { get; init; } = [];

    [Description("Workflows that run when a node has joined, and before and after its turn in a rolling change or its teardown.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Admin)]
    [ForHostAdmins("its workflows may act on other clusters")]
    public IReadOnlyList<HookSpec> Hooks { get; init; } = [];

    [Description("How often both etcd clusters are backed up, and where to.")]
    public BackupSpec Backup { get; init; } = new();

    [Description("The container images of nodes and add-ons. A cluster keeps its images until you name others or adopt newer defaults.")]
    public ImagesSpec Images { get; init; } = new();

    [Description("Which of Masterplan's flags, units and configuration files the nodes get: 1 to 10. A cluster keeps its own until you "
        + "name a higher one or adopt newer defaults.")]
    [OnChange(ChangeEffect.UpdatesNodes, ChangedBy.Operator)]
    public int SettingsVersion { get; init; } = SettingsVersions.Newest;

    [Description("Whether a teardown and a start with an empty cluster are refused. Masters get Exoscale's instance protection too.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminToSwitchOff)]
    [ForHostAdmins("it guards the cluster against such keys", Except = true)]
    public bool Protected { get; init; }

    [Description("Whether losses of data, and all approvals, need another person than the one who has started the run. "
        + "Switching it off needs that person too.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.AdminToSwitchOff)]
    [ForHostAdmins("it guards the cluster against such keys", Except = true)]
    public bool SecondPerson { get; init; }

    /// <summary>Only Exoscale's volumes have snapshots.</summary>
    internal IReadOnlyList<VolumeBackupSpec> SavedVolumes() => AddOns.Volumes ? Backup.Volumes : [];

    /// <summary>Masters come first.</summary>
    public IReadOnlyList<(string Path, string Name, NodePoolSpec Pool)> Pools() =>
    [
        ("masters", ClusterPlan.Word(NodeRole.Master), Masters),
        .. PoolsOfWorkers().Select(pool => (pool.Path, pool.Name, (NodePoolSpec)pool.Pool)),
    ];

    public IReadOnlyList<(string Path, string Name, WorkersSpec Pool)> PoolsOfWorkers() =>
    [
        ("workers", ClusterPlan.Word(NodeRole.Worker), Workers),
        .. WorkerPools.Select((pool, index) => ($"workerPools[{index}]", pool.Name, (WorkersSpec)pool)),
    ];
}

internal sealed record ArtifactsSpec
{
    public const string OtherRegistries = "_default";

    [Description("Base address that replaces the upstream hosts, for networks without internet; the path behind it is <host>/<path> of the "
        + "upstream address. Empty downloads from upstream.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Admin)]
    public string Mirror { get; init; } = "";

    [Description("Mirrors of image registries, as in registry.k8s.io: https://mirror.example.org/v2/k8s. Nodes ask the registry itself if "
        + "its mirror fails. The name _default means all other registries.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyDictionary<string, string> Registries { get; init; } = new Dictionary<string, string>();

    [Description("SHA-512 in hexadecimal by upstream address. An address that is missing here is downloaded once by Masterplan, checked "
        + "against the checksum file beside it, and pinned for the cluster.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Admin)]
    public IReadOnlyDictionary<string, string> Checksums { get; init; } = new Dictionary<string, string>();
}

internal sealed record BackupSpec
{
    [Description("A backup is taken when the last one is older than this many hours, 0 to 720; 0 takes none by schedule.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int EveryHours { get; init; } = 24;

    [Description(
        "Between those full backups, etcd alone is saved this often: a multiple of 15, or 0 for never.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int EveryMinutes { get; init; }

    [Description("How many of the newest backups are kept, 1 to 100. As many full backups are kept too.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int Keep { get; init; } = 7;

    [Description("For how many hours one backup each is kept in addition.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int KeepHourly { get; init; }

    [Description("For how many days one backup each is kept in addition.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int KeepDaily { get; init; } = 14;

    [Description("For how many weeks one backup each is kept in addition.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int KeepWeekly { get; init; } = 6;

    [Description("A bucket (S3) that gets an encrypted copy of every backup, with all that a new Masterplan needs to take over the "
        + "cluster. A new cluster on Exoscale must name one, or decline it with ''. Its keys are then only in Masterplan's database.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Admin)]
    public string Bucket { get; init; } = "";

    [Description("The address of the bucket's server, as in https://s3.example.org. Empty: Exoscale's object storage in the "
        + "cluster's zone.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Admin)]
    [ForHostAdmins("that server gets requests with this host's key for buckets", Except = "")]
    public string Endpoint { get; init; } = "";

    [Description("The PVCs that get a snapshot with each full backup. The first matching entry applies. "
        + "The default is all PVCs, if the cluster has addOns.volumes.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.AdminUnlessDefault)]
    public IReadOnlyList<VolumeBackupSpec> Volumes { get; init; } = [new() { Namespace = VolumeBackupSpec.AllNamespaces }];
}

internal sealed record EtcdSpec
{
    [Description("etcd version as v3.MINOR.PATCH, 3.6 or 3.7; 3.7 needs Kubernetes 1.37 or later.")]
    [OnChange(ChangeEffect.UpdatesNodes, ChangedBy.Operator)]
    public string Version { get; init; } = Pins.Etcd;
}

internal sealed record NetworkSpec
{
    [Description("The network plugin: flannel or cilium. It cannot be changed for existing clusters.")]
    [OnChange(ChangeEffect.Fixed, ChangedBy.Operator)]
    public string Plugin { get; init; } = "flannel";

    [Description("An existing private network of Exoscale with DHCP, over which the nodes reach each other. Empty: they use their public "
        + "addresses. It cannot be changed for existing clusters.")]
    [OnChange(ChangeEffect.Fixed, ChangedBy.Operator)]
    [ForHostAdmins("other machines are in that network", Except = "")]
    public string Private { get; init; } = "";

    [Description("How pod traffic between nodes is encrypted: wireguard or none. A running cluster changes it in rounds, "
        + "without losing a packet. Cilium needs none, which is its default in a private network.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminToSwitchOff)]
    public string Encryption { get; init; } = NetworkRules.WireGuard;

    [Description("The pods' addresses; each node takes a /24 of it.")]
    [OnChange(ChangeEffect.Fixed, ChangedBy.Operator)]
    public string PodCidr { get; init; } = "10.244.0.0/16";

    [Description("flannel version.")]
    [OnChange(ChangeEffect.UpdatesNodes, ChangedBy.Operator)]
    public string FlannelVersion { get; init; } = Pins.Flannel;

    [Description("Version of the containernetworking plugins.")]
    [OnChange(ChangeEffect.UpdatesNodes, ChangedBy.Operator)]
    public string CniPluginsVersion { get; init; } = Pins.CniPlugins;

    [Description("Version of flannel's own CNI plugin.")]
    [OnChange(ChangeEffect.UpdatesNodes, ChangedBy.Operator)]
    public string FlannelCniPluginVersion { get; init; } = Pins.FlannelCniPlugin;

    [Description("UDP port of the vxlan between nodes.")]
    [OnChange(ChangeEffect.Fixed, ChangedBy.Operator)]
    public int VxlanPort { get; init; } = 8472;

    /// <summary>flannel is part of the nodes. Cilium is an add-on, and needs nothing on them.</summary>
    public bool IsFlannel() => Plugin == "flannel";

    public bool UsesWireGuard() => Encryption == NetworkRules.WireGuard;

    /// <summary>Cilium has no tunnel. Outside a private network, its spec must accept plain text explicitly.</summary>
    internal string DefaultEncryption() => !IsFlannel() && Private.Length > 0 ? NetworkRules.NoEncryption : NetworkRules.WireGuard;
}

internal sealed record OperatingSystemSpec
{
    [Description("Flatcar Container Linux version, registered as a custom template when the zone does not have it yet. "
        + "With operatingSystem.pinned, existing nodes get it too.")]
    [OnChange(ChangeEffect.NewNodesOnly, ChangedBy.Operator)]
    public string Version { get; init; } = Pins.Flatcar;

    [Description("Address of the qcow2 image; empty takes Flatcar's own for the version.")]
    [OnChange(ChangeEffect.NewNodesOnly, ChangedBy.Admin)]
    [ForHostAdmins("the account's clusters share their templates", Except = "")]
    public string ImageUrl { get; init; } = "";

    [Description("MD5 of the image in hexadecimal, as the Exoscale API asks for it; empty reads it from the DIGESTS file "
        + "beside the image.")]
    [OnChange(ChangeEffect.NewNodesOnly, ChangedBy.Admin)]
    [ForHostAdmins("the account's clusters share their templates", Except = "")]
    public string ImageMd5 { get; init; } = "";

    [Description("How new instances boot the image: uefi or legacy. Change it only if they do not boot.")]
    [OnChange(ChangeEffect.NewNodesOnly, ChangedBy.Operator)]
    public string BootMode { get; init; } = "uefi";

    [Description("Whether all nodes keep operatingSystem.version, instead of following Flatcar's stable channel. "
        + "Nodes with another version install it, and reboot in the maintenance windows.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool Pinned { get; init; }
}
