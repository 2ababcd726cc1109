using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Masters;

/// <summary>Steps that run side by side change one master at a time, and only while all of etcd is healthy.</summary>
internal sealed class MasterChange(ClusterScope scope, string name)
{
    private string Turn => DisruptionLock.Turn(scope.Run, name);

    public async Task<bool> HasTurnAsync() =>
        (await scope.DisruptionLock.FindAsync(scope.Cluster, scope.CancellationToken))?.Owner == Turn;

    /// <summary>For steps that run side by side. The first one takes the disruption lock over from its run.</summary>
    public async Task<Progress> TakeTurnAsync(string purpose)
    {
        await scope.DisruptionLock.ReleaseAsync(scope.Cluster, scope.Run, scope.CancellationToken);
        var holding = await scope.TakeLockAsync(Turn, purpose);
        if (holding.Owner == Turn)
            return Progress.Done;

        if (DisruptionLock.RunOf(holding.Owner) == scope.Run)
            return Progress.NotYet($"Node '{name}' waits until this run has finished with another master");

        return holding.Wait();
    }

    public Task EndTurnAsync() => scope.DisruptionLock.ReleaseAsync(scope.Cluster, Turn, scope.CancellationToken);

    /// <summary>Done unless another run has drained another master.</summary>
    public async Task<Progress> WaitForDrainedAsync()
    {
        var verdict = await scope.AskAsync(new Request.RestartMaster(scope.Run, name));
        return verdict.Refusal is null ? Progress.Done : Progress.NotYet(new Cause.RunInTheWay(), verdict.Refusal);
    }

    /// <summary>Done if no other master is drained, and all members of both etcd clusters are healthy, as seen from this node.</summary>
    public async Task<Progress> WaitForOthersAsync(INode? node = null)
    {
        var drained = await WaitForDrainedAsync();
        if (!drained.IsDone)
            return drained;

        var faults = await EtcdObserver.FaultsAsync(scope, node);
        if (faults.Count == 0)
            return Progress.Done;

        var text = string.Join("; ", faults);
        return Progress.NotYet(Cause.AllMasters, $"Node '{name}' waits to be changed until every etcd member is healthy: {text}");
    }
}
