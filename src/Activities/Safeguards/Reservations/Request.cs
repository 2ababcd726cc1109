namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>A question to the arbiter.</summary>
internal abstract record Request
{
    /// <summary>May a run of this workflow start?</summary>
    public sealed record Start(string Workflow, Footprint Footprint) : Request
    {
        /// <summary>The nodes that it would change, whichever run is at them.</summary>
        public IReadOnlyCollection<string> Nodes { get; init; } = [];
    }

    /// <summary>May this suspended or paused run continue?</summary>
    public sealed record Continue(string Run) : Request;

    /// <summary>May this run take the disruption lock from its owner?</summary>
    public sealed record BorrowLock(string Run, string Owner) : Request;

    /// <summary>May this run work, although another one keeps the disruption lock?</summary>
    public sealed record WorkWithoutLock(string Run, string Owner) : Request;

    /// <summary>Would a run that a schedule starts now get past the owner of the disruption lock?</summary>
    public sealed record ExpectLock(string Owner, bool IsRecovery) : Request;

    /// <summary>May this run drain a node that is in service?</summary>
    public sealed record Drain(string Run, string Node) : Request;

    /// <summary>May this run restart the working control plane of a master?</summary>
    public sealed record RestartMaster(string Run, string Node) : Request;

    /// <summary>May a repair restart this node, or even replace its machine?</summary>
    public sealed record Repair(string Run, string Node, bool Replaces) : Request;

    /// <summary>May this run remove what other runs have left?</summary>
    public sealed record CleanUp(string Run) : Request;

    /// <summary>May this run begin unattended, routine work that excludes others?</summary>
    public sealed record Disrupt(string Run) : Request
    {
        /// <summary>When a person approved it. Null if nobody was asked.</summary>
        public DateTimeOffset? ApprovedAt { get; init; }
    }
}

/// <summary>The arbiter's answer. The reason of a refusal is a sentence without its full stop.</summary>
internal sealed record Verdict(string? Refusal)
{
    public static Verdict Yes { get; } = new(Refusal: null);

    public bool IsYes => Refusal is null;

    /// <summary>The run that the request waits for. Null if it waits for the calendar.</summary>
    public ActiveRun? Obstacle { get; init; }

    /// <summary>The runs that must be cancelled before the work begins.</summary>
    public IReadOnlyList<ActiveRun> Cancels { get; init; } = [];

    public static Verdict WaitFor(ActiveRun run, string clause) =>
        new($"Run '{run.Id}' of '{run.Workflow}' {clause}") { Obstacle = run };
}
