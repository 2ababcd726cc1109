using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>The drain that a turn owes its node. A branch can miss it, and a person can undo it.</summary>
internal sealed class TurnDrain(ClusterScope scope, string node, OwedDrain owed, ActivityExecutionContext keeper)
{
    /// <summary>If the run continues from here, a person has skipped the drain, or has drawn a way past its failure.</summary>
    private const string Unfinished = "unfinished";

    /// <summary>Null outside a turn that drains this node.</summary>
    public static TurnDrain? Of(ClusterScope scope, string node)
    {
        var (drain, keeper) = OwedDrain.Around(scope.Context, scope.Run).FirstOrDefault(one => one.Drain.IsOf(scope.Cluster, node));
        return drain is null ? null : new(scope, node, drain, keeper);
    }

    public bool IsForGood => owed.IsForGood;

    public void NoteStart() => keeper.Set(Turn.StayingKey, Unfinished);

    /// <summary>A controller would bring an evicted pod back without end. Any other pod that has arrived needs another drain.</summary>
    public void NoteEnd(IEnumerable<V1Pod> left)
    {
        var staying = left.Where(pod => pod.GetController() is not null || pod.Metadata.DeletionTimestamp is not null);
        keeper.Set(Turn.StayingKey, string.Join(' ', staying.Select(pod => pod.Uid())));
    }

    public async Task<Observed<DrainState>> ReadAsync(TimeSpan patience)
    {
        if (owed.Staying == Unfinished)
            return new(new(IsDrained: true));

        // The last attempt of a repeated drain finds the node empty, and removes its surge pods.
        if (NodeDrain.HasBegun(scope.Context))
            return new(new(IsDrained: false));

        return await Observed.ReadAsync(scope, $"The pods of '{node}'", patience, async reading =>
        {
            var api = await reading.AnyApiServerAsync();
            if (await api.NodeAsync(node, reading.CancellationToken) is not { } found)
                return new DrainState(IsDrained: true);

            var pods = DrainPlan.Leaving(await api.PodsOnAsync(node, reading.CancellationToken));
            return new(found.IsCordoned() && !pods.ExceptBy(owed.Staying.Split(' '), pod => pod.Uid()).Any());
        });
    }

    /// <summary>Drains the node within the current step.</summary>
    public async Task<Progress> RepeatAsync()
    {
        var drain = await DrainNode.AdvanceAsync(scope.OnBehalfOf(owed.Run), node, IsForGood);
        if (drain.IsDone)
            NodeDrain.ForgetPods(scope.Context);

        return drain;
    }

    /// <summary>Lists the drain that the branch of a plan has missed.</summary>
    public static Task PreviewAsync(ClusterScope scope, string node) =>
        Of(scope, node) is { } owed && !DrainPreview.Of(scope).Drains(node)
            ? DrainNode.PreviewAsync(scope, node, owed.IsForGood)
            : Task.CompletedTask;
}

internal sealed record DrainState(bool IsDrained);
