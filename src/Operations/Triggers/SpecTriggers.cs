using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Triggers;

/// <summary>One item of a spec's list <c>triggers</c>.</summary>
internal sealed record ClusterTrigger(ClusterPlan Plan, TriggerSpec Spec, TriggerState State)
{
    public string Id => $"{Spec.Name}@{Plan.Name}";
}

/// <summary>Checks and starts the workflows of triggers. The classes that do so lie above.</summary>
internal interface ITriggerStarter
{
    /// <summary>Refuses new and changed triggers whose workflows would not start.</summary>
    Task CheckAsync(ClusterSpec spec, ClusterSpec? current, CancellationToken cancellationToken);

    /// <summary>For the spec's plan: the triggers whose runs may wait for an approval.</summary>
    Task<List<string>> WarningsAsync(
        ClusterSpec spec, ClusterSpec? current, CancellationToken cancellationToken);

    /// <summary>
    /// An occurrence starts one run, however often it is passed. A person passes none, and may have accepted the losses of a plan.
    /// </summary>
    Task<OperationStart> StartAsync(
        ClusterTrigger trigger, Occurrence? occurrence, LossConsent? accepted, CancellationToken cancellationToken);

    /// <summary>Stores a skipped run for the occurrence. If the occurrence has a run already, returns that one.</summary>
    Task<string> SkipAsync(ClusterTrigger trigger, Occurrence occurrence, string reason, CancellationToken cancellationToken);
}

