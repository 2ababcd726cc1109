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
        new("retry", "Retry", "Retry the failed steps, with a new deadline.", run => run.Incidents > 0);

    public static RunAction RetryLatest { get; } = new(
        "retry-latest", "Retry with latest version", "Continue with the published version of the workflow. Finished steps stay done.",
        run => run.Incidents > 0)
    {
        Variant = ("retry", "--latest"),
        Role = AccessRole.Admin,
        Audited = "Retry a run with the latest version",
    };

    public static RunAction ForceCancel { get; } = new(
        "force-cancel", "Cancel without clean-up", "End the run without the clean-ups of its 'Always' steps.",
        run => !run.IsOver)
    {
        Variant = ("cancel", "--force"),
        Audited = "Cancel a run without its clean-up",
    };

    /// <summary>The run is over, so the runtime has no part in it.</summary>
    public static RunAction Dismiss { get; } = new(
        "dismiss", "Dismiss", "Dismiss the reminder of a cluster's failed or cancelled run.",
        run => run is { Status: "failed" or "cancelled", Cluster: not null, SkippedBecause: null });

    public static IReadOnlyList<RunAction> All { get; } =
    [
        RetryLatest,
        Retry,
        new("retry-alike", "Retry all with this cause", "Retry the steps that failed with the same cause, in every run.",
            run => run.Incidents > 0) { IncludesAlike = true },
        new("skip", "Skip", "Skip the failed steps, and continue the run.", run => run.Incidents > 0),
        new("pause", "Pause", "Pause the run after its current steps.", run => !run.IsOver && !run.IsPaused),
        new("resume", "Resume", "Continue a paused run.", run => run.IsPaused),
        new("cancel", "Cancel",
            "End the run and its child runs after their clean-ups, and release its locks. A restore first reaches a safe point.",
            run => !run.IsOver),
        ForceCancel,
        Dismiss,
    ];
}
