using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Nodes.Drains;

[Activity("Masterplan", "Kubernetes",
    "Cordons a node and drains it without breaking a PodDisruptionBudget. The node stays cordoned.",
    DisplayName = "Drain node")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class DrainNode : NodeActivity, IPreviewed, IOnlyChanges, IDisruptsNode, IMayFail
{
    [Input(
        DisplayName = "For good",
        Description = "The node leaves the cluster. If it is not registered, it counts as drained. "
            + "If it is not Ready, accepted evictions are enough, as no kubelet ends its pods.",
        DefaultValue = false)]
    public Input<bool> ForGood { get; set; } = new(false);

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    bool IMayFail.TakesReservations => true;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        TurnDrain.Of(scope, name)?.NoteStart();
        var forGood = scope.Context.Get(ForGood);

        // A drained master is rebooted or deleted next.
        var permission = await scope.Interlock.AskAsync(scope, name, Stakes.ApiServer);
        if (!permission.IsDone)
            return permission;

        return await AdvanceAsync(scope, name, forGood);
    }

    internal static async Task<Progress> AdvanceAsync(ClusterScope scope, string name, bool forGood)
    {
        // After its eviction, no pod shows any more that a folder has data.
        if (forGood && !NodeDrain.HasBegun(scope.Context))
            await DiskData.ConfirmAsync(scope, name);

        var preparation = await scope.Service<IGate>().PrepareDrainAsync(scope, name);
        if (!preparation.IsDone)
            return preparation;

        var admission = await DrainAdmission.WaitAsync(scope, name);
        if (!admission.IsDone)
            return admission;

        var api = await scope.AnyApiServerAsync();
        var node = forGood
            ? await api.NodeAsync(name, scope.CancellationToken)
            : await NodeDrain.RegisteredAsync(scope, api, name);
        if (node is null)
            return Progress.Done;

        return await NodeDrain.AdvanceAsync(scope, api, node, forGood);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => PreviewAsync(scope, NodeOf(scope), scope.Context.Get(ForGood));

    internal static async Task PreviewAsync(ClusterScope scope, string name, bool forGood)
    {
        await DrainPreview.Of(scope).AddAsync(scope, name);
        FutureCluster.NoteCordon(scope, name, isSet: true);
        if (!forGood || await scope.FindApiServerAsync() is not { } api)
            return;

        foreach (var loss in await DiskData.LossesAsync(api, name, withFolders: true, scope.CancellationToken))
            scope.Foresee(loss);
    }
}
