using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>Keeps the unattended runs of users' workflows from beginning a disruption in a freeze.</summary>
internal static class Freeze
{
    private static readonly StepProperty<bool> WaitsProperty = new("WaitsInFreeze");
    private static readonly StepProperty<string> PurposeProperty = new("ReleasedLock");

    /// <summary>A change of the spec may end the freeze at any time.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(10);

    public static bool Holds(ActivityExecutionContext context) => context.Get(WaitsProperty);

    /// <summary>The step's deadline begins again with each wait, so a wait must be shorter.</summary>
    public static Progress Wait(NotYetException reason, TimeSpan deadline)
    {
        var ticks = Math.Min(Pause.Ticks, deadline.Ticks / 2);
        return Progress.NotYet(reason.Message, TimeSpan.FromTicks(ticks));
    }

    /// <summary>
    /// Throws <see cref="NotYetException"/> while the step must wait. A run finishes its work at a node that
    /// it has taken out of service. Without a name, any such node counts.
    /// </summary>
    public static Task PassAsync(ClusterScope scope, string? node = null) =>
        scope.IsInStep ? scope.WaitAsync(() => WaitAsync(scope, node)) : Task.CompletedTask;

    private static async Task WaitAsync(ClusterScope scope, string? node)
    {
        if (await AppliesAsync(scope))
        {
            var begun = await BegunNodesAsync(scope);
            if (!begun.Exists(name => node is null || name == node))
            {
                await YieldLockAsync(scope, isAtNode: begun.Count > 0);
                throw Hold(scope.Context, "This unattended run waits for the end of the freeze");
            }
        }

        if (Holds(scope.Context))
            await ContinueAsync(scope);
    }

    private static async Task<bool> AppliesAsync(ClusterScope scope)
    {
        if (!CalendarRule.Schedule.IsFrozen(scope.Plan.Spec.Maintenance, scope.Clock.GetUtcNow()))
            return false;

        var instance = scope.Context.WorkflowExecutionContext.Id;
        return scope.FindService<IUsersRuns>() is { } runs
            && await runs.ObeysFreezesAsync(instance, scope.CancellationToken);
    }

    private static async Task<List<string>> BegunNodesAsync(ClusterScope scope)
    {
        var drains = DrainReservation.Of(scope.Service<ReservationBook>(), scope.Cluster);
        var drained = drains.Where(reservation => reservation.Run == scope.Run).Select(reservation => reservation.Node);
        var rows = await scope.NodesAsync();
        var rebooting = rows.Where(row => row.RebootRun == scope.Run).Select(row => row.Name);
        return [.. drained, .. rebooting];
    }

    private static NotYetException Hold(ActivityExecutionContext context, string reason)
    {
        context.Set(WaitsProperty, true);
        DurableActivity.RenewDeadline(context);
        return new(reason);
    }

    /// <summary>The lock of a user's run would keep repairs and people's commands waiting.</summary>
    private static async Task YieldLockAsync(ClusterScope scope, bool isAtNode)
    {
        var holding = await scope.DisruptionLock.FindAsync(scope.Cluster, scope.CancellationToken);
        if (holding?.Owner != scope.Run)
            return;

        // The next attempt releases it, when the checkpoint has the purpose.
        if (scope.Context.Get(PurposeProperty) is null)
            scope.Context.Set(PurposeProperty, holding.Purpose);
        else if (!isAtNode)
            await scope.DisruptionLock.ReleaseAsync(scope.Cluster, scope.Run, scope.CancellationToken);
    }

    private static async Task ContinueAsync(ClusterScope scope)
    {
        var (context, token) = (scope.Context, scope.CancellationToken);
        if (context.Get(PurposeProperty) is { } purpose)
        {
            var holding = await scope.DisruptionLock.TakeAsync(scope.Cluster, scope.Run, purpose, token);
            if (holding.Owner != scope.Run)
                throw Hold(context, $"Run '{holding.Owner}' holds the disruption lock");
        }

        context.Set(WaitsProperty, false);
        DurableActivity.RenewDeadline(context);
    }
}
