using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes;

/// <summary>New nodes register with their provider id and zone. Older ones get them here.</summary>
internal static class InstanceLinks
{
    private static readonly StepProperty<string> ReplacedProperty = new("Replaced");
    private static readonly StepProperty<int> WaitedProperty = new("Waited");

    /// <summary>More than a kubelet needs to register.</summary>
    private const int RegistrationSeconds = 20;

    private static readonly TimeSpan PatienceOfCollection = TimeSpan.FromMinutes(1);

    public static async Task<Progress> AdvanceAsync(ClusterScope scope, KubernetesApi api, Dictionary<string, V1Node> nodes)
    {
        var providerIds = await ProviderIdsAsync(scope, nodes);
        var waiting = await ReplaceAsync(scope, api, nodes, providerIds);
        if (!waiting.IsDone)
            return waiting;
        await LinkAsync(scope, api, nodes, providerIds);
        return Progress.Done;
    }

    /// <summary>Takes the nodes that must register again out of the dictionary.</summary>
    public static async Task PreviewAsync(ClusterScope scope, KubernetesApi api, Dictionary<string, V1Node> nodes)
    {
        foreach (var name in Stale(nodes, await ProviderIdsAsync(scope, nodes)))
        {
            await scope.DeleteNodeObjectAsync(api, name);
            SinceDeletion(scope).Reset();
            nodes.Remove(name);
        }

        await LinkAsync(scope, api, nodes, await ProviderIdsAsync(scope, nodes));
    }

    private static async Task<Dictionary<string, string>> ProviderIdsAsync(ClusterScope scope, Dictionary<string, V1Node> nodes) =>
        (await scope.HeldAsync()).Where(entry => entry is { Kind: ResourceKinds.Instance, IsMade: true } && nodes.ContainsKey(entry.Name))
            .ToDictionary(entry => entry.Name, entry => ClusterPlan.ProviderId(entry.ResourceId!), StringComparer.Ordinal);

    private static List<string> Stale(Dictionary<string, V1Node> nodes, Dictionary<string, string> providerIds) =>
        [.. providerIds.Where(pair => nodes[pair.Key].Spec?.ProviderID is { Length: > 0 } id && id != pair.Value).Select(pair => pair.Key)];

    private static async Task LinkAsync(
        ClusterScope scope, KubernetesApi api, Dictionary<string, V1Node> nodes, Dictionary<string, string> providerIds)
    {
        foreach (var (name, providerId) in providerIds)
            if (Missing(nodes[name], scope.Plan.TopologyLabels, providerId) is { Count: > 0 } patch)
                await scope.ChangeAsync([Change.Of(Verbs.Link, Subjects.Node, name)],
                    () => api.PatchAsync(ApiPath.Of<V1Node>(name), patch, scope.CancellationToken));
    }

    // A provider id never changes, so a node with a new instance must register again. Its name is stored first, to survive an interruption.
    private static async Task<Progress> ReplaceAsync(ClusterScope scope, KubernetesApi api, Dictionary<string, V1Node> nodes,
        Dictionary<string, string> providerIds)
    {
        var stale = Stale(nodes, providerIds);
        var replaced = (scope.Context.Get(ReplacedProperty) ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (stale.Except(replaced).Any())
        {
            scope.Context.Set(ReplacedProperty, string.Join(' ', replaced.Union(stale)));
            return Progress.NotYet($"{string.Join(", ", stale)} must register again with the new instance", TimeSpan.Zero);
        }

        foreach (var name in stale)
        {
            await scope.DeleteNodeObjectAsync(api, name);
            nodes.Remove(name);
        }

        // A kubelet registers only when it starts.
        var missing = replaced.Where(name => !nodes.ContainsKey(name)).ToList();
        var collecting = await WaitForCsiNodesAsync(scope, api, missing);
        if (!collecting.IsDone)
            return collecting;

        var waited = stale.Count > 0 ? 0 : scope.Context.Get(WaitedProperty);
        foreach (var name in waited % RegistrationSeconds == 0 ? missing : [])
        {
            await using var node = await scope.OpenAsync(name);
            await scope.RestartAsync(node, [NodeUnits.Kubelet]);
        }

        scope.Context.Set(WaitedProperty, missing.Count > 0 ? waited + 1 : 0);
        if (missing.Count > 0)
            return Progress.NotYet($"{string.Join(", ", missing)} registers again with the new instance", TimeSpan.FromSeconds(1));
        return replaced.FirstOrDefault(name => !nodes[name].IsReady()) is { } starting
            ? Progress.NotReady(starting, $"Node '{starting}' is starting: {nodes[starting].WhyNotReady()}") : Progress.Done;
    }

    private static StepTimer SinceDeletion(ClusterScope scope) => new(scope.Context, "CsiNodeSince");

    /// <summary>A kubelet that still finds the old CSINode ends up without one (kubernetes/kubernetes#143771).</summary>
    private static async Task<Progress> WaitForCsiNodesAsync(ClusterScope scope, KubernetesApi api, List<string> deleted)
    {
        foreach (var name in deleted)
        {
            var exists = await api.GetAsync(ApiPath.Of<V1CSINode>(name), scope.CancellationToken) is not null;
            if (exists && SinceDeletion(scope).Measure() < PatienceOfCollection)
                return Progress.NotYet($"The old CSINode of '{name}' is being deleted");
        }

        return Progress.Done;
    }

    private static JsonObject Missing(V1Node node, IReadOnlyDictionary<string, string> labels, string providerId)
    {
        var patch = new JsonObject();
        var missing = labels.Where(label => node.Metadata.Labels?.TryGetValue(label.Key, out var value) != true || value != label.Value)
            .ToList();
        if (missing.Count > 0)
            patch["metadata"] = new JsonObject
            {
                ["labels"] = new JsonObject(missing.Select(label => KeyValuePair.Create(label.Key, (JsonNode?)label.Value))),
            };
        if (string.IsNullOrEmpty(node.Spec?.ProviderID))
            patch["spec"] = new JsonObject { ["providerID"] = providerId };
        return patch;
    }
}
