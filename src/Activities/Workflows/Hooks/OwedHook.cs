using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Workflows.Hooks;

/// <summary>
/// The hooks of one turn. It is stored before the first hook starts, and deleted after the last has ended.
/// It has its own copy of the hooks, so it outlasts the spec, the node and the cluster.
/// </summary>
internal sealed record OwedHook(string Turn, string Cluster, string Node, string Reason)
{
    public const string Done = "done";
    public const string Aborted = "aborted";

    /// <summary>The run whose changes list the hooks.</summary>
    public string Run { get; init; } = "";

    /// <summary>The workflow instance that has the turn.</summary>
    public string Holder { get; init; } = "";

    /// <summary>Whether the holder waits for the hooks. Otherwise, a run of their own does.</summary>
    public bool IsAwaited { get; init; }

    /// <summary>The node's machine when the phase began, or the last one that it had.</summary>
    public LedgerEntry? Machine { get; init; }

    /// <summary>Empty until the turn has ended.</summary>
    public string Outcome { get; init; } = "";

    /// <summary>The hooks whose first workflow has yet to run.</summary>
    public IReadOnlyList<HookSpec> Ahead { get; init; } = [];

    /// <summary>The hooks whose second workflow is owed. The hook that began last comes first.</summary>
    public IReadOnlyList<HookSpec> Owed { get; init; } = [];

    public HookCall? Call { get; init; }

    public int Calls { get; init; }

    /// <summary>The failures that no step has reported yet.</summary>
    public IReadOnlyList<HookCall> Failed { get; init; } = [];

    /// <summary>A failure was reported, and nobody has retried the hook since.</summary>
    public bool IsStuck { get; init; }

    internal bool IsOver => Outcome.Length > 0;

    public Change ChangeOf(HookSpec hook, string phase) =>
        Change.Of(Verbs.Run, Subjects.Hook, hook.Name, Node, Reason, phase);

    /// <summary>Chooses the next call, unless one is under way or the phase has none left.</summary>
    public OwedHook Next(string phase, DateTimeOffset now)
    {
        if (Call is not null)
            return this;
        if (phase == HookPhase.After)
            return Owed is [var last, ..] ? Calling(last) with { Owed = [.. Owed.Skip(1)] } : this;
        if (Ahead is not [var hook, ..] || (IsAwaited && Failed.Count > 0))
            return this;

        var owed = Owed.Prepend(hook)
            .Where(one => one.Has(HookPhase.After))
            .DistinctBy(one => one.Name);
        return Calling(hook) with { Ahead = [.. Ahead.Skip(1)], Owed = [.. owed] };

        OwedHook Calling(HookSpec called) => this with
        {
            Calls = Calls + 1,
            IsStuck = false,
            Call = new(called, phase, $"hook {Turn} {Calls}")
            {
                Left = TimeSpan.FromMinutes(called.DeadlineMinutes),
                CountedAt = now,
            },
        };
    }

    /// <summary>The problem is empty after a success.</summary>
    public OwedHook EndCall(string problem) => this with
    {
        Call = null,
        Failed = problem.Length == 0 ? Failed : [.. Failed, Call! with { Problem = problem }],
    };

    /// <summary>Prepares the retry of the phase's failed hooks.</summary>
    public OwedHook Reported(string phase)
    {
        var again = Failed.Where(call => call.Phase == phase).Select(call => call.Hook);
        var stuck = this with { Failed = [], IsStuck = true };
        return phase == HookPhase.Before
            ? stuck with { Ahead = [.. again, .. Ahead] }
            : stuck with { Owed = [.. again] };
    }

    public OwedHook Ended(string outcome)
    {
        if (IsOver)
            return this;
        return this with { Outcome = outcome, Call = outcome == Aborted ? Call?.Hurried() : Call };
    }
}

/// <summary>One run of a hook's workflow. Its key makes a repeated start find the same run.</summary>
internal sealed record HookCall(HookSpec Hook, string Phase, string Key)
{
    /// <summary>A request that is cancelled at once could still arrive after the second hook.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    /// <summary>A longer time between two checks means that no host was running.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromMinutes(2);

    /// <summary>In real time, because a rehearsal does not speed up a user's requests and delays.</summary>
    public TimeSpan Left { get; init; }

    public DateTimeOffset CountedAt { get; init; }

    /// <summary>Stored before the run is cancelled, because a cancelled run has no open incident.</summary>
    public string? Problem { get; init; }

    public HookCall Hurried() => Left > Grace ? this with { Left = Grace } : this;

    public HookCall At(DateTimeOffset now)
    {
        var gap = now - CountedAt;
        var counts = gap > TimeSpan.Zero && gap < LongestGap;
        return this with { Left = counts ? Left - gap : Left, CountedAt = now };
    }
}
