using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>
/// Decides whether a run may start, and whether a step may take something down.
/// docs/reference/conflicts.md explains the rules.
/// </summary>
internal static class Arbiter
{
    public static Verdict Decide(Request request, Situation situation) => request switch
    {
        Request.Start start => Start(start, situation),
        Request.Continue resume => Continue(resume, situation),
        Request.BorrowLock borrow => BorrowLock(borrow, situation),
        Request.WorkWithoutLock work => WorkWithoutLock(work, situation),
        Request.ExpectLock expect => ExpectLock(expect, situation),
        Request.Drain drain => Drain(drain, situation),
        Request.RestartMaster restart => RestartMaster(restart, situation),
        Request.Repair repair => Repair(repair, situation),
        Request.Disrupt disrupt => Disrupt(disrupt, situation),
        Request.CleanUp cleanup => CleanUp(cleanup, situation),
        _ => throw new ArgumentOutOfRangeException(nameof(request)),
    };

    private static Verdict Start(Request.Start start, Situation situation)
    {
        var rivals = situation.Runs.Where(run => Excludes(start, run)).ToList();
        var cancels = rivals.FindAll(run => Supersedes(start, run, situation));
        var rival = rivals.Except(cancels).FirstOrDefault(run => !Tolerates(start, run, situation));
        if (rival is { Pace: RunPace.Halted })
            return Verdict.WaitFor(rival, "is suspended or paused");
        if (rival is not null)
            return Verdict.WaitFor(rival, "is under way");

        var holder = situation.Runs.Except(cancels).FirstOrDefault(run => start.Nodes.Any(run.IsAt));
        if (holder is not null)
            return Verdict.WaitFor(holder, "is at one of the same nodes");

        return Verdict.Yes with { Cancels = cancels };
    }

    /// <summary>Whether the two exclude each other while the active run is working.</summary>
    private static bool Excludes(Request.Start start, ActiveRun run)
    {
        var (own, other) = (start.Footprint.Reach, run.Footprint.Reach);
        var isSame = run.Workflow == start.Workflow;

        // A user's workflow may start operations itself, and wait for them.
        if (run.IsUsers)
            return run.Pace == RunPace.Halted && start.Footprint.Takes != Parts.None;

        // It gives way by itself. Nobody attends it, so a suspended one must not be the last.
        if (run.Footprint.IsInBackground)
            return isSame && run.Pace != RunPace.Halted;

        if (isSame || own == Reach.Final || other == Reach.Final)
            return true;
        if (own == Reach.Watching || other == Reach.Watching)
            return false;
        if (own == Reach.Alone || other == Reach.Alone)
            return true;

        return own == Reach.Disruptive && other == Reach.Disruptive;
    }

    private static bool GivesWay(ActiveRun run) => run.IsQuiet || run.Footprint.Priority == Priority.Background;

    private static bool Supersedes(Request.Start start, ActiveRun run, Situation situation)
    {
        if (run.Workflow == start.Workflow || run.Footprint.Reach is Reach.Alone or Reach.Final)
            return false;

        var mustFinish = run.Footprint.IsRecovery || situation.ControlPlane == run.Id;
        if (mustFinish && start.Footprint.Reach != Reach.Alone)
            return false;

        return GivesWay(run) && (situation.KeptBy(run) & start.Footprint.Takes) != Parts.None;
    }

    /// <summary>A waiting run blocks only what it keeps.</summary>
    private static bool Tolerates(Request.Start start, ActiveRun run, Situation situation)
    {
        if (run.Workflow == start.Workflow || run.Footprint.Reach == Reach.Final)
            return false;

        // A restore replaces a full etcd, but a new member cannot join one.
        if (start.Footprint.Reach == Reach.Harmless && NeedsNothing(start.Footprint))
            return run.Pace == RunPace.Halted && run.Does(Duties.ReplaceLostMasters);

        if (NeedsNothing(start.Footprint))
            return run.Footprint.Reach == Reach.Alone ? run.Pace == RunPace.Halted : GivesWay(run);

        if (run.Pace == RunPace.Working || !situation.HasMasters)
            return false;

        return (situation.KeptBy(run) & start.Footprint.Needs) == Parts.None;
    }

    /// <summary>Such a run changes only what has failed already.</summary>
    private static bool NeedsNothing(Footprint footprint) => footprint.Needs == Parts.None;

    /// <summary>A halted run may have lent its node or the lock, and would continue without them.</summary>
    private static Verdict Continue(Request.Continue resume, Situation situation)
    {
        if (situation.Find(resume.Run) is not { } own)
            return Verdict.Yes;

        foreach (var run in situation.Except(own.Id).Where(run => run.Pace != RunPace.Halted))
        {
            if (run.Footprint.Needs == Parts.MasterList && situation.IsAtMaster(own))
                return Verdict.WaitFor(run, "may restart masters");
            if (own.BusyNodes.FirstOrDefault(node => run.IsAt(node.Name)) is { } lent)
                return Verdict.WaitFor(run, $"is changing '{lent.Name}'");
        }

        return Verdict.Yes;
    }

    /// <summary>A master that is half configured keeps the lock, except from a run that brings masters back.</summary>
    private static Verdict BorrowLock(Request.BorrowLock borrow, Situation situation)
    {
        if (IsKeptByUser(borrow.Owner, borrow.Run, situation))
            return Locked(borrow.Owner);
        if (situation.Find(borrow.Owner) is { Pace: not RunPace.Working })
            return Verdict.Yes;

        var isHalted = situation.Find(DisruptionLock.RunOf(borrow.Owner)) is { Pace: RunPace.Halted };
        var recovers = situation.Find(borrow.Run) is { Footprint.RecoversMasters: true };
        return isHalted && recovers ? Verdict.Yes : Locked(borrow.Owner);
    }

