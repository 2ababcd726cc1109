using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// Once faults stop, Masterplan and an operator who follows its remedies must bring the cluster to rest.
/// </summary>
internal sealed class Recovery(Scene scene, Pacer pacer, CalendarWork windows)
{
    private const int FewestVisits = 4;
    private const int MostSuspensions = 3;
    private static readonly TimeSpan Limit = TimeSpan.FromDays(3);
    private static readonly TimeSpan LongestFault = TimeSpan.FromDays(14);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(20);
    private readonly Operator _operator = new(scene, pacer);
    private readonly Attention _attention = new(scene);
    private DateTimeOffset _lastRest;
    private DateTimeOffset _calmSince;
    private DateTimeOffset? _faultAtReboots;
    private DateTimeOffset? _waitingSince;
    private int _calmVisits;

    public void NoteStop(WatchedRun run, string outcome)
    {
        if (run.Workflow == WorkflowIds.Maintenance && outcome == "suspended" && Illness.Of(scene).Count > 0)
            _faultAtReboots = scene.Now;
    }

    /// <summary>
    /// Returns when nothing is left to do. The kinds are those of the events since the last rest.
    /// </summary>
    public async Task SettleAsync(IReadOnlyList<EventKind> kinds)
    {
        var expectsPatch = kinds.Contains(OutsideEvents.PatchAppears) && kinds.All(kind => kind.IsOutside);
        var (pause, reboots) = (ShortestPause, 0);
        (_calmSince, _calmVisits) = (scene.Now, 0);
        while (true)
        {
            scene.Workloads.Tidy();
            await _attention.CheckAsync();
            var faults = await FaultsAsync();
            var waiting = scene.IsEnding ? [] : scene.World.Nodes().Where(node => node.WaitsForReboot).ToList();
            var isAtRest = faults.Count == 0 && waiting.Count == 0 && scene.Agenda.IsEmpty;
            if (isAtRest && !(expectsPatch && await IsPatchMissingAsync()))
                break;
            if (await MayWaitAsync() || waiting.Count < reboots)
                (_calmSince, _calmVisits) = (scene.Now, 0);
            reboots = waiting.Count;
            if (faults.Count == 0 && waiting is [var node, ..] && scene.Now > windows.AfterChances(_calmSince))
                BreakUpdates($"'{node.Name}' still waits for its reboot");
            pause = await ContinueAsync(faults, pause);
        }

        (_lastRest, _waitingSince) = (scene.Now, null);
        _operator.Dismiss();
        (scene.Insisted, scene.IsTakingOver) = (null, false);
    }

    /// <summary>Returns the next pause. Pauses grow while nothing changes.</summary>
    private async Task<TimeSpan> ContinueAsync(List<Fault> faults, TimeSpan pause)
    {
        CheckProgress(faults);
        if (faults.Count > 0 && scene.Host.IsRunning && _operator.NextVisit <= scene.Now)
        {
            _calmVisits++;
            await _operator.VisitAsync();
            await pacer.FinishWorkAsync();
            return pause;
        }

        var (changed, until) = (scene.Story.LastChange, windows.Next());
        if (faults.Count > 0 || !scene.Agenda.IsEmpty || until == DateTimeOffset.MaxValue)
            until = Pacer.Earlier(until, scene.Now + pause);
        if (faults.Count > 0 && scene.Host.IsRunning)
            until = Pacer.Earlier(until, _operator.Expect());
        await pacer.SleepAsync(until);
        if (scene.Story.LastChange != changed)
            return ShortestPause;
        return TimeSpan.FromTicks(Math.Min(3 * pause.Ticks, LongestPause.Ticks));
    }

    private void CheckProgress(List<Fault> faults)
    {
        var stuck = scene.Runs.Active.FirstOrDefault(run => run.RepeatsSince(_calmSince) >= MostSuspensions);
        if (stuck is not null)
        {
            scene.Break(Promise.Recovery,
                $"The remedy does not help: the run of {stuck.Workflow} is suspended again and again.");
        }

        var calm = scene.Now - _calmSince;
        if (faults.Count > 0 && calm > Limit && _calmVisits >= FewestVisits)
        {
            var left = string.Join(", and ", faults.Take(3).Select(fault => fault.Text));
            scene.Break(faults[0].Promise,
                $"After {calm.TotalDays:0} days without faults and {_calmVisits} visits of the operator, {left}.");
        }
    }

