namespace Masterplan.Activities.Steps;

/// <summary>
/// The short time in which a step has stopped a program and not yet started its successor. A cancel or a pause
/// waits for its end, but not for long: the node may have failed, and a recovery may be the one that cancels.
/// </summary>
internal static class ServiceGap
{
    private const string Opened = "GapOpenedAt";
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(3);

    /// <summary>Null once the program may be stopped. Until then, the step must return the wait.</summary>
    public static Progress? Open(ActivityExecutionContext context, string reason)
    {
        if (OpenedAt(context) is not null || SafePoint.IsLeft(context))
            return null;

        context.SetProperty(Opened, $"{DurableActivity.Spent(context):c}");
        return SafePoint.Leave(context, $"{reason}.", reason);
    }

    public static void Close(ActivityExecutionContext context)
    {
        if (OpenedAt(context) is null)
            return;

        context.SetProperty(Opened, "");
        SafePoint.Reach(context);
    }

    public static void StopHoldingIfOverdue(ActivityExecutionContext context)
    {
        if (DurableActivity.Spent(context) - OpenedAt(context) > Longest)
            SafePoint.Reach(context);
    }

    private static TimeSpan? OpenedAt(ActivityExecutionContext context)
    {
        if (context.GetProperty<string>(Opened) is not { Length: > 0 } text)
            return null;

        return TimeSpan.Parse(text, CultureInfo.InvariantCulture);
    }
}