    private static Verdict WorkWithoutLock(Request.WorkWithoutLock work, Situation situation)
    {
        if (IsKeptByUser(work.Owner, work.Run, situation))
            return Locked(work.Owner);

        var isHolderQuiet = situation.Find(DisruptionLock.RunOf(work.Owner)) is { IsQuiet: true };
        var needsNothing = situation.Find(work.Run) is { } own && NeedsNothing(own.Footprint);
        return isHolderQuiet && needsNothing ? Verdict.Yes : Locked(work.Owner);
    }

    /// <summary>A run that has ended lends nothing, so the new run would only suspend.</summary>
    private static Verdict ExpectLock(Request.ExpectLock expect, Situation situation)
    {
        var holder = situation.Find(DisruptionLock.RunOf(expect.Owner));
        return holder is null || KeepsLock(holder, expect.IsRecovery) ? Locked(expect.Owner) : Verdict.Yes;
    }

    private static bool IsKeptByUser(string owner, string asking, Situation situation)
    {
        var own = situation.Find(asking)?.Footprint ?? Footprint.Routine;
        var mayPass = own.IsRecovery || !own.Needs.HasFlag(Parts.Turn);
        return situation.Find(DisruptionLock.RunOf(owner)) is { } holder && KeepsLock(holder, mayPass);
    }

    /// <summary>
    /// Routine runs start beside a user's run, so its lock must keep them waiting.
    /// It may hold the lock on purpose while it waits. A halted one lends it to the runs that also pass a halted operation.
    /// </summary>
    private static bool KeepsLock(ActiveRun holder, bool mayPassHalted) =>
        holder.IsUsers && (holder.Pace != RunPace.Halted || !mayPassHalted);

    private static Verdict Locked(string owner) => new($"Run '{owner}' holds the disruption lock");

    private static Verdict Drain(Request.Drain drain, Situation situation)
    {
        var isMaster = situation.Masters.Contains(drain.Node);
        var limit = isMaster ? 1 : situation.Calendar.MaxUnavailable;
        var drained = situation.Drains
            .Select(reservation => reservation.Node)
            .Where(node => node != drain.Node && situation.Masters.Contains(node) == isMaster)
            .ToList();
        if (drained.Count < limit)
            return Verdict.Yes;

        var rule = isMaster ? "Masters are drained one at a time" : $"maintenance.maxUnavailable is {limit}";
        var names = string.Join(", ", drained.Select(node => $"'{node}'"));
        return new($"The drain of '{drain.Node}' waits for the return of {names}. {rule}");
    }

    /// <summary>The lock of an idle run expires, but its drained master stays out of service. Only routine work waits for that.</summary>
    private static Verdict RestartMaster(Request.RestartMaster restart, Situation situation)
    {
        var own = situation.Find(restart.Run)?.Footprint ?? Footprint.Routine;
        if (own.IsRecovery || own.RecoversMasters)
            return Verdict.Yes;

        // Certificates must not expire because of a suspended reboot that nobody attends.
        var passesReboots = !own.Needs.HasFlag(Parts.Turn);
        var waits =
            from drain in situation.Drains
            where drain.Node != restart.Node && situation.Masters.Contains(drain.Node)
            join run in situation.Except(restart.Run) on drain.Run equals run.Id
            where !passesReboots || !run.BusyNodes.Any(node => node.Name == drain.Node && node.KeepsFiles)
            select Verdict.WaitFor(run, $"has drained '{drain.Node}'. Masters are changed one at a time");
        return waits.FirstOrDefault(Verdict.Yes);
    }

    /// <summary>A halted run may wait for this very repair, so it prevents none.</summary>
    private static Verdict Repair(Request.Repair repair, Situation situation)
    {
        foreach (var run in situation.Except(repair.Run).Where(run => run.Pace != RunPace.Halted))
        {
            if (run.IsAt(repair.Node))
                return Verdict.WaitFor(run, $"is changing '{repair.Node}'");
            if (!repair.Replaces || run.Footprint.Reach is Reach.Harmless or Reach.Watching)
                continue;

            if (situation.KeptBy(run).HasFlag(Parts.WorkerCount))
                return Verdict.WaitFor(run, "is adding or removing nodes");
        }

        return Verdict.Yes;
    }

    /// <summary>An approval that was given during a freeze overrides it.</summary>
    private static Verdict Disrupt(Request.Disrupt disrupt, Situation situation)
    {
        var isOverridden = disrupt.ApprovedAt is { } time && MaintenanceCalendar.IsFrozen(situation.Calendar, time);
        if (CalendarRule.BegunUpgrade.IsFrozen(situation.Calendar, situation.Now) && !isOverridden)
            return new("Today is among maintenance.freezes");

        var others = situation with { Runs = [.. situation.Except(disrupt.Run)] };
        return Start(new("", Footprint.Routine), others);
    }

    /// <summary>Of two runs of one workflow, the older one continues.</summary>
    private static Verdict CleanUp(Request.CleanUp cleanup, Situation situation)
    {
        var own = situation.Find(cleanup.Run);
        var later = situation.Runs
            .SkipWhile(run => run != own)
            .Where(run => run.Workflow == own?.Workflow);
        var other = situation.Runs
            .Except(later)
            .Where(run => !run.IsBackup && !run.IsUsers)
            .FirstOrDefault(run => run.Pace != RunPace.Halted || run.BusyNodes.Count > 0);

        return other is null ? Verdict.Yes : Verdict.WaitFor(other, "is active");
    }
}
