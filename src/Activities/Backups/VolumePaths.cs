using Masterplan.Activities.Kubernetes.AddOns;

namespace Masterplan.Activities.Backups;

/// <summary>Where a node has an attached volume.</summary>
internal static class VolumePaths
{
    public const string Plugins = "/var/lib/kubelet/plugins/kubernetes.io/csi";

    /// <summary>A virtio serial number has 20 characters.</summary>
    public static string Disk(Guid volume) => $"/dev/disk/by-id/virtio-{volume.ToString()[..20]}";

    public static string Staging(string handle)
    {
        var digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(handle)));
        return $"{Plugins}/{AddOnManifests.VolumeDriver}/{digest}";
    }
}
