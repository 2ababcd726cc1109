using k8s;
using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Steps;
using Masterplan.Activities.Workloads;

namespace Masterplan.Activities.Drains;

/// <summary>The data that survives a drain, but not the deletion of the node's machine.</summary>
internal static class DiskData
{
    /// <summary>Agents mount these to reach the system, not to store data.</summary>
    private static readonly string[] SystemFolders =
        ["/dev/", "/etc/", "/lib/", "/proc/", "/run/", "/sys/", "/usr/", "/var/lib/kubelet/", "/var/log/", "/var/run/"];

    /// <summary>One sentence for each volume and folder.</summary>
    public static async Task<List<string>> LossesAsync(
        KubernetesApi api, string name, bool withFolders, CancellationToken cancellationToken)
    {
        // The data stays on the machine if somebody deletes its Node.
        var labels = new Dictionary<string, string> { ["kubernetes.io/hostname"] = name };
        var node = await api.NodeAsync(name, cancellationToken) ?? new() { Metadata = new() { Name = name, Labels = labels } };

        var pods = await api.PodsOnAsync(name, cancellationToken);
        var volumes = await api.ItemsAsync("/api/v1/persistentvolumes", cancellationToken);
        var local = volumes
            .Where(volume => (volume["spec"]?["local"] ?? volume["spec"]?["hostPath"]) is not null)
            .Select(volume => KubernetesJson.Deserialize<V1PersistentVolume>(volume.ToJsonString()))
            .Where(volume => IsOn(node, volume, pods));

        var folders = withFolders ? pods.SelectMany(LossesOf) : [];
        return [.. local.Select(volume => LossOf(volume, name)), .. folders];
    }

    /// <summary>Warns of each loss once in a turn. After a new one, the step must wait until the warning is stored.</summary>
    public static bool Announce(ActivityExecutionContext context, IEnumerable<string> losses)
    {
        const string Property = "NamedLosses";
        var owner = Turn.Around(context).FirstOrDefault() ?? context;
        var named = (owner.GetProperty<string>(Property) ?? "").Split('\n');
        var further = losses.Except(named).ToList();
        if (further.Count == 0)
            return false;

        further.ForEach(loss => context.AddExecutionLogEntry("Warning", loss));
        owner.SetProperty(Property, string.Join('\n', named.Concat(further)));
        return true;
    }

    private static bool IsOn(V1Node node, V1PersistentVolume volume, IEnumerable<V1Pod> pods)
    {
        if (volume.Spec.NodeAffinity?.Required?.NodeSelectorTerms is { } terms)
            return terms.Any(term => NodeFit.Matches(node, term));

        return volume.Spec.ClaimRef is { } claim
            && pods.Any(pod => pod.Namespace() == claim.NamespaceProperty && Workload.ClaimsOf(pod).Contains(claim.Name));
    }

    private static string LossOf(V1PersistentVolume volume, string node)
    {
        var owner = volume.Spec.ClaimRef is { } claim ? $" of claim '{claim.NamespaceProperty}/{claim.Name}'" : "";
        return $"PersistentVolume '{volume.Name()}'{owner} loses its data, which is on the disk of '{node}'.";
    }

    public static IEnumerable<string> LossesOf(V1Pod pod)
    {
        var isSystemAgent = pod.Namespace() == "kube-system" && DrainPlan.Leaving([pod]).Count == 0;
        if (isSystemAgent)
            return [];

        var mounts = pod.ContainersWithSidecars()
            .SelectMany(container => container.VolumeMounts ?? [])
            .ToLookup(mount => mount.Name);
        return
            from volume in pod.Spec?.Volumes ?? []
            where volume.HostPath is { } folder && MayHoldData(folder.Path)
            where mounts[volume.Name].DefaultIfEmpty().Any(mount => mount?.ReadOnlyProperty != true)
            let path = volume.HostPath.Path
            select $"Pod '{pod.Namespace()}/{pod.Name()}' loses the data of its hostPath {path} on '{pod.Spec?.NodeName}'.";
    }

    private static bool MayHoldData(string path) =>
        !SystemFolders.Any(folder => $"{path}/".StartsWith(folder, StringComparison.Ordinal));
}
