namespace Masterplan.Activities.Workflows.Steps;

/// <summary>The rules for steps inside a 'For each node' that only reads, and so has no safeguards.</summary>
internal static class ReadingTurn
{
    public static readonly StepProperty<bool> Key = new("OnlyReads");

    private static readonly TimeSpan UsualDeadline = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>By name, because these steps are in higher folders.</summary>
    private static readonly string[] Reading =
        ["RunCommand", "RunJob", "GetObjects", "ListNodes", "WaitForCondition", "WaitForApproval", "CheckHealth", "SaveJournal"];

    public static bool Surrounds(ActivityExecutionContext context) =>
        context.ParentActivityExecutionContext is { } owner && (owner.Get(Key) || Surrounds(owner));

    /// <summary>For a step that works on a cluster.</summary>
    public static bool Allows(Type step) => Reading.Contains(step.Name);

    public static string RefusalOf(string step) =>
        $"The step '{step}' may change or lock the cluster, but its loop only reads. Move the step, or clear 'Only read'.";

    /// <summary>A node that is down must not delay the report about the others. A deadline that somebody chose stays.</summary>
    public static TimeSpan DeadlineOf(ActivityExecutionContext context, TimeSpan given, int failures) =>
        failures > 1 && given == UsualDeadline && Surrounds(context) ? Patience : given;
}
