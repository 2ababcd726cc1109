using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Approvals;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Simulator.Aiming;

/// <summary>
/// Pairs each moment of an exercise with each change of the world, with and without a crash.
/// A run meets one pair at a time, and the exercise is repeated until no pair is left.
/// </summary>
internal sealed class Sweep(Func<Pair, bool> isWanted)
{
    private readonly HashSet<Pair> _due = [];
    private readonly HashSet<string> _givenRuns = [];
    private readonly HashSet<string> _heldApprovals = [];
    private int? _playedBefore;
    private Strike? _strike;

    public HashSet<Pair> Played { get; } = [];

    public Hazard Hazard => field ??= Hazard.Of(Watch) with { EndAsync = EndAsync, Repeats = () => IsDue };

    /// <summary>A trial that has met no pair ends the sweep: the rest belongs to moments that only a fault has caused.</summary>
    private bool IsDue => _due.Count > 0 && Played.Count != _playedBefore;

    private void Watch(Trial trial)
    {
        _playedBefore = Played.Count;
        _givenRuns.Clear();
        trial.Happened += happened => NoticeRun(trial, happened);
        trial.DelaysAnswer = approval => HoldAtApprovalAsync(trial, approval);
        trial.Scene.Changes.Hold = (moment, node) => HoldAsync(trial, moment, node);
    }

    private Task EndAsync(Trial trial)
    {
        trial.Scene.Changes.Hold = null;
        LocalVolumes.DeleteAll(trial.Scene);
        _strike = null;
        return Task.CompletedTask;
    }

    private void NoticeRun(Trial trial, RunEvent happened)
    {
        if (trial.Scene.Setup.Tally.Find(happened.DefinitionId) is null)
            return;

        if (happened.EventName == "WorkflowFinished")
            _givenRuns.Remove(happened.InstanceId);
        else
            _givenRuns.Add(happened.InstanceId);
    }

    private async Task HoldAsync(Trial trial, Moment moment, string name)
    {
        var scene = trial.Scene;

        // A new machine has nothing to lose, but its join removes the member of its predecessor.
        var isJoin = moment.Stakes.HasFlag(Stakes.Membership);
        var node = scene.World.Nodes().FirstOrDefault(one => one.Name == name && (isJoin || scene.Built.Contains(one.Id)));
        var isGiven = _givenRuns.Count > 0 || scene.Setup.Workflows.Count == 0;
        if (node is null || !isGiven)
            return;

        var previous = _strike;
        if (TryTakePair(trial, moment, node))
            await _strike!.HoldAsync(previous);
    }

    private async Task<bool> HoldAtApprovalAsync(Trial trial, ApprovalLine approval)
    {
        var scene = trial.Scene;
        if (!_heldApprovals.Add(approval.Id) || scene.Runs.Find(approval.Run) is not { } run)
            return false;

        var previous = _strike;
        if (!TryTakePair(trial, Moment.OfApproval(run.Workflow), scene.World.Nodes()[^1]))
            return false;

        await _strike!.BeginAtOnceAsync(previous, approval);
        return true;
    }

    private bool TryTakePair(Trial trial, Moment moment, NodeState node)
    {
        var pairs = PairsAt(trial.Scene, moment, node);
        _due.UnionWith(pairs);
        if (pairs is not [var pair, ..] || _strike?.Lasts(moment, node) == true)
            return false;

        _due.Remove(pair);
        Played.Add(pair);
        _strike = new(trial, pair, node);
        return true;
    }

    private List<Pair> PairsAt(Scene scene, Moment moment, NodeState node) =>
    [
        .. from change in WorldChanges.All
           where moment.IsApproval ? change.FitsApprovals : change.Fits(scene, moment, node)
           from crashes in (bool[])[false, true]
           let pair = new Pair(moment, change, crashes)
           where !Played.Contains(pair) && isWanted(pair)
           select pair,
    ];
}

internal sealed record Pair(Moment Moment, WorldChange Change, bool Crashes);
