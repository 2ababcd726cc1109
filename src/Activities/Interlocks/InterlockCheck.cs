using Masterplan.Activities.Claims;
using Masterplan.Activities.Drains;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Interlocks;

/// <summary>Reads the facts, asks <see cref="Interlock.Decide"/>, and follows its ruling.</summary>
internal sealed class InterlockCheck(Func<Stakes, Facts, LossConsent, Ruling> decide) : IInterlock
{
    public async Task PassAsync(ClusterScope scope, IEnumerable<Change> changes)
    {
        var byNode =
            from change in changes
            let stakes = ChangeStakes.Of(change.Data) ?? Stakes.None
            where stakes != Stakes.None && change.Data.Node is not null
            group stakes by change.Data.Node;

        foreach (var node in byNode)
            await PassAsync(scope, node.Key, node.Aggregate((all, one) => all | one));
    }

    public async Task<Progress?> ObstacleAsync(ClusterScope scope, string node, Stakes stakes)
    {
        // An earlier step of the plan may start an API server.
        if (scope.Preview is not null)
            stakes &= ~Stakes.ApiServer;

        var facts = await new FactReader(scope, node, LossConsent.All).ReadAsync(stakes);
        return decide(stakes, facts, LossConsent.All) is Ruling.Wait wait ? ProgressOf(wait) : null;
    }

    private async Task PassAsync(ClusterScope scope, string node, Stakes stakes)
    {
        var (facts, ruling) = await RuleAsync(scope, node, stakes);
        if (ruling is Ruling.Wait { For: Stakes.Pods })
        {
            // No other step would drain the node.
            scope.Context.SetProperty(IInterlock.IsNeededKey, false);
            if (await TurnDrain.Of(scope, node)!.RepeatAsync() is { } draining)
                throw NotYetException.Of(draining with { Cause = Causes.NotDrained });
            (facts, ruling) = await RuleAsync(scope, node, stakes);
        }

        ThrowIfWaiting(scope, ruling);
        if (ruling is Ruling.Ask ask)
            await DataLoss.OfVolumes(node, ask.Losses).ConfirmAsync(scope);
        if (DiskData.Announce(scope.Context, facts.Losses.Value ?? []))
            throw NotYetException.Of(Progress.NotYet($"Node '{node}' is about to be deleted", TimeSpan.Zero));

        if ((facts.AtStake(stakes) & Stakes.ControlPlane) == Stakes.None)
            return;

        scope.Context.SetProperty(StopClaim.Property, true);
        if (ClaimOf(scope, node).Take(scope.Service<ClaimBook>(), scope.Cluster, scope.Clock.GetUtcNow()) is { } faster)
            ThrowIfWaiting(scope, decide(stakes & Stakes.ControlPlane, facts with { StoppingMaster = faster }, LossConsent.All));
    }

    private async Task<(Facts Facts, Ruling Ruling)> RuleAsync(ClusterScope scope, string node, Stakes stakes)
    {
        var rival = ClaimOf(scope, node).FindRival(scope.Service<ClaimBook>(), scope.Cluster, scope.Clock.GetUtcNow());
        var consent = stakes.HasFlag(Stakes.Disk) ? await LossConsent.OfAsync(scope) : LossConsent.None;
        var facts = await new FactReader(scope, node, consent).ReadAsync(stakes) with { StoppingMaster = rival };
        return (facts, decide(stakes, facts, consent));
    }

    private static void ThrowIfWaiting(ClusterScope scope, Ruling ruling)
    {
        scope.Context.SetProperty(IInterlock.IsNeededKey, ruling is Ruling.Wait);
        if (ruling is Ruling.Wait wait)
            throw NotYetException.Of(ProgressOf(wait));
    }

    private static Progress ProgressOf(Ruling.Wait wait) =>
        Progress.NotYet(wait.Reason) with { Cause = wait.For == Stakes.Pods ? Causes.NotDrained : Causes.MasterAway };

    private static StopClaim ClaimOf(ClusterScope scope, string node) =>
        new(node, scope.Execution, scope.Clock.GetUtcNow() + scope.Tempo.ToReal(StopClaim.Lease));
}
