using Masterplan.Activities.Drains;
using Masterplan.Activities.Masters;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;
using Masterplan.Activities.Workloads;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Kubernetes.Drain;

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

    bool IMayFail.TakesClaims => true;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var forGood = scope.Context.Get(ForGood);
        if (forGood)
            await ConfirmLossesAsync(scope, name);

        // A drained master is rebooted or deleted next.
        if (await LastApiServer.ObstacleAsync(scope, name) is { } needed)
            return needed;
        if (await scope.Service<IGate>().PrepareDrainAsync(scope, name) is { } preparing)
            return preparing;
        if (await DrainAdmission.WaitAsync(scope, name) is { } limited)
            return limited;

        var api = await scope.AnyApiServerAsync();
        var node = forGood
            ? await api.NodeAsync(name, scope.CancellationToken)
            : await NodeDrain.RegisteredAsync(scope, api, name);
        if (node is null)
            return Progress.Done;

        return await NodeDrain.AdvanceAsync(scope, api, node, forGood) ?? Progress.Done;
    }

    private static async Task ConfirmLossesAsync(ClusterScope scope, string node)
    {
        const string Confirmed = "LossesConfirmed";
        if (scope.Context.GetProperty<bool>(Confirmed) || await scope.FindApiServerAsync() is not { } api)
            return;

        var losses = await DiskData.LossesAsync(api, node, withFolders: false, scope.CancellationToken);
        var loss = new DataLoss($"Delete the local volumes of '{node}'", string.Join(' ', losses));
        if (losses.Count > 0)
            await loss.ConfirmAsync(scope);
        scope.Context.SetProperty(Confirmed, true);
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        await DrainPreview.Of(scope).AddAsync(scope, name);
        FutureCluster.NoteCordon(scope, name, isSet: true);
        if (!scope.Context.Get(ForGood) || await scope.FindApiServerAsync() is not { } api)
            return;

        foreach (var loss in await DiskData.LossesAsync(api, name, withFolders: true, scope.CancellationToken))
            scope.Preview!.DurableLosses.Enqueue(loss);
    }
}
