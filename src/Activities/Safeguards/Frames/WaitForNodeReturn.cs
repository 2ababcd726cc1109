using System.ComponentModel;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Frames;

[Browsable(false)]
[Activity("Masterplan", "Nodes",
    "Waits until a node is Ready. A master also needs its etcd members and its API server.",
    DisplayName = "Check node")]
[GeneralStep]
public sealed class WaitForNodeReturn : NodeActivity, IUnplanned, ISafeguard
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var progress = await LookAsync(scope, name);
        var rules = NodeTurn.RulesOf(scope.Context.ParentActivityExecutionContext!);
        if (progress.IsDone || !rules.ChangesVersion)
            return progress;

        return (await scope.FootprintAsync()).IsRecovery ? Progress.Skipped : progress;
    }

    private static async Task<Progress> LookAsync(ClusterScope scope, string name)
    {
        var restarted = await RestartedKubelets.FindAsync(scope);
        var api = await scope.AnyApiServerAsync();
        var node = await api.NodeAsync(name, scope.CancellationToken);
        if (node is null)
        {
            await WaitForNodesReady.RegisterAgainAsync(scope, name);
            return Progress.NotReady(name, $"Node '{name}' is not registered");
        }

        if (!node.IsReady())
            return Progress.NotReady(name, $"Node '{name}' is not Ready: {node.WhyNotReady()}");
        if (await RestartedKubelets.WaitAsync(scope, restarted.Intersect([name])) is { IsDone: false } starting)
            return starting;
        if (scope.Plan.Node(name).Role == NodeRole.Worker)
            return Progress.Done;

        foreach (var cluster in EtcdCluster.All)
        {
            var health = await EtcdObserver.ObserveAsync(scope, cluster);
            if (!health.HasQuorum || !health.Healthy.Contains(name))
                return Progress.NotYet(Cause.AllMasters, $"{cluster.Id}-etcd: {health.Summary}");
        }

        return await scope.WaitForApiServerAsync(name);
    }
}
