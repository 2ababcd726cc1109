using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Drain;

/// <summary>The scheduler's rules that need no look at other workloads. It may still find a node too full.</summary>
internal static class NodeFit
{
    private const string Hostname = "kubernetes.io/hostname";
    private static readonly string[] Mirrors =
        ["node.kubernetes.io/unschedulable", "node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"];

    public static bool Takes(V1Node node, V1Pod pod)
    {
        var required = pod.Spec.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution;
        var terms = required?.NodeSelectorTerms ?? [];
        var labels = pod.Spec.NodeSelector ?? new Dictionary<string, string>();

        return node.IsReady()
            && !node.IsCordoned()
            && BlockingTaints(node).All(taint => Tolerates(pod, taint))
            && labels.All(label => node.GetLabel(label.Key) == label.Value)
            && (terms.Count == 0 || terms.Any(term => Matches(node, term)));
    }

    /// <summary>Leaves out the taints that mirror a cordon or readiness, because they outlast their cause by a moment.</summary>
    public static IEnumerable<V1Taint> BlockingTaints(V1Node node) =>
        (node.Spec?.Taints ?? []).Where(taint => taint.Effect != "PreferNoSchedule" && !Mirrors.Contains(taint.Key));

    /// <summary>Whether two such pods cannot share a node.</summary>
    public static bool NeedsOwnNode(V1Pod pod)
    {
        var ports = (pod.Spec.Containers ?? []).SelectMany(container => container.Ports ?? []);
        var terms = pod.Spec.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];

        return ports.Any(port => port.HostPort > 0)
            || terms.Any(term => term.TopologyKey == Hostname && Selects(term.LabelSelector, pod));
    }

    /// <summary>The Node object that a spare worker will have. A worker of its pool has the labels that kubelets add.</summary>
    public static V1Node OfSpare(PlannedNode spare, IEnumerable<V1Node> nodes)
    {
        var sibling = nodes.FirstOrDefault(node => node.GetLabel("masterplan/pool") == spare.PoolName);
        var labels = new Dictionary<string, string>(sibling?.Metadata.Labels ?? new Dictionary<string, string>());
        foreach (var (key, value) in NodeMarks.LabelsOf(spare).Append(new(Hostname, spare.Name)))
            labels[key] = value;

        var taints = spare.Pool.Taints
            .Select(NodeTaint.Parse)
            .OfType<NodeTaint>()
            .Select(taint => new V1Taint { Key = taint.Key, Value = taint.Value, Effect = taint.Effect });

        return new()
        {
            Metadata = new() { Name = spare.Name, Labels = labels },
            Spec = new() { Taints = [.. taints] },
            Status = new() { Conditions = [new() { Type = "Ready", Status = "True" }] },
        };
    }

    private static bool Tolerates(V1Pod pod, V1Taint taint) =>
        (pod.Spec.Tolerations ?? []).Any(toleration => Covers(toleration, taint));

    private static bool Covers(V1Toleration toleration, V1Taint taint)
    {
        var coversEffect = string.IsNullOrEmpty(toleration.Effect) || toleration.Effect == taint.Effect;
        var coversKey = string.IsNullOrEmpty(toleration.Key) || toleration.Key == taint.Key;
        var coversValue = toleration.OperatorProperty == "Exists" || (toleration.Value ?? "") == (taint.Value ?? "");
        return coversEffect && coversKey && coversValue;
    }

    public static bool Matches(V1Node node, V1NodeSelectorTerm term)
    {
        var labelRules = term.MatchExpressions ?? [];
        var fieldRules = term.MatchFields ?? [];
        return labelRules.All(rule => Holds(node.GetLabel(rule.Key), rule))
            && fieldRules.All(rule => Holds(node.Name(), rule));
    }

    private static bool Holds(string? value, V1NodeSelectorRequirement rule) =>
        LabelRules.Holds(value, rule.OperatorProperty, rule.Values ?? []);

    private static bool Selects(V1LabelSelector? selector, V1Pod pod)
    {
        if (selector is null)
            return false;

        var labels = selector.MatchLabels ?? new Dictionary<string, string>();
        var rules = selector.MatchExpressions ?? [];
        return labels.All(label => pod.GetLabel(label.Key) == label.Value)
            && rules.All(rule => LabelRules.Holds(pod.GetLabel(rule.Key), rule.OperatorProperty, rule.Values ?? []));
    }
}
