namespace Masterplan.Runtime.Authoring;

/// <summary>A time limit is a bookmark of the execution that it limits.</summary>
internal static class TimeLimits
{
    public const string BookmarkName = "Masterplan.TimeLimit";

    private static readonly TimeSpan Longest = TimeSpan.FromDays(365);
    private static readonly TimeSpan SafePointCheck = TimeSpan.FromSeconds(5);

    public static string? FaultOf(TimeSpan limit) => limit > TimeSpan.Zero && limit <= Longest
        ? null
        : $"The time limit {limit} must be above zero, and at most {Longest.Days} days.";

    /// <summary>Replaces an earlier limit of the execution.</summary>
    public static void Set(ActivityExecutionContext context, TimeSpan limit, ExecuteActivityDelegate strike)
    {
        if (FaultOf(limit) is { } fault)
            throw new FaultException("TimeLimit", "Input", "Definition", fault);

        Clear(context);
        context.CreateBookmark(new CreateBookmarkArgs
        {
            BookmarkName = BookmarkName,
            Stimulus = new DelayPayload(context.WorkflowExecutionContext.Now + limit),
            Callback = strike,
            IncludeActivityInstanceId = true,
        });
    }

    public static void Clear(ActivityExecutionContext context) =>
        context.WorkflowExecutionContext.RemoveBookmarks(bookmark => bookmark.ActivityInstanceId == context.Id);

    /// <summary>A limit waits for a safe point, as a cancel does.</summary>
    public static bool Postpone(ActivityExecutionContext context, ExecuteActivityDelegate strike)
    {
        if (context.WorkflowExecutionContext.IsAtSafePoint)
            return false;

        Set(context, SafePointCheck, strike);
        return true;
    }
}

/// <summary>The incident with which a run ends at its time limit.</summary>
public sealed class RunTimedOutException(TimeSpan limit) : RuntimeException($"The run has reached its time limit of {limit}.");
