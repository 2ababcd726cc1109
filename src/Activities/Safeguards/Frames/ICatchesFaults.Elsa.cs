namespace Masterplan.Activities.Safeguards.Frames;

/// <summary>Only our runtime uses it. On Elsa, the fault of a child is always an incident.</summary>
internal interface ICatchesFaults
{
    bool Catches(ActivityExecutionContext context, ActivityExecutionContext child);
}

internal static class CaughtFaults
{
    public static string? GetFailure(this ActivityExecutionContext _) => null;
}
