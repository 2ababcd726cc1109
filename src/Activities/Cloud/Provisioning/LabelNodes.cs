using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Provisioning;

[Activity("Masterplan", "Kubernetes",
    "Gives nodes the labels and taints of their role and pool, and removes old ones. "
    + "Links each Node object to its instance.",
    DisplayName = "Label nodes")]
public sealed class LabelNodes : ClusterActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var nodes = (await api.NodesAsync(scope.CancellationToken)).ToDictionary(
            node => node.Metadata.Name, StringComparer.Ordinal);
        await LabelAsync(scope, api, nodes);
        return await InstanceLinks.AdvanceAsync(scope, api, nodes);
    }

    /// <summary>Nodes that register during the run have no labels yet.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var nodes = (await api.NodesAsync(scope.CancellationToken)).ToDictionary(
            node => node.Metadata.Name, StringComparer.Ordinal);
        DrainPreview.Of(scope).AddMarks(scope, nodes);
        await InstanceLinks.PreviewAsync(scope, api, nodes);
        var planned = scope.Plan.AllNodes
            .Select(node => node.Name)
            .Union(scope.AssumedNodes);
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
                Patch: nodes.TryGetValue(planned.Name, out var node)
                    ? NodeMarks.Compare(planned, node)
                    : null))
            .Where(change => change.Patch is not null).ToList();
        return scope.ChangeAsync([.. changes.Select(change => Labelling(change.Name))], () =>
            Parallel.ForEachAsync(
                changes,
                new ParallelOptions
                {
                    MaxDegreeOfParallelism = 8,
                    CancellationToken = scope.CancellationToken,
                },
                async (change, token) => await api.PatchAsync(
                    ApiPath.Of<V1Node>(change.Name), change.Patch!, token)));
    }
}
