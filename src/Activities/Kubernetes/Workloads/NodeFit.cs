using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>
/// The scheduler's rules that need no look at other workloads. It may still find a node too full.
/// </summary>
internal static class NodeFit
{
    public const string Hostname = "kubernetes.io/hostname";

    private static readonly string[] Mirrors =
    [
        "node.kubernetes.io/unschedulable",
        "node.kubernetes.io/not-ready",
        "node.kubernetes.io/unreachable",
    ];

    /// <summary>
    /// Whether a surge pod is worth a try. Only the scheduler knows whether it starts.
    /// </summary>
    public static bool HasRoom(Workload workload, IEnumerable<V1Node> nodes, string drained)
    {
        var taken = NeedsOwnNode(workload.Pods[0]) ? workload.Pods.Select(pod => pod.Spec.NodeName) : [];
        var others = nodes.ExceptBy(taken.Append(drained), node => node.Name()).ToList();
        return workload.PinnedTo is null && workload.Pods
            .Where(pod => pod.Spec.NodeName == drained)
            .All(pod => others.Exists(node => IsOpen(node, pod) && IsSelected(node, pod)));
    }

    public static bool IsOpen(V1Node node, V1Pod pod) =>
        node.IsReady() && !node.IsCordoned() && !Untolerated(node, pod).Any();

    public static bool IsSelected(V1Node node, V1Pod pod)
    {
        var required = pod.Spec.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution;
        var terms = required?.NodeSelectorTerms ?? [];
        return HasLabels(node, pod) && (terms.Count == 0 || terms.Any(term => Matches(node, term)));
    }

    public static bool RunsDaemon(V1Node node, V1Pod template) =>
        IsSelected(node, template) && !Untolerated(node, template).Any();

    public static bool HasLabels(V1Node node, V1Pod pod) =>
        pod.Spec.NodeSelector?.All(label => node.GetLabel(label.Key) == label.Value) != false;

    public static IEnumerable<V1Taint> Untolerated(V1Node node, V1Pod pod) =>
        BlockingTaints(node).Where(taint => !Tolerates(pod, taint));

    /// <summary>
    /// Leaves out the taints that mirror a cordon or readiness, because they outlast their cause by a moment.
    /// </summary>
    public static IEnumerable<V1Taint> BlockingTaints(V1Node node) =>
        (node.Spec?.Taints ?? []).Where(taint =>
            taint.Effect != "PreferNoSchedule" && !Mirrors.Contains(taint.Key));

    /// <summary>Whether two such pods cannot share a node.</summary>
    private static bool NeedsOwnNode(V1Pod pod)
    {
        var ports = pod.ContainersWithSidecars().SelectMany(container => container.Ports ?? []);
        var terms = pod.Spec.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];

        return ports.Any(port => port.HostPort > 0)
            || terms.Any(term => term.TopologyKey == Hostname && Selects(term.LabelSelector, pod.GetLabel));
    }

    private static bool Tolerates(V1Pod pod, V1Taint taint) =>
        (pod.Spec.Tolerations ?? []).Any(toleration => Covers(toleration, taint));

    private static bool Covers(V1Toleration toleration, V1Taint taint)
    {
        var coversEffect = string.IsNullOrEmpty(toleration.Effect) || toleration.Effect == taint.Effect;
        var coversKey = string.IsNullOrEmpty(toleration.Key) || toleration.Key == taint.Key;
        var coversValue = toleration.OperatorProperty == "Exists"
            || (toleration.Value ?? "") == (taint.Value ?? "");
        return coversEffect && coversKey && coversValue;
    }

    public static bool Matches(V1Node node, V1NodeSelectorTerm term)
    {
        var labelRules = term.MatchExpressions ?? [];
        var fieldRules = term.MatchFields ?? [];
        return labelRules.All(rule => Holds(node.GetLabel(rule.Key ?? ""), rule))
            && fieldRules.All(rule => Holds(node.Name(), rule));
    }

    private static bool Holds(string? value, V1NodeSelectorRequirement rule) =>
        LabelRules.Holds(value, rule.OperatorProperty, rule.Values ?? []);

    public static bool Selects(V1LabelSelector? selector, Func<string, string?> labelOf)
    {
        if (selector is null)
            return false;

        var labels = selector.MatchLabels ?? new Dictionary<string, string>();
        var rules = selector.MatchExpressions ?? [];
        return labels.All(label => labelOf(label.Key) == label.Value)
            && rules.All(
                rule => LabelRules.Holds(labelOf(rule.Key ?? ""), rule.OperatorProperty, rule.Values ?? []));
    }
}
