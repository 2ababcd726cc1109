using System.Diagnostics.Metrics;
using System.Text.Json.Serialization;
using Masterplan.Exoscale;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Steps;

// Repeats an attempt after a transient fault or a wait. Waits are bookmarks, so they survive restarts. Other faults become incidents.
public abstract partial class DurableActivity : Activity
{
    internal const string SkippedKey = "Skipped";
    private const string StateProperty = "Attempts";
    private const string AdvancedProperty = "Advanced";

    /// <summary>Ports are cheap to read, so they are read once when the same wait has occurred this often.</summary>
    private const int WaitsUntilPorts = 4;

    private static readonly TimeSpan DiagnosisPeriod = TimeSpan.FromMinutes(1);
    private static readonly Meter Meter = new("Masterplan.Activities");
    private static readonly Counter<long> Retries = Meter.CreateCounter<long>("masterplan.step.retries", null,
        "How often a step runs again, by step and by whether it failed or has to wait.");

    [Input(Category = "Retry", DisplayName = "Deadline", Description = "How long the step may take in all, "
        + "with retries and waits. Time in which the run was paused or no host worked on it does not count.", DefaultValue = "00:30:00")]
    public Input<TimeSpan> Deadline { get; set; } = new(TimeSpan.FromMinutes(30));

    [Input(Category = "Retry", DisplayName = "First delay", Description = "The time before the first retry or check.",
        DefaultValue = "00:00:01")]
    public Input<TimeSpan> FirstDelay { get; set; } = new(TimeSpan.FromSeconds(1));

    [Input(Category = "Retry", DisplayName = "Factor", Description = "How much longer each wait is than the one before.",
        DefaultValue = 1.5)]
    public Input<double> Factor { get; set; } = new(1.5);

    [Input(Category = "Retry", DisplayName = "Longest delay", Description = "No time between two retries or checks is longer.",
        DefaultValue = "00:00:15")]
    public Input<TimeSpan> Ceiling { get; set; } = new(TimeSpan.FromSeconds(15));

    [Input(Category = "Retry", DisplayName = "Jitter",
        Description = "The share, 0 to 1, by which a wait is lengthened or shortened at random.", DefaultValue = 0.1)]
    public Input<double> Jitter { get; set; } = new(0.1);

    [Input(Category = "Retry", DisplayName = "Attempt timeout", Description = "How long one attempt may take.", DefaultValue = "00:05:00")]
    public Input<TimeSpan> AttemptTimeout { get; set; } = new(TimeSpan.FromMinutes(5));

    [Input(Category = "Retry", DisplayName = "May fail",
        Description = "If the step is not done by its deadline, the workflow continues without it.", DefaultValue = false)]
    public Input<bool> MayFail { get; set; } = new(false);

