namespace Masterplan.Activities.Workflows.Steps;

/// <summary>A host's clock whose calendar is ahead of the cloud's and the cluster's.</summary>
internal interface IShiftedClock
{
    TimeSpan Shift { get; }
}

internal static class ShiftedClocks
{
    /// <summary>For dates that are compared with those of the cloud or the cluster, or stored there.</summary>
    public static DateTimeOffset GetUnshiftedNow(this TimeProvider clock) =>
        clock.GetUtcNow() - (clock is IShiftedClock shifted ? shifted.Shift : TimeSpan.Zero);
}
