using System.ComponentModel.DataAnnotations;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Runtime.Activities.Scheduling;

public abstract class ScheduledTrigger : Activity, ITrigger, IReadsDefinition
{
    private static readonly TimeSpan ShortestDeadline = TimeSpan.FromSeconds(1);

    [Input(DisplayName = "Starting deadline", Order = 1,
        Description = "How late this trigger may start a run, as in 30m or 2h. A later run is skipped. Empty: no limit.")]
    public Input<TimeSpan?> StartingDeadline { get; set; } = new(new Expression("Literal", null));

    void IReadsDefinition.Read(JsonObject json, string path, ActivityBuilder builder)
    {
        foreach (var (input, check) in LiteralChecks())
            try
            {
                check();
            }
            catch (FormatException e)
            {
                builder.Scope.Fault($"{path}.{input}.expression.value", e.Message);
            }
    }

    IEnumerable<object> ITrigger.GetTriggerPayloads(ActivityExecutionContext context) => [Schedule(context)];

    private protected abstract ISchedule Schedule(ActivityExecutionContext context);

    /// <summary>Checks for literal inputs, each with the input's JSON name. A check throws a <see cref="FormatException"/>.</summary>
    private protected virtual IEnumerable<(string Input, Action Check)> LiteralChecks() => [];

    private protected abstract IDueStimulus? Wait(ActivityExecutionContext context);

    private protected TimeSpan? DeadlineOf(ActivityExecutionContext context)
    {
        var deadline = context.Get(StartingDeadline);
        if (deadline < ShortestDeadline)
        {
            throw new FormatException(
                $"The starting deadline is {deadline}, so no run could start. Write a time such as 30m, or leave it empty for no limit.");
        }

        return deadline;
    }

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        if (context.IsTriggerOfWorkflow)
            Journal(context);
        else if (Wait(context) is { } stimulus)
        {
            context.CreateBookmark(new CreateBookmarkArgs { Stimulus = stimulus, IncludeActivityInstanceId = true });
            return;
        }

        await context.CompleteActivityAsync();
    }

    private protected static T? Literal<T>(Input? input)
        where T : class => input?.Expression is { Type: "Literal", Value: T value } ? value : null;

    private static void Journal(ActivityExecutionContext context)
    {
        if (context.GetWorkflowInput<ScheduleFiring>(ScheduleFiring.InputKey) is not { } firing)
            return;
        context.JournalData["dueAt"] = firing.DueAt;
        if (firing.IsLate)
            context.AddExecutionLogEntry(
                "Late", $"This run was due at {firing.DueAt:u}, when no host could work. It was started once at {firing.StartedAt:u}.");
    }
}

[Activity(
    "Elsa", "Scheduling", "Start the workflow on a schedule, by a cron expression, or wait for its next time.",
    Kind = ActivityKind.Trigger)]
public sealed class Cron : ScheduledTrigger
{
    [Required]
    [Input(Description = "Minute, hour, day of month, month and day of week. An optional first field is for seconds.")]
    public Input<string> CronExpression { get; set; } = default!;

    [Input(Description = "The time zone of the expression, such as Europe/Zurich. Default: UTC.")]
    public Input<string?> TimeZone { get; set; } = new(new Expression("Literal", null));

    private protected override ISchedule Schedule(ActivityExecutionContext context) =>
        new CronStimulus(context.Get(CronExpression) ?? "", context.Get(TimeZone)) { StartingDeadline = DeadlineOf(context) };

    private protected override IEnumerable<(string Input, Action Check)> LiteralChecks()
    {
        if (Literal<string>(CronExpression) is { Length: > 0 } expression)
            yield return ("cronExpression", () => CronStimulus.Parse(expression));
        if (Literal<string>(TimeZone) is { } zone)
            yield return ("timeZone", () => CronStimulus.Zone(zone));
    }

    private protected override IDueStimulus Wait(ActivityExecutionContext context)
    {
        var cron = new CronStimulus(CronExpression.Get(context), context.Get(TimeZone));
        var next = cron.First(context.WorkflowExecutionContext.Now)
            ?? throw new FaultException("NoTime", "Schedule", "Cron", $"'{cron.CronExpression}' has no further due time.");
        return new CronBookmark(next, cron.CronExpression, cron.TimeZone);
    }
}

internal sealed record CronBookmark(DateTimeOffset ExecuteAt, string CronExpression, string? TimeZone) : IDueStimulus
{
    DateTimeOffset IDueStimulus.DueAt => ExecuteAt;
}

[Activity("Elsa", "Scheduling", "Schedule the workflow at a fixed interval, or wait for one.", Kind = ActivityKind.Trigger)]
public sealed class Timer : ScheduledTrigger
{
    [Input(Description = "The time between two runs.", DefaultValue = "00:01:00")]
    public Input<TimeSpan> Interval { get; set; } = new(TimeSpan.FromMinutes(1));

    private protected override ISchedule Schedule(ActivityExecutionContext context)
    {
        var interval = context.Get(Interval);
        if (interval < TimerStimulus.Shortest)
            throw new FormatException(
                $"The interval is {interval}, but a timer that starts workflows needs at least {TimerStimulus.Shortest}.");
        return new TimerStimulus(interval) { StartingDeadline = DeadlineOf(context) };
    }

    private protected override IDueStimulus Wait(ActivityExecutionContext context) =>
        new DelayPayload(context.WorkflowExecutionContext.Now + context.Get(Interval));
}

[Activity(
    "Elsa", "Scheduling", "Start the workflow once at a time, or wait for it.", DisplayName = "Start at", Kind = ActivityKind.Trigger)]
public sealed class StartAt : ScheduledTrigger
{
    [Required]
    [Input(Description = "The time, in UTC unless it has an offset.")]
    public Input<DateTimeOffset> DateTime { get; set; } = default!;

    private protected override ISchedule Schedule(ActivityExecutionContext context) =>
        new StartAtStimulus(context.Get(DateTime)) { StartingDeadline = DeadlineOf(context) };

    private protected override IDueStimulus? Wait(ActivityExecutionContext context)
    {
        var time = context.Get(DateTime);
        return time > context.WorkflowExecutionContext.Now ? new StartAtBookmark(time) : null;
    }
}

internal sealed record StartAtBookmark(DateTimeOffset ExecuteAt) : IDueStimulus
{
    DateTimeOffset IDueStimulus.DueAt => ExecuteAt;
}
