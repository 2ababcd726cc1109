using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

/// <summary>Avoids PreferNoSchedule taints. Prefers nodes with few pods of the same owner, then those with few pods.</summary>
internal sealed class Scheduler(ApiCluster cluster)
{
    public void Reconcile()
    {
        foreach (var pod in cluster.Objects.PodsOn(null).Where(p => !p.IsEnding()))
            Place(pod);
    }

    public static bool Fits(JsonNode? spec, JsonObject node) => Tolerates(spec, node) && Selects(spec, node);

    internal static bool Tolerates(JsonNode? spec, JsonObject node)
    {
        var tolerations = spec.Items("tolerations").ToList();
        if (node.Flag("spec", "unschedulable")
            && !tolerations.Exists(t => Tolerates(t, "node.kubernetes.io/unschedulable", "NoSchedule", null)))
            return false;
        return node.Items("spec", "taints").Where(t => t.Text("effect") is "NoSchedule" or "NoExecute")
            .All(
                t => tolerations.Exists(o => Tolerates(o, t.Text("key"), t.Text("effect"), t.Text("value"))));
    }

    internal static bool Selects(JsonNode? spec, JsonObject node)
    {
        if (spec.Map("nodeSelector").Any(s => node.Text("metadata", "labels", s.Key) != s.Value))
            return false;
        var terms = spec.Items("affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms").ToList();
        return terms.Count == 0 || terms.Exists(term => Matches(term, node));
    }

    private static bool Matches(JsonNode? term, JsonObject node)
    {
        var labels = node.At("metadata", "labels") as JsonObject;
        return term.Items("matchFields")
                .All(field => field.Texts("values").Contains(node.Name()) == (field.Text("operator") != "NotIn"))
            && term.Items("matchExpressions")
                .All(e => Selectors.Holds(labels, e.Text("key") ?? "", e.Text("operator") ?? "", [.. e.Texts("values")]));
    }

    private static long Preference(JsonObject pod, JsonObject node) =>
        pod.Items("spec", "affinity", "nodeAffinity", "preferredDuringSchedulingIgnoredDuringExecution")
            .Where(term => Matches(term["preference"], node))
            .Sum(term => term.Number("weight") ?? 0);

    private static bool Tolerates(JsonObject toleration, string? key, string? effect, string? value) =>
        (toleration.Text("effect") is null or "" || toleration.Text("effect") == effect)
        && (toleration.Text("key") is null or ""
            || (toleration.Text("key") == key
                && (toleration.Text("operator") == "Exists" || (toleration.Text("value") ?? "") == (value ?? ""))));

    private static int Aversion(JsonObject pod, JsonObject node) => node.Items("spec", "taints").Count(t =>
        t.Text("effect") == "PreferNoSchedule"
        && !pod.Items("spec", "tolerations").Any(o => Tolerates(o, t.Text("key"), t.Text("effect"), t.Text("value"))));

    private void Place(JsonObject pod)
    {
        var pods = cluster.Objects.List("pods").ToLookup(p => p.NodeName());
        var owner = pod.Owners().FirstOrDefault().Text("uid");
        var neighbours = new Neighbours(cluster, pod);
        var slots = new VolumeSlots(cluster);
        var isUnbound = HasUnboundClaim(pod);
        var chosen = cluster.Objects.List("nodes").Where(n => !isUnbound && Fits(pod["spec"], n))
            .OrderBy(n => Aversion(pod, n))
            .ThenByDescending(n => Preference(pod, n))
            .ThenBy(n => pods[n.Name()].Count(p => owner is not null && p.Owners().FirstOrDefault().Text("uid") == owner))
            .ThenBy(n => pods[n.Name()].Count())
            .FirstOrDefault(n => neighbours.Allow(n) && HasLocalVolumes(pod, n) && slots.Suffice(pod, pods[n.Name()]));
        cluster.Objects.Change("pods", pod, value =>
        {
            if (chosen is not null)
            {
                value.Make("spec")["nodeName"] = chosen.Name();
                value.Make("status").Remove("conditions");
            }
            else if (!value.Items("status", "conditions").Any())
            {
                value.Make("status")["conditions"] =
                    new JsonArray(Defaults.Condition("PodScheduled", "False", "Unschedulable",
                        $"0/{cluster.Objects.List("nodes").Count()} nodes are "
                            + $"available{(isUnbound ? ": pod has unbound immediate PersistentVolumeClaims" : "")}.", cluster.World.Now));
            }
        });
    }

    /// <summary>Claims stay unbound if no volume driver is installed.</summary>
    private bool HasUnboundClaim(JsonObject pod) => VolumeDriver.Claims(pod)
        .Select(claim => cluster.Objects.Find("persistentvolumeclaims", pod.Namespace(), claim))
        .Any(claim => claim.Text("status", "phase") != "Bound" || claim!.IsEnding());

    private bool HasLocalVolumes(JsonObject pod, JsonObject node) => VolumeDriver.Claims(pod)
        .Select(claim => cluster.Objects.Find("persistentvolumeclaims", pod.Namespace(), claim))
        .Select(
            claim => cluster.Objects.Find("persistentvolumes", "", claim.Text("spec", "volumeName") ?? ""))
        .Where(volume => volume.At("spec", "local") is not null)
        .Select(volume => volume.Items("spec", "nodeAffinity", "required", "nodeSelectorTerms"))
        .All(terms => terms.Any(term => Matches(term, node)));
}