    private async Task<List<Fault>> FaultsAsync()
    {
        var runs = scene.Runs.Active.Select(run => $"the run of {run.Workflow} has not ended");
        var promise = scene.IsEnding ? Promise.Billing : Promise.Recovery;
        var differences = scene.IsEnding ? Differences.Billed(scene) : Differences.FromSpec(scene);
        var faults = differences.Concat(runs).Select(text => new Fault(promise, text)).ToList();
        foreach (var node in scene.Internet.Silences.Nodes)
            faults.Add(new(Promise.Hooks, $"'{node}' is still silenced"));
        if (scene.IsEnding)
            return faults;
        if (scene.Host.IsRunning && await IsLockedAsync())
            faults.Add(new(Promise.Recovery, "the disruption lock is still held"));
        if (scene.Host.IsRunning && await NodeReservationsAsync() is [var claim, ..])
            faults.Add(new(Promise.Recovery, $"'{claim.Node}' is still claimed"));
        if (scene.Runs.HasUnappliedSpec)
            faults.Add(new(Promise.Recovery, "a spec is half applied"));
        if (Differences.StaleBackup(scene) is { } stale)
            faults.Add(new(Promise.Backups, stale));
        if (IsUpdateStopped())
            faults.Add(new(Promise.Updates, "the reboots into an update are still stopped"));
        if (faults.Count == 0 && scene.IsTakingOver && await Takeover.FindUnfinishedAsync(scene) is { } open)
            faults.Add(new(Promise.Takeover, open));
        return faults;
    }

    /// <summary>
    /// Only a person can say whether an update has caused a fault, and a notification calls that person.
    /// Without a failed machine or a fault at a gate, nothing excuses the stop.
    /// </summary>
    private bool IsUpdateStopped() =>
        (scene.Injuries.Last >= _lastRest || _faultAtReboots >= _lastRest)
        && scene.Internet.OpenProblems.Any(notice => notice.Cause == $"cluster/{scene.Name}/os-update")
        && scene.World.Nodes().Any(node => node.WaitsForReboot);

    private Task<IReadOnlyList<NodeReservation>> NodeReservationsAsync()
    {
        var claims = scene.Host.Services.GetRequiredService<ReservationBook>();
        return NodeReservation.ListAsync(claims, scene.Name, CancellationToken.None);
    }

    private async Task<bool> IsLockedAsync() =>
        await scene.Host.Services.GetRequiredService<DisruptionLock>().FindAsync(scene.Name) is not null;

    /// <summary>A fault lasts, a freeze forbids repairs, or an upgrade soaks.</summary>
    private async Task<bool> MayWaitAsync()
    {
        // A person who waits for a run that never ends would keep the history from ending too.
        _waitingSince = scene.Agenda.IsEmpty ? null : _waitingSince ?? scene.Now;
        if (scene.Now - _waitingSince < LongestFault)
        {
            windows.GiveMoreChances();
            return true;
        }

        if (scene.Calendar.IsFrozen(scene.Now))
            return true;
        return scene.Runs.HasSoaked && (await scene.Terminal.StatusAsync())?.Upgrade?.SoakEnds > scene.Now;
    }

    /// <summary>
    /// Nothing has happened to the cluster, so nothing speaks against the version.
    /// A reported obstacle delays it only for as long as it lasts.
    /// </summary>
    private async Task<bool> IsPatchMissingAsync()
    {
        if (windows.DuePatch is not { } patch || await IsPostponedAsync(patch))
            return false;
        if (!windows.HasPatchChances())
            BreakUpdates($"Nothing speaks against {patch}, but it is not installed");
        return true;
    }

    private async Task<bool> IsPostponedAsync(KubernetesVersion patch)
    {
        if (scene.Internet.OpenProblems.All(notice => notice.Cause != $"patch/{scene.Name}/postponed"))
            return false;
        if (Illness.Of(scene).Count > 0)
            return true;

        var check = await scene.Terminal.TypeAsync($"upgrade {scene.Name} --to {patch} --check");
        return check.ExitCode != ExitCodes.Success;
    }

    private void BreakUpdates(string missed) =>
        scene.Break(Promise.Updates, $"{missed} after {CalendarWork.Chances} windows.");

    private sealed record Fault(Promise Promise, string Text);
}
