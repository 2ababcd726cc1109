using System.ComponentModel;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record KubernetesSpec
{
    public const string Off = "off";
    public const string Patch = "patch";

    [Description("Kubernetes version as v1.MINOR.PATCH, 1.36 to 1.38; existing clusters may have 1.35.")]
    [OnChange(ChangeEffect.NeedsUpgrade, ChangedBy.Operator)]
    public string Version { get; init; } = Pins.Kubernetes;

    [Description("When `apply` raises the version, only the control plane gets it for this time, as 2d. Empty upgrades all at once.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public string UpgradeSoak { get; init; } = "";

    [Description("Whether such an upgrade is completed only when a person approves after the soak.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public bool UpgradeApproval { get; init; }

    [Description("patch: a server installs new patch versions in the masters' maintenance window, and rolls back if health gets worse. "
        + "off: only `upgrade` and `patch` change the version.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public string AutoUpgrade { get; init; } = Off;

    [Description("How many days after its release a patch version is installed automatically, 0 to 90.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int AutoUpgradeAfterDays { get; init; } = 7;

    [Description("Another cluster of this host, such as staging. "
        + "A patch is then due only when that cluster has been healthy on it for autoUpgradeAfterDays.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public string AutoUpgradeFollows { get; init; } = "";

    [Description("The services' addresses; the first is the API server's, the tenth the cluster DNS's.")]
    [OnChange(ChangeEffect.Fixed, ChangedBy.Operator)]
    public string ServiceCidr { get; init; } = "10.100.0.0/16";

    [Description("The cluster's DNS domain.")]
    [OnChange(ChangeEffect.Fixed, ChangedBy.Operator)]
    public string ClusterDomain { get; init; } = "cluster.local";

    [Description("The API servers' port, on masters and on the elastic IP.")]
    [OnChange(ChangeEffect.Fixed, ChangedBy.Operator)]
    public int ApiPort { get; init; } = 6443;

    [Description("A DNS name for certificates and kubeconfigs; empty uses addresses. "
        + "Point it at the elastic IP, or at all masters if there is none.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public string EndpointName { get; init; } = "";

    [Description("More issuers of service account tokens, as in https://id.example.org/prod. New tokens name the first. Tokens of the "
        + "others and of https://kubernetes.default.svc.<clusterDomain> stay valid.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<string> ServiceAccountIssuers { get; init; } = [];

    [Description("The Pod Security Standard of namespaces that have no label of their own.")]
    public PodSecuritySpec PodSecurity { get; init; } = new();

    [Description("Your own settings of kube-apiserver.")]
    public ComponentSpec ApiServer { get; init; } = new();

    [Description("Your own settings of kube-controller-manager.")]
    public ComponentSpec ControllerManager { get; init; } = new();

    [Description("Your own settings of kube-scheduler.")]
    public ComponentSpec Scheduler { get; init; } = new();

    [Description("Your own settings of kube-proxy, on all nodes. Its flags become fields of its configuration file.")]
    public ComponentSpec KubeProxy { get; init; } = new();

    internal IEnumerable<ConfigurationFault> FaultsOfSoak()
    {
        if (UpgradeSoak.Length > 0)
            return SoakTime.Faults("kubernetes.upgradeSoak", UpgradeSoak);

        return UpgradeApproval ? [new("kubernetes.upgradeApproval", "Only a soak waits for an approval. Set upgradeSoak too.")] : [];
    }
}
