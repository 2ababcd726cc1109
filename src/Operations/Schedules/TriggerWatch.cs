using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Triggers;

namespace Masterplan.Operations.Schedules;

/// <summary>Looks at the clock and at the findings for the triggers in the clusters' specs.</summary>
internal sealed class TriggerWatch(
    SpecTriggers triggers, ClusterWatch watch, HostSetup host, TimeProvider clock, ILogger<TriggerWatch> log)
    : BackgroundService
{
    private static readonly TimeSpan SchedulePeriod = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan FindingPeriod = TimeSpan.FromMinutes(1);

    /// <summary>A look at a silent cluster takes long, and must not delay schedules.</summary>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        RepeatAsync(SchedulePeriod, FireSchedulesAsync, stoppingToken),
        RepeatAsync(FindingPeriod, FireFindingsAsync, stoppingToken));

    private async Task RepeatAsync(
        TimeSpan period, Func<ClusterPlan, CancellationToken, Task> fire, CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(period, clock);
        while (host.FiresSchedules && await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                var plans = await triggers.PlansAsync(stoppingToken);
                await Task.WhenAll(plans.Select(plan => fire(plan, stoppingToken)));
            }
            catch (Exception exception) when (!stoppingToken.IsCancellationRequested)
            {
                // Others report a database that does not answer.
                if (ClusterFaults.IsOfOneCluster(exception, stoppingToken))
                    log.LogWarning("A cluster's triggers are checked again: {Message}", exception.Message);
            }
        }
    }

    private async Task FireSchedulesAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        var all = await triggers.UpdateAsync(plan.Name, trigger => trigger.State, cancellationToken);
        await triggers.FireAsync(all.Where(trigger => trigger.Spec.Cron.Length > 0), cancellationToken);
    }

    private async Task FireFindingsAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        if (plan.Spec.Triggers.All(trigger => trigger.Finding.Length == 0))
            return;

        var status = await watch.FindAsync(plan.Name, cancellationToken, isFresh: true);
        if (status is not { Problem: null })
            return;

        var all = await triggers.UpdateAsync(plan.Name, trigger => See(trigger, status), cancellationToken);
        await triggers.FireAsync(all.Where(trigger => trigger.Spec.Finding.Length > 0), cancellationToken);
    }

    /// <summary>A part that could not be read starts nothing.</summary>
    private TriggerState See(ClusterTrigger trigger, ClusterStatus status)
    {
        if (trigger.Spec.Finding.Length == 0)
            return trigger.State;

        var seen =
            from condition in status.Conditions
            where condition.IsFalse && ConditionAlerts.Counts(condition, status)
            where trigger.Spec.Matches(condition.Key)
            select new Occurrence(clock.GetUtcNow(), condition.Key, condition.Node);

        var tolerance = TimeSpan.FromSeconds(trigger.Plan.Spec.Health.ToleranceSeconds);
        return trigger.State.Seeing([.. seen], key => ConditionAlerts.IsOver(status, key), tolerance);
    }
}
