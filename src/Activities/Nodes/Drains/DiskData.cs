using k8s;
using k8s.Models;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>The data that survives a drain, but not the deletion of the node's machine.</summary>
internal static class DiskData
{
    /// <summary>Agents mount these to reach the system, not to store data.</summary>
    private static readonly string[] SystemFolders =
        ["/dev/", "/etc/", "/lib/", "/proc/", "/run/", "/sys/", "/usr/", "/var/lib/kubelet/", "/var/log/", "/var/run/"];

    /// <summary>One loss for each volume and folder.</summary>
    public static async Task<List<Loss>> LossesAsync(
        KubernetesApi api, string name, bool withFolders, CancellationToken cancellationToken)
    {
        // The data stays on the machine if somebody deletes its Node.
        var labels = new Dictionary<string, string> { ["kubernetes.io/hostname"] = name };
        var node = await api.NodeAsync(name, cancellationToken) ?? new() { Metadata = new() { Name = name, Labels = labels } };

        var pods = await api.PodsOnAsync(name, cancellationToken);
        var volumes = await api.ItemsAsync(ApiPath.List<V1PersistentVolume>(), cancellationToken);
        var local = volumes
            .Where(volume => (volume["spec"]?["local"] ?? volume["spec"]?["hostPath"]) is not null)
            .Select(volume => KubernetesJson.Deserialize<V1PersistentVolume>(volume.ToJsonString()))
            .Where(volume => IsOn(node, volume, pods));

        var folders = withFolders ? pods.SelectMany(LossesOf) : [];
        return [.. local.Select(volume => LossOf(volume, name)), .. folders];
    }

    /// <summary>The losses that this consent must cover before the node's machine is deleted.</summary>
    public static async Task<List<Loss>> NeedingConsentAsync(
        KubernetesApi api, string name, LossConsent consent, CancellationToken cancellationToken)
    {
        var losses = await LossesAsync(api, name, withFolders: false, cancellationToken);
        if (consent.ListedAt is not { } listedAt)
            return losses;

        foreach (var pod in await api.PodsOnAsync(name, cancellationToken))
        {
            var unlisted = consent.Uncovered(LossesOf(pod));
            if (unlisted.Count > 0 && !await IsSuccessorAsync(api, pod, listedAt, cancellationToken))
                losses.AddRange(unlisted);
        }

        return losses;
    }

    /// <summary>Asks early, before a drain or a stop. The interlock asks again for what has arrived by the deletion.</summary>
    public static async Task ConfirmAsync(ClusterScope scope, string node)
    {
        if (await scope.FindApiServerAsync() is not { } api)
            return;

        var consent = await LossConsent.OfAsync(scope);
        var losses = await NeedingConsentAsync(api, node, consent, scope.CancellationToken);
        if (consent.Uncovered(losses).Count == 0)
            return;

        // The data of a deleted instance is lost already.
        var instances = await CloudResources.InstancesAsync(scope, node);
        if (instances.Count > 0)
            await DataLoss.OfVolumes(node, losses).ConfirmAsync(scope);
    }

    /// <summary>Warns of each loss once in a turn. After a new one, the step must wait until the warning is stored.</summary>
    public static bool Announce(ActivityExecutionContext context, IEnumerable<Loss> losses)
    {
        var property = new StepProperty<string>("NamedLosses");
        var owner = Turn.Around(context).FirstOrDefault() ?? context;
        var named = (owner.Get(property) ?? "").Split('\n');
        var further = losses.Select(loss => loss.Text).Except(named).ToList();
        if (further.Count == 0)
            return false;

        further.ForEach(loss => context.AddExecutionLogEntry("Warning", loss));
        owner.Set(property, string.Join('\n', named.Concat(further)));
        return true;
    }

    /// <summary>An earlier drain of the run may have moved a replica here, whose predecessor the list has named.</summary>
    private static async Task<bool> IsSuccessorAsync(
        KubernetesApi api, V1Pod pod, DateTimeOffset listedAt, CancellationToken cancellationToken)
    {
        if (pod.GetController() is not { } owner || pod.CreationTimestamp()?.ToUniversalTime() < listedAt.UtcDateTime)
            return false;

        var path = ApiPath.List(owner.ApiVersion, ApiPath.PluralOf(owner.Kind)).In(pod.Namespace()).Below(owner.Name);
        var controller = await api.GetAsync(path, cancellationToken);
        return controller?["metadata"]?["creationTimestamp"]?.GetValue<DateTimeOffset>() <= listedAt;
    }

    private static bool IsOn(V1Node node, V1PersistentVolume volume, IEnumerable<V1Pod> pods)
    {
        if (volume.Spec.NodeAffinity?.Required?.NodeSelectorTerms is { } terms)
            return terms.Any(term => NodeFit.Matches(node, term));

        return volume.Spec.ClaimRef is { } claim
            && pods.Any(pod => pod.Namespace() == claim.NamespaceProperty && Workload.ClaimsOf(pod).Contains(claim.Name));
    }

    private static Loss LossOf(V1PersistentVolume volume, string node)
    {
        var owner = volume.Spec.ClaimRef is { } claim ? $" of PVC '{claim.NamespaceProperty}/{claim.Name}'" : "";
        var text = $"PersistentVolume '{volume.Name()}'{owner} loses its data, which is on the disk of '{node}'.";
        var key = $"{node}/{volume.Name()}/{volume.Spec.ClaimRef?.NamespaceProperty}/{volume.Spec.ClaimRef?.Name}";
        return new(LossKind.LocalData, key, text);
    }

    private static IEnumerable<Loss> LossesOf(V1Pod pod)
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
            let text = $"Pod '{pod.Namespace()}/{pod.Name()}' loses the data of its hostPath {path} on '{pod.Spec?.NodeName}'."
            select PodLosses.Of(pod, LossKind.LocalData, path, text);
    }

    private static bool MayHoldData(string path) =>
        !SystemFolders.Any(folder => $"{path}/".StartsWith(folder, StringComparison.Ordinal));
}