    /// <summary>Must be safe to repeat after any interruption.</summary>
    protected abstract Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken);

    protected virtual Task<Progress> ExpireAsync(ActivityExecutionContext context, string last, TimeSpan deadline, Exception? cause,
        CancellationToken cancellationToken)
    {
        var why = $"Not done after {Tempo.Of(context).Limit(deadline)}: {last}";
        if (!context.Get(MayFail))
            throw new NotInTimeException(why, cause);
        context.AddExecutionLogEntry("Warning", why);
        if (this is IGivesVerdict step)
            return Task.FromResult(Progress.No(new(step.Verdict.Bad[^1], why) { IsAccepted = true }));
        return Task.FromResult(Progress.Done);
    }

    /// <summary>For a step whose own inputs say how long it waits.</summary>
    private protected virtual bool HasDeadline => true;

    /// <summary>Follows the last attempt.</summary>
    private protected virtual ValueTask EndAsync(ActivityExecutionContext context) =>
        context.CompleteActivityWithOutcomesAsync(this is IGivesVerdict step ? step.Verdict.Success : ["Done"]);

    private protected ValueTask EndWithAsync(ActivityExecutionContext context, Progress last) =>
        last.BadOutcome is { } bad ? bad.EndAsync(context) : EndAsync(context);

    /// <summary>Whether a required input has a value from elsewhere.</summary>
    internal virtual bool HasDefault(ActivityExecutionContext context, string input) => false;

    protected sealed override ValueTask ExecuteAsync(ActivityExecutionContext context) => ContinueAsync(context);

    /// <summary>Only an Elsa server needs it.</summary>
    static partial void KeepInputs(ActivityExecutionContext context);

    /// <summary>Precedes each attempt, and throws if the run may not make it.</summary>
    private protected virtual void CheckRights(ActivityExecutionContext context)
    {
    }

    /// <summary>The node or cluster on which the step works, for its incident.</summary>
    private protected virtual string? SubjectOf(ActivityExecutionContext context) => null;

    private async ValueTask ContinueAsync(ActivityExecutionContext context)
    {
        try
        {
            await AdvanceAsync(context);
        }
#if ELSA
        catch (Exception fault) when (TakesPortFailed(context))
        {
            await FailAsync(context, fault);
        }
#endif
        catch (Exception fault) when (fault is MasterplanException or ExoscaleException)
        {
            Causes.Attach(fault, SubjectOf(context));
            throw;
        }
    }

    private async ValueTask AdvanceAsync(ActivityExecutionContext context)
    {
        KeepInputs(context);
        if (EmptyInputs.FaultOf(context) is { } empty)
            throw new ConfigurationException("The step", "", empty);
        CheckRights(context);

        var clock = context.GetRequiredService<TimeProvider>();
        var state = Read(context) ?? new AttemptState(TimeSpan.Zero, 0, 0, "");
        var began = clock.GetTimestamp();
        var (progress, failure) = await TryAsync(context, clock);
        state = state with { Spent = state.Spent + Tempo.Of(context).CostOf(clock.GetElapsedTime(began)) };
        if (context.GetProperty<bool>(AdvancedProperty))
        {
            state = state with { ItemBeganAt = state.Spent };
            context.SetProperty(AdvancedProperty, false);
        }

        if (progress?.IsDone != true || state.Attempt > 1)
            context.JournalData["Attempt"] = state.Attempt;
        if (progress?.IsDone != true)
            progress = await WaitAsync(context, state, progress, failure);
        ServiceGap.StopHoldingIfOverdue(context);
        if (progress?.IsDone != true)
            return;
        // After a wait or a failure, an earlier attempt may have done the work.
        if (progress.IsSkipped && Read(context) is null)
            context.JournalData[SkippedKey] = true;
        ServiceGap.Close(context);
        await EndWithAsync(context, progress);
    }

    private async Task<(Progress? Progress, Exception? Failure)> TryAsync(ActivityExecutionContext context, TimeProvider clock)
    {
        var timeout = context.Get(AttemptTimeout);
        using var limit = new CancellationTokenSource(Tempo.Of(context).ToReal(timeout) + TimeSpan.FromSeconds(10), clock);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, context.CancellationToken);
        try
        {
            return (await AttemptAsync(context, both.Token), null);
        }
        catch (OperationCanceledException exception) when (limit.IsCancellationRequested
            && !context.CancellationToken.IsCancellationRequested)
        {
            return (null, new TimeoutException($"The attempt took longer than {Tempo.Of(context).Limit(timeout)}.", exception));
        }
        catch (NotYetException waiting)
        {
            return (waiting.Progress, null);
        }
        catch (Exception exception) when (Transience.IsTransient(exception))
        {
            return (null, exception);
        }
    }

    private async Task<Progress?> WaitAsync(ActivityExecutionContext context, AttemptState state, Progress? progress, Exception? failure)
    {
        var last = failure?.Message ?? progress!.Waiting;
        state = failure is null
            // Another text means progress, and more may follow soon.
            ? state with { Failures = 0, Waits = last == state.Last ? state.Waits + 1 : 1, Last = last }
            : state with { Failures = state.Failures + 1, Waits = 0, Last = last };
        var delay = progress?.Delay ?? PauseOf(context, state);
        var deadline = ReadingTurn.DeadlineOf(context, context.Get(Deadline), state.Failures);
        var isExpired = HasDeadline
            && progress is not { IsUnlimited: true }
            && state.Spent - state.ItemBeganAt + delay > deadline;
        state = await DiagnoseAsync(context, state, isExpired);
        if (isExpired)
        {
            var cause = progress is { Cause: not null } ? NotYetException.Of(progress) : failure;
            return await ExpireAsync(context, state.Shown, deadline, cause, context.CancellationToken);
        }
        context.JournalData.Remove(Progress.NeedsCommandKey);
        if (progress is { NeedsCommand: true })
            context.JournalData[Progress.NeedsCommandKey] = true;
        Journal(context, state, delay, failure is not null);
        Retries.Add(1, new KeyValuePair<string, object?>("step", context.Activity.Type),
            new KeyValuePair<string, object?>("reason", failure is null ? "waiting" : "failed"));
        var next = state with { Spent = state.Spent + delay, Attempt = failure is null ? state.Attempt : state.Attempt + 1 };
        context.SetProperty(StateProperty, JsonSerializer.Serialize(next));
        context.DelayFor(Tempo.Of(context).ToReal(delay), ContinueAsync);
        return null;
    }

    private TimeSpan PauseOf(ActivityExecutionContext context, AttemptState state)
    {
        var usual = RetryDelay.After(
            context.Get(FirstDelay), context.Get(Factor), context.Get(Ceiling), context.Get(Jitter),
            Math.Max(state.Failures, state.Waits) - 1, Surroundings.Current.Random.NextDouble());
        var untilDeadline = context.Get(Deadline) - (state.Spent - state.ItemBeganAt);
        return Tempo.Of(context).AfterPolls(state.Waits, state.Failures, usual, untilDeadline);
    }

    /// <summary>Short waits are normal, and not worth a look at the nodes.</summary>
    private static async Task<AttemptState> DiagnoseAsync(ActivityExecutionContext context, AttemptState state, bool isExpired)
    {
        // A crashing container runs at times, so a look without a result keeps the earlier one, unless the wait has changed.
        if (Read(context)?.Last != state.Last)
            state = state with { Diagnosis = "" };
        if (context.GetService<IWaitDiagnosis>() is not { } diagnosis)
            return state;

        var isDue = isExpired || state.Spent >= state.DiagnosedAt + DiagnosisPeriod;
        if (isDue || state.BusyPorts.Length > 0 || Math.Max(state.Waits, state.Failures) == WaitsUntilPorts)
            state = state with { BusyPorts = await diagnosis.ReadPortsAsync(context, state.Last, context.CancellationToken) };
        if (!isDue)
            return state;

        var found = await diagnosis.ReadAsync(context, state.Last, context.CancellationToken);
        return state with { Diagnosis = found.Length > 0 ? found : state.Diagnosis, DiagnosedAt = state.Spent };
    }

    private static void Journal(ActivityExecutionContext context, AttemptState state, TimeSpan delay, bool failed)
    {
        var changed = Read(context)?.Shown != state.Shown;
        context.JournalData.Remove(failed ? "Waiting" : "Error");
        context.JournalData[failed ? "Error" : "Waiting"] = state.Shown;
        var wait = Tempo.Of(context).Wait(delay);
        context.JournalData["NextIn"] = wait;
        if (failed)
            context.AddExecutionLogEntry("Attempt failed", $"Attempt {state.Attempt}: {state.Shown} Next attempt in {wait}.",
                payload: context.JournalData.ToDictionary());
        else if (changed)
            context.AddExecutionLogEntry("Waiting", state.Shown, payload: context.JournalData.ToDictionary());
    }

    /// <summary>A step that works through a list has finished an item. The next one gets the whole deadline.</summary>
    internal static void RenewDeadline(ActivityExecutionContext context) => context.SetProperty(AdvancedProperty, true);

    /// <summary>How long the step has taken before this attempt.</summary>
    internal static TimeSpan Spent(ActivityExecutionContext context) => Read(context)?.Spent ?? TimeSpan.Zero;

    /// <summary>The step's time since the first call with this property.</summary>
    internal static TimeSpan TimeSinceFirst(ActivityExecutionContext context, string property)
    {
        var spent = Spent(context);
        var stored = context.GetProperty<string>(property);
        var since = stored is null ? spent : TimeSpan.Parse(stored, CultureInfo.InvariantCulture);

        // A retry counts from zero again.
        if (since > spent)
            since = spent;
        context.SetProperty(property, $"{since}");
        return spent - since;
    }

    private static AttemptState? Read(ActivityExecutionContext context) =>
        context.GetProperty<string>(StateProperty) is { } json ? JsonSerializer.Deserialize<AttemptState>(json) : null;
}

