using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Nodes.Drains;

[Activity("Masterplan", "Kubernetes", "Allows new pods on a node again. A cordon that a person set stays.",
    DisplayName = "Uncordon node")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class UncordonNode : NodeActivity, IPreviewed, IOnlyChanges, IMayFail
{
    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    /// <summary>The cordon of another run stays too.</summary>
    internal bool OnlyOwn { get; set; }

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var running = await scope.WaitAsync(() => UnseenCommand.WaitAsync(scope, command => command.Node == name));
        if (!running.IsDone)
            return running;

        await UncordonAsync(scope, name, onlyOwn: OnlyOwn && scope.Preview is null);
        return Progress.Done;
    }

    private protected override bool CleansUpAfter(ClusterScope scope, string name) =>
        DrainReservation.Of(scope.Service<ReservationBook>(), scope.Cluster).Exists(reservation => reservation.Node == name);

    internal static async Task UncordonAsync(ClusterScope scope, string name, bool onlyOwn)
    {
        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(name, scope.CancellationToken) is not { } node)
            return;
        if (onlyOwn && node.GetAnnotation(Cordon.Annotation) != scope.Run)
            return;

        var reservations = scope.Service<ReservationBook>();
        var reservation = DrainReservation.Of(reservations, scope.Cluster).Find(one => one.Node == name && one.IsCordoned);
        await scope.ChangeAsync(
            [Cordon.Removing(name)],
            () => Cordon.RemoveAsync(api, node, scope.CancellationToken),
            isMade => isMade);
        BodyReservations.Of(scope)?.Forget(name);
        reservation?.End(reservations, scope.Cluster);
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        FutureCluster.NoteCordon(scope, name, isSet: false);
        var api = await scope.AnyApiServerAsync();
        var node = await api.NodeAsync(name, scope.CancellationToken);
        if (DrainPreview.Of(scope).HasCordoned(name) || node?.GetAnnotation(Cordon.Annotation) is not null)
            await AttemptAsync(scope);
    }
}
