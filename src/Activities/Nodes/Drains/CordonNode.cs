using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Nodes.Drains;

[Activity("Masterplan", "Kubernetes", "Keeps new pods off a node. Does nothing if the node is not registered.",
    DisplayName = "Cordon node")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class CordonNode : NodeActivity, IPreviewed, IOnlyChanges, IDisruptsNode, IMayFail
{
    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var waiting = await HooksOfRemovalAsync(scope, name);
        if (!waiting.IsDone)
            return waiting;

        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(name, scope.CancellationToken) is { } node)
            await Cordon.AddAsync(scope, api, node);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        FutureCluster.NoteCordon(scope, NodeOf(scope), isSet: true);
        return AttemptAsync(scope);
    }

    /// <summary>A removal cordons all its workers before their turns, so their hooks begin here.</summary>
    private static async Task<Progress> HooksOfRemovalAsync(ClusterScope scope, string name)
    {
        if (scope.Plan.Spec.Hooks.Count == 0 || !(await scope.FootprintAsync()).Does(Duties.RemoveWorkers))
            return Progress.Done;

        var hooks = new TurnHooks(scope, TurnHooks.Removal);
        return await scope.WorkAsync(() => hooks.BeforeAsync(name), forecast: () => hooks.PreviewAsync(name, HookPhase.Before));
    }
}
