namespace Masterplan.Activities.Specs;

/// <summary>
/// A change of the flags, units or files of nodes restarts what reads them. So it gets a new version, which existing clusters adopt on
/// request. docs/cluster.md lists the versions.
/// </summary>
internal static class SettingsVersions
{
    public const int Newest = 2;

    /// <summary>The kernel kills containerd, infra-etcd and flanneld last when memory runs out.</summary>
    public static bool ProtectsDaemons(this ClusterSpec spec) => spec.SettingsVersion >= 2;

    /// <summary>A stopping API server serves until the elastic IP has noticed.</summary>
    public static bool OutlastsHealthChecks(this ClusterSpec spec) => spec.SettingsVersion >= 2;
}
