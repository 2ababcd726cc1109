using k8s.Models;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

/// <summary>The scheduler's filters that depend on other pods. It preempts none.</summary>
internal sealed class Neighbours(ApiCluster cluster, JsonObject pod)
{
    private const string Required = "requiredDuringSchedulingIgnoredDuringExecution";

    private readonly List<JsonObject> _nodes = [.. cluster.Objects.List("nodes")];

    private readonly ILookup<string?, JsonObject> _pods = cluster.Objects.List("pods")
        .Where(other => other.Text("status", "phase") is not ("Succeeded" or "Failed"))
        .ToLookup(other => other.NodeName());

    private IEnumerable<(JsonObject Pod, JsonObject Node)> Placed =>
        _nodes.SelectMany(node => _pods[node.Name()], (node, other) => (other, node));

    private List<(JsonObject Term, JsonObject Node)> Repelling => field ??=
    [
        .. from other in Placed
           from term in Repulsions(pod, other.Pod).Concat(Repulsions(other.Pod, pod))
           select (term, other.Node),
    ];

    public bool Allow(JsonObject node) =>
        !HostPorts(pod).Any(port => _pods[node.Name()].SelectMany(HostPorts).Contains(port))
        && HasEnough(node, "cpu")
        && HasEnough(node, "memory")
        && !Repelling.Exists(other => AreTogether(other.Term, node, other.Node))
        && pod.Items("spec", "affinity", "podAffinity", Required).All(term => Attracts(term, node))
        && pod.Items("spec", "topologySpreadConstraints").All(rule => Spreads(rule, node));

    private static IEnumerable<(long, string)> HostPorts(JsonObject pod)
    {
        var field = pod.Flag("spec", "hostNetwork") ? "containerPort" : "hostPort";
        return
            from port in pod.Containers().SelectMany(container => container.Items("ports"))
            let number = port.Number(field) ?? 0
            where number > 0
            select (number, port.Text("protocol") ?? "TCP");
    }

    private static decimal Amount(string? quantity) =>
        quantity is null ? 0 : new ResourceQuantity(quantity).ToDecimal();

    private static decimal Request(JsonObject pod, string resource) => pod.Containers()
        .Select(container => container["resources"])
        .Sum(amounts => Amount(amounts.Text("requests", resource) ?? amounts.Text("limits", resource)));

    private static long Priority(JsonObject pod) => pod.Number("spec", "priority") ?? 0;

    private static string? Domain(JsonObject term, JsonObject node) =>
        node.Text("metadata", "labels", term.Text("topologyKey") ?? "");

    private static bool AreTogether(JsonObject term, JsonObject one, JsonObject other) =>
        Domain(term, one) is { } domain && domain == Domain(term, other);

    private bool HasEnough(JsonObject node, string resource)
    {
        var request = Request(pod, resource);
        if (request == 0 || node.Text("status", "allocatable", resource) is not { } total)
            return true;

        var staying = _pods[node.Name()].Where(other => Priority(other) >= Priority(pod));
        return request + staying.Sum(other => Request(other, resource)) <= Amount(total);
    }

    private IEnumerable<JsonObject> Repulsions(JsonObject owner, JsonObject other) =>
        owner.Items("spec", "affinity", "podAntiAffinity", Required)
            .Where(term => Selects(term, owner, other));

    private bool Attracts(JsonObject term, JsonObject node)
    {
        var partners = Placed.Where(other => Selects(term, pod, other.Pod)).ToList();
        if (partners.Count == 0)
            return Selects(term, pod, pod);

        return partners.Exists(other => AreTogether(term, node, other.Node));
    }

    private bool Spreads(JsonObject rule, JsonObject node)
    {
        if (rule.Text("whenUnsatisfiable") != "DoNotSchedule")
            return true;
        if (Domain(rule, node) is not { } own)
            return false;

        var spec = pod["spec"];
        var counts = _nodes
            .Where(one => Domain(rule, one) is not null)
            .Where(one => rule.Text("nodeAffinityPolicy") == "Ignore" || Scheduler.Selects(spec, one))
            .Where(one => rule.Text("nodeTaintsPolicy") != "Honor" || Scheduler.Tolerates(spec, one))
            .GroupBy(one => Domain(rule, one)!, one => _pods[one.Name()].Count(Counts))
            .ToDictionary(domain => domain.Key, domain => domain.Sum());
        var least = counts.Count < (rule.Number("minDomains") ?? 1) ? 0 : counts.Values.Min();
        return counts.GetValueOrDefault(own) + (Counts(pod) ? 1 : 0) - least <= rule.Number("maxSkew");

        bool Counts(JsonObject other) => !other.IsEnding() && Selects(rule, pod, other);
    }

    private bool Selects(JsonObject term, JsonObject owner, JsonObject other)
    {
        var isAlike = term.Texts("matchLabelKeys")
            .All(key => owner.Text("metadata", "labels", key) == other.Text("metadata", "labels", key));
        if (!isAlike || !Selectors.Matches(term["labelSelector"], other))
            return false;
        if (term["namespaceSelector"] is not { } selector)
            return term.Texts("namespaces").DefaultIfEmpty(owner.Namespace()).Contains(other.Namespace());

        return term.Texts("namespaces").Contains(other.Namespace())
            || Selectors.Matches(selector, cluster.Objects.Find("namespaces", "", other.Namespace()) ?? []);
    }
}