/// <summary>Makes the step wait, from code that cannot return <see cref="Progress"/>.</summary>
internal sealed class NotYetException(string waiting) : MasterplanException(waiting, isTransient: true)
{
    public Progress Progress { get; init; } = Progress.NotYet(waiting);

    public static NotYetException Of(Progress progress) => new(progress.Waiting) { Progress = progress, Cause = progress.Cause };
}

public sealed class NotInTimeException(string message, Exception? inner = null)
    : MasterplanException(message, isTransient: false, inner, exitCode: 9);

/// <summary>Spent is in the cloud's time, without the time in which the host was down or the run was paused.</summary>
internal sealed record AttemptState(TimeSpan Spent, int Failures, int Waits, string Last)
{
    /// <summary>The number of the current attempt. Only a failure ends an attempt; a wait is part of it.</summary>
    public int Attempt { get; init; } = 1;

    public string Diagnosis { get; init; } = "";

    public string BusyPorts { get; init; } = "";

    public TimeSpan DiagnosedAt { get; init; }

    /// <summary>The deadline counts from this value of Spent.</summary>
    public TimeSpan ItemBeganAt { get; init; }

    [JsonIgnore]
    public string Shown => $"{BusyPorts} {Diagnosis}".Trim() is { Length: > 0 } causes ? $"{Last.TrimEnd('.')}. {causes}" : Last;
}

