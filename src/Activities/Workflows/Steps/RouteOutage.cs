namespace Masterplan.Activities.Workflows.Steps;

/// <summary>A step outlasts the reboot of a bastion. It does not wait for its own deadline, which is meant for the cluster.</summary>
internal static class RouteOutage
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static bool Is(Cause? cause) => cause is Cause.BastionUnreachable or Cause.BastionRefuses or Cause.RouteFails;

    /// <summary>Follows each attempt that is not done.</summary>
    public static bool HasLasted(ActivityExecutionContext context, Cause? cause)
    {
        var outage = new StepTimer(context, "RouteFailsSince");
        var hasLasted = cause is Cause.BastionRefuses || (Is(cause) && outage.Measure() >= Patience);
        if (hasLasted || !Is(cause))
            outage.Reset();

        return hasLasted;
    }
}
