using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes;

/// <summary>A Node stays Ready for up to a minute after its kubelet has stopped, so only the machine knows.</summary>
internal static class RestartedKubelets
{
    private static readonly TimeSpan StaleStatus = TimeSpan.FromMinutes(2);

    /// <summary>The nodes that were in service when this run restarted their kubelets, a short time ago.</summary>
    public static async Task<IReadOnlyList<string>> FindAsync(ClusterScope scope)
    {
        var since = scope.Clock.GetUtcNow() - StaleStatus;
        var restarts = await scope.Service<ChangeLog>()
            .RestartsAsync(scope.Run, NodeUnits.Kubelet, since, scope.CancellationToken);

        return
        [
            .. from row in await scope.NodesAsync()
               where restarts[row.Name].Any(time => row.ConfiguredAt < time)
               select row.Name,
        ];
    }

    public static Task<Progress> WaitAsync(ClusterScope scope, IEnumerable<string> names) =>
        scope.OnEachAsync(names.Select(scope.Plan.Node), async node =>
        {
            var state = await node.RunAsync(new("systemctl", "is-active", NodeUnits.Kubelet), scope.CancellationToken);
            return state.Succeeded ? Progress.Done : Progress.NotReady(node.Name, $"The kubelet of '{node.Name}' is starting");
        });
}
