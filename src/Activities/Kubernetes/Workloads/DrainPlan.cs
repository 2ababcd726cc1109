using k8s.Models;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Workloads;

internal static class DrainPlan
{
    private const string MirrorAnnotation = "kubernetes.io/config.mirror";

    public static IReadOnlyList<V1Pod> Leaving(IEnumerable<V1Pod> pods) => [.. pods.Where(Leaves)];

    /// <summary>
    /// What a drain of these pods destroys for good, one sentence each.
    /// The caches of Masterplan's add-ons do not count.
    /// </summary>
    public static IEnumerable<string> Losses(IEnumerable<V1Pod> pods) => LossItems(pods).Select(loss => loss.Text);

    internal static IEnumerable<Loss> LossItems(IEnumerable<V1Pod> pods)
    {
        foreach (var pod in Leaving(pods).Where(pod => !IsAddOnWithCache(pod)))
        {
            if (pod.Metadata.OwnerReferences?.Any(owner => owner.Controller == true) != true)
                yield return LossOf(pod, "pod", "has no controller, so nothing starts it again");

            foreach (var volume in (pod.Spec?.Volumes ?? []).Where(volume => volume.Ephemeral is not null))
                yield return LossOf(pod, volume.Name, $"loses the data of its ephemeral volume {volume.Name}");

            var scratch = (pod.Spec?.Volumes ?? [])
                .Where(volume => volume.EmptyDir is not null)
                .Select(volume => volume.Name)
                .ToList();
            if (scratch.Count == 0)
                continue;

            var volumes = string.Join(", ", scratch);
            yield return LossOf(pod, volumes, $"loses the data of its emptyDir volumes: {volumes}");
        }
    }

    private static Loss LossOf(V1Pod pod, string part, string fate) =>
        PodLosses.Of(pod, LossKind.PodData, part, $"Pod '{pod.Namespace()}/{pod.Name()}' on '{pod.Spec?.NodeName}' {fate}.");

    private static bool IsAddOnWithCache(V1Pod pod) =>
        pod.Spec?.ServiceAccountName is "exoscale-csi-controller" or "metrics-server";

    private static bool Leaves(V1Pod pod)
    {
        if (pod.Metadata.Annotations?.ContainsKey(MirrorAnnotation) == true)
            return false;

        var owners = pod.Metadata.OwnerReferences ?? [];
        if (owners.Any(owner => owner.Kind == "DaemonSet" && owner.Controller == true))
            return false;

        return pod.Status?.Phase is not ("Succeeded" or "Failed");
    }
}
