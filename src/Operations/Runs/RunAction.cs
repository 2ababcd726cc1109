using Masterplan.Operations.Access;

namespace Masterplan.Operations.Runs;

internal sealed record RunAction(string Name, string Label, string Summary, Func<RunLine, bool> IsOffered)
{
    /// <summary>Whether it also acts on other runs whose open incidents have the same cause.</summary>
    public bool IncludesAlike { get; init; }

    /// <summary>On the command line, a variant is the flag of another action's command.</summary>
    public (string Command, string Flag)? Variant { get; init; }

    public AccessRole Role { get; init; } = AccessRole.Operator;

    public string Audited { get; init; } = $"{Label} a run";

    public string Verb => Variant?.Command ?? Name;

    public static RunAction Retry { get; } =
        new("retry", "Retry", "Tries the steps of open incidents again, with a fresh deadline.", run => run.Incidents > 0);

    public static RunAction RetryLatest { get; } = new(
        "retry-latest", "Retry with latest version", "Continues with the published version of the workflow. Finished steps stay done.",
        run => run.Incidents > 0)
    {
        Variant = ("retry", "--latest"),
        Role = AccessRole.Admin,
        Audited = "Retry a run with the latest version",
    };

    public static RunAction ForceCancel { get; } = new(
        "force-cancel", "Cancel without clean-up", "Ends the run without the clean-ups of its 'Always' steps.",
        run => !run.IsOver)
    {
        Variant = ("cancel", "--force"),
        Audited = "Cancel a run without its clean-up",
    };

    /// <summary>The run is over, so the runtime has no part in it.</summary>
    public static RunAction Dismiss { get; } = new(
        "dismiss", "Dismiss", "Stops asking for attention for a cluster's failed or cancelled run.",
        run => run is { Status: "failed" or "cancelled", Cluster: not null, SkippedBecause: null });

    public static IReadOnlyList<RunAction> All { get; } =
    [
        RetryLatest,
        Retry,
        new("retry-alike", "Retry all with this cause", "Tries the steps of all open incidents with the same cause again, in every run.",
            run => run.Incidents > 0) { IncludesAlike = true },
        new("skip", "Skip", "Lets the steps of open incidents count as done.", run => run.Incidents > 0),
        new("pause", "Pause", "Starts no further step; what runs now ends first.", run => !run.IsOver && !run.IsPaused),
        new("resume", "Resume", "Continues after a pause.", run => run.IsPaused),
        new("cancel", "Cancel",
            "Ends the run and its child runs after their clean-ups, and releases its locks. A restore first reaches a safe point.",
            run => !run.IsOver),
        ForceCancel,
        Dismiss,
    ];
}
