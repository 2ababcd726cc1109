using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes", "Deletes Node objects that the plan no longer has, such as those of workers removed since a backup.",
    DisplayName = "Delete stray Node objects")]
public sealed class DeleteStrayNodeObjects : ClusterActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var planned = scope.Plan.AllNodes.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var node in (await api.NodesAsync(scope.CancellationToken)).Select(node => node.Metadata))
        {
            if (!planned.Contains(node.Name) && (node.Labels?.ContainsKey("masterplan/pool") == true || IsOurs(scope.Cluster, node.Name)))
                await scope.DeleteNodeObjectAsync(api, node.Name);
        }

        return Progress.Done;
    }

    private static bool IsOurs(string cluster, string name) =>
        Enum.GetValues<NodeRole>().Select(role => $"{cluster}-{ClusterPlan.Word(role)}-")
            .Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal) && name[prefix.Length..].All(char.IsAsciiDigit));
}
