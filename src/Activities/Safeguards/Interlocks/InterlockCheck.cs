using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Interlocks;

/// <summary>Classifies a change, reads the facts, asks <see cref="Interlock.Decide"/>, and follows its ruling.</summary>
internal sealed class InterlockCheck(Func<Stakes, Facts, LossConsent, Ruling> decide) : IInterlock
{
    public async Task PassAsync(ClusterScope scope, IEnumerable<Change> changes)
    {
        var stakesByNode = new Dictionary<string, Stakes>(StringComparer.Ordinal);
        var isOfMachine = false;
        var endsMachine = false;
        foreach (var change in changes)
        {
            isOfMachine |= change.Data.Kind == Subjects.Instance;
            endsMachine |= change.Data is { Kind: Subjects.Instance, Verb: Verbs.Stop or Verbs.Reboot or Verbs.Delete };
            var stakes = ChangeStakes.Of(change.Data) ?? throw Refusal(change);
            if (stakes == Stakes.None)
                continue;

            var node = change.Data.Node ?? throw Refusal(change);
            stakesByNode[node] = stakesByNode.GetValueOrDefault(node) | stakes;
        }

        // Behind a dead bastion, every machine looks lost.
        if (endsMachine && !(await FactReader.ExemptionsAsync(scope)).Contains(Exemption.Teardown))
            await scope.CheckBastionAsync();

        foreach (var (node, stakes) in stakesByNode)
            await PassAsync(scope, node, stakes, isOfMachine);
    }

    public async Task<Progress> AskAsync(ClusterScope scope, string node, Stakes stakes)
    {
        // An earlier step of the plan may start an API server.
        if (scope.Preview is not null)
            stakes &= ~Stakes.ApiServer;

        var facts = await new FactReader(scope, node, LossConsent.All).ReadAsync(stakes);

        // The change itself passes the interlock again, which then keeps the node or asks about its losses.
        return decide(stakes, facts, LossConsent.All) switch
        {
            Ruling.Wait wait => ProgressOf(wait),
            Ruling.Proceed or Ruling.Keep or Ruling.Ask => Progress.Done,
        };
    }

    public async Task CheckSkewAsync(ClusterScope scope, string node, IEnumerable<string> programs, KubernetesVersion version)
    {
        var reader = new VersionReader(scope);
        var recorded = await reader.ReadAsync();
        var isRollback = scope.IsRollbackTo(version);
        var faults = VersionSkew.Check(recorded, node, programs, version, isRollback);

        // A part that is away must not block the repair of the others. Its own repair gives it a version.
        foreach (var fault in faults)
        {
            if (fault.Other is null || await reader.RunsAsync(fault.Other) || await IsUnknownAsync())
                throw new ConfigurationException($"Node '{node}' cannot get {version}", "", fault.Text) { Value = $"{version}" };
        }

        // Without an API server, nobody knows which parts are away. Only a rollback may be the way to bring one back.
        async Task<bool> IsUnknownAsync() => !isRollback && await scope.FindApiServerAsync() is null;
    }

    private static ConfigurationException Refusal(Change change) => new(
        $"The change \"{change.What}\"",
        "",
        "It was not made, because Masterplan cannot determine what it would stop or delete. "
            + "Use one of Masterplan's own steps to stop or delete a part of a node.");

    private async Task PassAsync(ClusterScope scope, string node, Stakes stakes, bool isOfMachine)
    {
        var (facts, ruling) = await RuleAsync(scope, node, stakes);
        if (ruling is Ruling.Wait { For: Stakes.Pods })
        {
            await DrainAgainAsync(scope, node);
            (facts, ruling) = await RuleAsync(scope, node, stakes);
        }

        var losses = Follow(scope, node, ruling);
        AwaitedWorkloads.Note(scope, []);
        if (isOfMachine && facts.AtStake(stakes).HasFlag(Stakes.Disk))
            await MachineLoss.ConfirmAsync(scope, node);
        if (losses.Count > 0)
            await DataLoss.OfVolumes(node, losses).ConfirmAsync(scope);

        // A warning about lost data must be stored before the data is gone.
        var hasWarned = DiskData.Announce(scope.Context, facts.Losses.Value ?? []);
        if (hasWarned)
            throw NotYetException.Of(Progress.NotYet($"Node '{node}' is about to be deleted", TimeSpan.Zero));

        var stopsControlPlane = (facts.AtStake(stakes) & Stakes.ControlPlane) != Stakes.None;
        if (stopsControlPlane)
            TakeStopLock(scope, stakes, facts);
    }

    private async Task<(Facts Facts, Ruling Ruling)> RuleAsync(ClusterScope scope, string node, Stakes stakes)
    {
        var otherMaster = StopLockOf(scope, node).FindRival(scope.Service<ReservationBook>(), scope.Cluster, scope.Clock.GetUtcNow());
        var consent = stakes.HasFlag(Stakes.Disk) ? await LossConsent.OfAsync(scope) : LossConsent.None;
        var facts = await new FactReader(scope, node, consent).ReadAsync(stakes) with { StoppingMaster = otherMaster };
        return (facts, decide(stakes, facts, consent));
    }

    /// <summary>The turn's own drain is over, so no other step would drain the node.</summary>
    private static async Task DrainAgainAsync(ClusterScope scope, string node)
    {
        scope.Context.Set(IInterlock.IsNeededKey, false);
        var drain = await TurnDrain.Of(scope, node)!.RepeatAsync();
        if (!drain.IsDone)
            throw NotYetException.Of(drain with { Cause = new Cause.NotDrained() });
    }

    /// <summary>A parallel step may have ordered a stop on another master while the facts were read.</summary>
    private void TakeStopLock(ClusterScope scope, Stakes stakes, Facts facts)
    {
        scope.Context.Set(StopLock.Property, true);
        var stopLock = StopLockOf(scope, facts.Node);
        if (stopLock.TryTake(scope.Service<ReservationBook>(), scope.Cluster, scope.Clock.GetUtcNow(), out var otherMaster))
            return;

        var ruling = decide(stakes & Stakes.ControlPlane, facts with { StoppingMaster = otherMaster }, LossConsent.All);
        Follow(scope, facts.Node, ruling);
    }

    /// <summary>Throws unless the change may be made. Returns the losses that somebody has to accept before it.</summary>
    private static IReadOnlyList<Loss> Follow(ClusterScope scope, string node, Ruling ruling)
    {
        scope.Context.Set(IInterlock.IsNeededKey, ruling is Ruling.Wait);
        return ruling switch
        {
            Ruling.Proceed => [],
            Ruling.Ask ask => ask.Losses,
            Ruling.Wait wait => throw NotYetException.Of(ProgressOf(wait)),
            Ruling.Keep keep => throw StrandedWorkloads.Stop(scope, node, keep.Workloads),
        };
    }

    private static Progress ProgressOf(Ruling.Wait wait)
    {
        Cause cause = wait.For == Stakes.Pods ? new Cause.NotDrained() : new Cause.MasterAway();
        return Progress.NotYet(cause, wait.Reason);
    }

    /// <summary>An own activity may continue before its stop takes effect. So it waits for its own lock, which only expires.</summary>
    private static StopLock StopLockOf(ClusterScope scope, string node)
    {
        var holder = ClusterActivity.IsOwn(scope.Context.Activity.GetType()) ? $"{scope.Execution}/{node}" : scope.Execution;
        return new(node, holder, scope.Clock.GetUtcNow() + scope.Tempo.ToReal(StopLock.Lease));
    }
}
