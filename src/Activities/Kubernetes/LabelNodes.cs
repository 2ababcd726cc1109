using k8s.Models;
using Masterplan.Activities.Kubernetes.Drain;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes",
    "Gives nodes the labels and taints of their role and pool, and removes old ones. Links each Node object to its instance.",
    DisplayName = "Label nodes")]
public sealed class LabelNodes : ClusterActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var nodes = (await api.NodesAsync(scope.CancellationToken)).ToDictionary(node => node.Metadata.Name, StringComparer.Ordinal);
        await LabelAsync(scope, api, nodes);
        return await InstanceLinks.AdvanceAsync(scope, api, nodes) ?? Progress.Done;
    }

    /// <summary>Nodes that register during the run have no labels yet.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var nodes = (await api.NodesAsync(scope.CancellationToken)).ToDictionary(node => node.Metadata.Name, StringComparer.Ordinal);
        DrainPreview.Of(scope).AddMarks(scope, nodes);
        await InstanceLinks.PreviewAsync(scope, api, nodes);
        var planned = scope.Plan.AllNodes.Select(node => node.Name).Union(scope.Preview!.AllNodes.Where(scope.IsAssumed));
        foreach (var name in planned.Where(name => !nodes.ContainsKey(name)).ToList())
        {
            await WaitForNodesReady.RegisterAgainAsync(scope, name);
            nodes[name] = new() { Metadata = new() { Name = name } };
        }

        await LabelAsync(scope, api, nodes);
    }

    private static Change Labelling(string node) => Change.Of(Verbs.Label, Subjects.Node, node);

    private static Task LabelAsync(ClusterScope scope, KubernetesApi api, Dictionary<string, V1Node> nodes)
    {
        var changes = scope.Plan.AllNodes.Concat(scope.Plan.SparesAmong(nodes.Keys))
            .Select(planned => (planned.Name,
                Patch: nodes.TryGetValue(planned.Name, out var node) ? NodeMarks.Compare(planned, node) : null))
            .Where(change => change.Patch is not null).ToList();
        return scope.ChangeAsync([.. changes.Select(change => Labelling(change.Name))], () =>
            Parallel.ForEachAsync(changes, new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = scope.CancellationToken },
                async (change, token) => await api.PatchAsync($"/api/v1/nodes/{change.Name}", change.Patch!, token)));
    }
}

public static class NodeMarks
{
    /// <summary>Lists the labels and taints that the spec gave to a node: only those may be removed.</summary>
    private const string Given = "masterplan/given";

    public static IEnumerable<KeyValuePair<string, string>> LabelsOf(PlannedNode planned) =>
    [
        .. planned.Pool.Labels,
        new(planned.Role == NodeRole.Master ? "node-role.kubernetes.io/control-plane" : "node-role.kubernetes.io/worker", ""),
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
            metadata["annotations"] = new JsonObject { [Given] = now.Length == 0 ? null : string.Join(' ', now) };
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
            .Select(taint => (Object: taint, Taint: new NodeTaint(taint.Key, taint.Value ?? "", taint.Effect))).ToList();
        var others = known.Where(taint => !before.Contains(taint.Taint.Id) && desired.TrueForAll(own => own.Id != taint.Taint.Id)).ToList();
        if (known.Count == others.Count + desired.Count && desired.TrueForAll(own => known.Exists(taint => taint.Taint == own)))
            return null;
        var all = others.Select(taint => taint.Object)
            .Concat(desired.Select(taint =>
                new V1Taint { Key = taint.Key, Value = taint.Value.Length > 0 ? taint.Value : null, Effect = taint.Effect }));
        return [.. all.Select(taint => JsonNode.Parse(k8s.KubernetesJson.Serialize(taint)))];
    }
}