/// <summary>Explains why a step has been waiting for long.</summary>
internal interface IWaitDiagnosis
{
    /// <summary>Empty if nothing was found. Throws only if the step is cancelled.</summary>
    Task<string> ReadAsync(ActivityExecutionContext context, string waiting, CancellationToken cancellationToken);

    /// <summary>Names the ports of etcd that other processes hold. Empty if there are none.</summary>
    Task<string> ReadPortsAsync(ActivityExecutionContext context, string waiting, CancellationToken cancellationToken);
}

public static class RetryDelay
{
    /// <summary>`attempt` is 0 after the first attempt; `random` is between 0 and 1.</summary>
    public static TimeSpan After(TimeSpan first, double factor, TimeSpan ceiling, double jitter, int attempt, double random)
    {
        if (first <= TimeSpan.Zero)
            return TimeSpan.Zero;
        var grown = first.TotalSeconds * Math.Pow(Math.Max(1, factor), Math.Min(attempt, 64));
        var bounded = Math.Min(grown, ceiling.TotalSeconds);
        return TimeSpan.FromSeconds(bounded * (1 + (Math.Clamp(jitter, 0, 1) * ((2 * random) - 1))));
    }
}

// The delay is in the cloud's time. Null uses the activity's own retry settings.
public sealed record Progress(bool IsDone, string Waiting = "", TimeSpan? Delay = null)
{
    internal const string NeedsCommandKey = "NeedsCommand";

    public static Progress Done { get; } = new(IsDone: true);

    /// <summary>Done, because there was nothing to do.</summary>
    public static Progress Skipped { get; } = new(IsDone: true) { IsSkipped = true };

    internal bool IsSkipped { get; private init; }

    internal BadOutcome? BadOutcome { get; private init; }

    /// <summary>The wait may end only when somebody runs the command that it names.</summary>
    internal bool NeedsCommand { get; init; }

    /// <summary>The step's deadline does not end this wait.</summary>
    internal bool IsUnlimited { get; init; }

    /// <summary>One of <see cref="Causes"/>, for the incident at the deadline.</summary>
    internal string? Cause { get; init; }

    /// <summary>Done, with a bad verdict.</summary>
    internal static Progress No(BadOutcome outcome) => Done with { BadOutcome = outcome };

    internal static Progress UntilCommand(string waiting, TimeSpan? delay = null) =>
        NotYet(waiting, delay) with { NeedsCommand = true };

    public static Progress NotYet(string waiting, TimeSpan? delay = null) => new(IsDone: false, waiting, delay);
}
