namespace Masterplan.Activities.Clusters.Specs;

internal static class ResourceKinds
{
    public const string Template = "template";
    public const string SshKey = "ssh-key";
    public const string SecurityGroup = "security-group";
    public const string AntiAffinityGroup = "anti-affinity-group";
    public const string ElasticIp = "elastic-ip";
    public const string Instance = "instance";
    public const string IamRole = "iam-role";
    public const string ApiKey = "api-key";

    /// <summary>The ledger does not list volumes: they belong to the users of the cluster.</summary>
    public const string Volume = "volume";
    public const string VolumeSnapshot = "volume-snapshot";
}