/// <summary>
/// Starts the workflows of the specs' triggers. An occurrence is stored before its run starts, and marked
/// afterwards, so neither a crash nor a second host loses or doubles a run.
/// </summary>
internal sealed class SpecTriggers(
    ActiveRuns activeRuns,
    Notifier notifier,
    IDbContextFactory<ClusterDatabase> databases,
    ClusterRegistry registry,
    IWorkflowInstances instances,
    IStartQueues queues,
    ITriggerStarter starter,
    TimeProvider clock)
{
    /// <summary>Of all clusters whose specs can be read.</summary>
    public async Task<List<ClusterTrigger>> ListAsync(CancellationToken cancellationToken)
    {
        var triggers = new List<ClusterTrigger>();
        foreach (var plan in await PlansAsync(cancellationToken))
        {
            var name = ClusterRegistry.TriggersOf(plan.Name);
            triggers.AddRange(Of(plan, await databases.FindDocumentAsync<States>(name, cancellationToken)));
        }

        return triggers;
    }

    public async Task<List<ClusterPlan>> PlansAsync(CancellationToken cancellationToken)
    {
        var plans = new List<ClusterPlan>();
        foreach (var cluster in await registry.ListAsync(cancellationToken))
        {
            try
            {
                plans.Add(await registry.PlanAsync(cluster.Name, cancellationToken));
            }
            catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
            {
                // The cluster's status reports it.
            }
        }

        return plans;
    }

    /// <summary>Also forgets the triggers that the spec no longer has.</summary>
    public async Task<List<ClusterTrigger>> UpdateAsync(
        string cluster, Func<ClusterTrigger, TriggerState> change, CancellationToken cancellationToken)
    {
        var plan = await registry.PlanAsync(cluster, cancellationToken);
        var name = ClusterRegistry.TriggersOf(cluster);
        var triggers = new List<ClusterTrigger>();
        await databases.ChangeDocumentAsync<States>(name, Change, cancellationToken);
        return triggers;

        States? Change(States? stored)
        {
            triggers = [.. Of(plan, stored).Select(trigger => trigger with { State = change(trigger) })];
            if (stored is null && triggers.Count == 0)
                return null;

            return new(triggers.ToDictionary(trigger => trigger.Spec.Name, trigger => trigger.State));
        }
    }

    public Task SetPausedAsync(ClusterTrigger trigger, bool isPaused, CancellationToken cancellationToken)
    {
        DateTimeOffset? since = isPaused ? trigger.State.PausedAt ?? clock.GetUtcNow() : null;
        return ChangeAsync(trigger, state => state with { PausedAt = since }, cancellationToken);
    }

    public async Task<string> RunNowAsync(ClusterTrigger trigger, LossConsent accepted, CancellationToken cancellationToken)
    {
        if (await FindActiveAsync(trigger, cancellationToken) is { DefinitionId: var workflow } active)
            throw new AlreadyRunningException(workflow, trigger.Plan.Name, active.Id, workflow);

        var start = await starter.StartAsync(trigger, occurrence: null, accepted, cancellationToken);
        if (start.Run is not { } run)
            throw new ConfigurationException($"The trigger '{trigger.Id}'", "", start.Obstacle);

        await ChangeAsync(trigger, state => state with { LastRun = run, LastSkipped = null, Problem = null }, cancellationToken);
        return run;
    }

    /// <summary>
    /// After an outage, the evening's and the morning's run of a workflow may both be due.
    /// They start in that order, in two calls.
    /// </summary>
    public async Task FireAsync(IEnumerable<ClusterTrigger> triggers, CancellationToken cancellationToken)
    {
        var due =
            from trigger in triggers
            let occurrence = trigger.State.FindDue()
            where occurrence is not null
            orderby occurrence.At
            select (trigger, occurrence);

        var started = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (trigger, occurrence) in due)
        {
            var workflow = trigger.Spec.Workflow;
            if (ScheduleFiring.FindMissedDeadline(occurrence.At, clock.GetUtcNow(), trigger.Spec.StartingDeadline()) is { } missed)
                await SkipAsync(trigger, occurrence, missed, cancellationToken);
            else if (!started.Contains(workflow) && await TryStartAsync(trigger, occurrence, cancellationToken))
                started.Add(workflow);
        }
    }

    /// <summary>Beside the trigger's last run, a finding stays due, and a time passes.</summary>
    private async Task<bool> TryStartAsync(ClusterTrigger trigger, Occurrence due, CancellationToken token)
    {
        var (now, isFinding) = (clock.GetUtcNow(), due.Finding is not null);
        if (await MustWaitAsync(trigger, token))
            return false;

        if (await FindActiveAsync(trigger, token) is { } active)
        {
            if (!isFinding)
                await PassAsync(trigger, due, ScheduleFiring.DescribeOverlap(active.Id), token);
            return false;
        }

        if (isFinding && trigger.State.RecentStarts(now).Count >= trigger.Spec.PerDay)
        {
            var limit = $"The finding '{due.Finding}' waits, because perDay is {trigger.Spec.PerDay}.";
            await ReportAsync(trigger, limit, token);
            return false;
        }

        try
        {
            if (await starter.StartAsync(trigger, due, accepted: null, token) is not { Run: { } run })
                return false;

            await ChangeAsync(trigger, state => state.Started(due, run, now), token);
            return true;
        }
        catch (MasterplanException refusal) when (!refusal.IsTransient)
        {
            await RefuseAsync(trigger, due, refusal, token);
            return false;
        }
    }

    /// <summary>One skipped run stands for all times that pass beside the same active run.</summary>
    private Task PassAsync(ClusterTrigger trigger, Occurrence due, string reason, CancellationToken token)
    {
        if (trigger.Spec.StartingDeadline() is not null && trigger.State.LastSkipped is null)
            return SkipAsync(trigger, due, reason, token);

        return ChangeAsync(trigger, state => state.Handled(due) with { Problem = DescribeSkip(due, reason) }, token);
    }

    private async Task SkipAsync(ClusterTrigger trigger, Occurrence due, string reason, CancellationToken token)
    {
        try
        {
            var run = await starter.SkipAsync(trigger, due, reason, token);

            // The host may have crashed after it had started this run in time.
            if (ScheduleFiring.Of(await instances.GetAsync(run, token))?.SkippedBecause is null)
            {
                await ChangeAsync(trigger, state => state.Started(due, run, clock.GetUtcNow()), token);
                return;
            }

            await ReportAsync(trigger, DescribeSkip(due, reason), token);
            await ChangeAsync(trigger, state => state.Handled(due) with { LastSkipped = run }, token);
        }
        catch (MasterplanException refusal) when (!refusal.IsTransient)
        {
            await RefuseAsync(trigger, due, refusal, token);
        }
    }

    private static string DescribeSkip(Occurrence due, string reason) =>
        $"The run of {due.At.UtcDateTime:yyyy-MM-dd HH:mm} UTC was skipped. {reason}";

    private async Task RefuseAsync(ClusterTrigger trigger, Occurrence due, MasterplanException refusal, CancellationToken token)
    {
        await ReportAsync(trigger, refusal.Message, token);
        await ChangeAsync(trigger, state => state.Handled(due), token);
    }

    /// <summary>The steps of a user's workflow wait in a freeze by themselves.</summary>
    private async Task<bool> MustWaitAsync(ClusterTrigger trigger, CancellationToken cancellationToken)
    {
        var plan = trigger.Plan;
        var isFrozen = CalendarRule.Schedule.IsFrozen(plan.Spec.Maintenance, clock.GetUtcNow());
        if (isFrozen && Operation.Find(trigger.Spec.Workflow) is { Disrupts: true })
            return true;

        var runs = await activeRuns.ListAsync(plan.Name, cancellationToken);
        return runs.Any(run => IsTeardown(run) || IsFirstBootstrap(run));

        static bool IsTeardown(WorkflowInstance run) =>
            ClusterWorkflows.FootprintOf(run.DefinitionId).Reach == Reach.Final;

        bool IsFirstBootstrap(WorkflowInstance run) =>
            run.Does(Duties.ConfigureCluster) && run.CreatedAt <= plan.CreatedAt;
    }

    private async Task<WorkflowInstance?> FindActiveAsync(ClusterTrigger trigger, CancellationToken token)
    {
        var last = await instances.FindAsync(trigger.State.LastRun ?? "", token);
        if (last is not { FinishedAt: null })
            return null;

        // A finding stays due instead, because the active run may resolve it.
        var mayQueue = trigger.Spec.Finding.Length == 0 && last.SubStatus != WorkflowSubStatus.Interrupted;
        return mayQueue && await queues.HasQueueAsync(last.DefinitionVersionId, last.CorrelationId) ? null : last;
    }

    private async Task ReportAsync(ClusterTrigger trigger, string problem, CancellationToken token)
    {
        if (trigger.State.Problem == problem)
            return;

        var subject = $"The trigger '{trigger.Id}' has started no run";
        var notice = new Notice(subject, problem) { Cluster = trigger.Plan.Name };
        await notifier.AnnounceAsync(notice, token);
        await ChangeAsync(trigger, state => state with { Problem = problem }, token);
    }

    private async Task ChangeAsync(
        ClusterTrigger trigger, Func<TriggerState, TriggerState> change, CancellationToken cancellationToken)
    {
        await UpdateAsync(trigger.Plan.Name, Change, cancellationToken);

        TriggerState Change(ClusterTrigger one) => one.Id == trigger.Id ? change(one.State) : one.State;
    }

    private IEnumerable<ClusterTrigger> Of(ClusterPlan plan, States? stored)
    {
        var (now, zone) = (clock.GetUtcNow(), plan.Spec.Maintenance.TimeZone);
        return
            from trigger in plan.Spec.Triggers
            let state = stored?.ByName.GetValueOrDefault(trigger.Name) ?? new()
            select new ClusterTrigger(plan, trigger, state.At(now, trigger, zone));
    }

    private sealed record States(Dictionary<string, TriggerState> ByName);
}
