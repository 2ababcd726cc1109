using k8s.Models;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Kubernetes.Marks;

internal static class NodeMarks
{
    /// <summary>
    /// Lists the labels and taints that the spec gave to a node: only those may be removed.
    /// </summary>
    private const string Given = "masterplan/given";

    public static IEnumerable<KeyValuePair<string, string>> LabelsOf(PlannedNode planned) =>
    [
        .. planned.Pool.Labels,
        new(
            planned.Role == NodeRole.Master
                ? "node-role.kubernetes.io/control-plane"
                : "node-role.kubernetes.io/worker",
            ""),
        new("masterplan/pool", planned.PoolName),
    ];

    public static JsonObject? Compare(PlannedNode planned, V1Node node)
    {
        var before = (node.Metadata.Annotations?.TryGetValue(Given, out var given) == true ? given : "")
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var taints = planned.Pool.Taints.Select(NodeTaint.Parse).OfType<NodeTaint>().ToList();
        string[] now = [.. planned.Pool.Labels.Keys.Order(StringComparer.Ordinal),
            .. taints.Select(taint => taint.Id).Order(StringComparer.Ordinal)];
        var labels = Labels(planned, node, before.Except(now));
        var metadata = new JsonObject();
        if (labels.Count > 0)
            metadata["labels"] = labels;
        if (!before.SequenceEqual(now))
            metadata["annotations"] = new JsonObject
            {
                [Given] = now.Length == 0 ? null : string.Join(' ', now),
            };
        var patch = new JsonObject { ["metadata"] = metadata };
        if (Taints(taints, node, before) is { } changed)
        {
            // The patch replaces the whole list, so it must fail if someone else changed the node.
            metadata["resourceVersion"] = node.Metadata.ResourceVersion;
            patch["spec"] = new JsonObject { ["taints"] = changed };
        }

        return metadata.Count == 0 ? null : patch;
    }

    private static JsonObject Labels(PlannedNode planned, V1Node node, IEnumerable<string> gone)
    {
        var known = node.Metadata.Labels ?? new Dictionary<string, string>();
        var changed = new JsonObject();
        foreach (var key in gone.Where(known.ContainsKey))
            changed[key] = null;
        foreach (var (key, value) in LabelsOf(planned)
            .Where(label => !known.TryGetValue(label.Key, out var current) || current != label.Value))
            changed[key] = value;
        return changed;
    }

    private static JsonArray? Taints(List<NodeTaint> desired, V1Node node, string[] before)
    {
        var known = (node.Spec?.Taints ?? [])
            .Select(taint =>
                (Object: taint, Taint: new NodeTaint(taint.Key, taint.Value ?? "", taint.Effect)))
            .ToList();
        var others = known
            .Where(taint =>
                !before.Contains(taint.Taint.Id) && desired.TrueForAll(own => own.Id != taint.Taint.Id))
            .ToList();
        if (known.Count == others.Count + desired.Count
            && desired.TrueForAll(own => known.Exists(taint => taint.Taint == own)))
            return null;
        var all = others.Select(taint => taint.Object)
            .Concat(desired.Select(taint =>
                new V1Taint
                {
                    Key = taint.Key,
                    Value = taint.Value.Length > 0 ? taint.Value : null,
                    Effect = taint.Effect,
                }));
        return [.. all.Select(taint => JsonNode.Parse(k8s.KubernetesJson.Serialize(taint)))];
    }
}
