using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>
/// What a change concerns. Records and saved plans contain these values, so none may change.
/// </summary>
internal static class Subjects
{
    // In the cloud.
    public const string AntiAffinityGroup = ResourceKinds.AntiAffinityGroup;
    public const string ApiKey = ResourceKinds.ApiKey;
    public const string ElasticIp = ResourceKinds.ElasticIp;
    public const string IamRole = ResourceKinds.IamRole;
    public const string Instance = ResourceKinds.Instance;
    public const string SecurityGroup = ResourceKinds.SecurityGroup;
    public const string SshKey = ResourceKinds.SshKey;
    public const string Template = ResourceKinds.Template;
    public const string HealthCheck = "health-check";
    public const string PrivateNetwork = "private-network";
    public const string Protection = "protection";
    public const string SecurityRule = "security-rule";
    public const string Volume = "volume";

    // Of the volumes in backups.
    public const string ClaimVolume = "claim-volume";
    public const string Retention = "retention";
    public const string Snapshot = "snapshot";

    // On a node.
    public const string Command = "command";
    public const string File = "file";
    public const string Hook = "hook";
    public const string LoginKey = "login-key";
    public const string Machine = "machine";
    public const string OperatingSystem = "operating-system";
    public const string Peer = "wireguard-peer";
    public const string StaticPod = "static-pod";
    public const string Sysctl = "sysctl";
    public const string Tunnel = "wireguard";
    public const string Unit = "unit";

    // The names by which the changes of a restore are known.
    public const string InfraEtcdUnit = "infra-etcd.service";
    public const string EtcdDataFolder = "/var/lib/etcd";

    // In etcd.
    public const string Etcd = "etcd";
    public const string EtcdKey = "etcd-key";
    public const string EtcdMember = "etcd-member";
    public const string EtcdUsers = "etcd-users";
    public const string RebootLock = "reboot-lock";

    // In Kubernetes.
    public const string AddOn = "add-on";
    public const string AggregatedTrust = "aggregated-trust";
    public const string Chart = "chart";
    public const string Inventory = "inventory";
    public const string Job = "job";
    public const string Node = "node";
    public const string Pod = "pod";
    public const string Token = "token";
    public const string Webhooks = "webhooks";

    // In Masterplan's records.
    public const string EncryptionKeys = "encryption-keys";
    public const string Rollback = "rollback";
    public const string Rotation = "rotation";
    public const string Soak = "soak";
    public const string Spec = "spec";
    public const string Route = "route";
    public const string Upgrade = "upgrade";
    public const string Version = "version";

    /// <summary>A Kubernetes object whose name is its path in the API.</summary>
    public const string ApiPath = "api-path";

    /// <summary>A change of a user's own activity. Its name is its whole text.</summary>
    public const string OwnChange = "own-change";

    /// <summary>The change came as text. Its name is the text after the verb.</summary>
    public const string Other = "other";

    /// <summary>The names of two elastic IPs. The others are named after their Service.</summary>
    public const string OfApi = "api";
    public const string OfIngress = "ingress";

    public static bool IsNamedAsNode(string kind) =>
        kind is Instance or Protection or Machine or EtcdMember or Node or Peer;

    public static ChangeKind ChangeKindOf(string kind) => kind switch
    {
        File or LoginKey or Sysctl => ChangeKind.File,
        Machine or StaticPod or Unit => ChangeKind.Restart,
        EncryptionKeys or Rollback or Rotation or Soak or Spec or Upgrade or Version => ChangeKind.Record,
        _ => ChangeKind.Api,
    };
}
