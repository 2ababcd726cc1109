using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Execution;

/// <summary>A time limit interrupts the steps below it. A cancel does not interrupt a clean-up, whose step would then run twice.</summary>
internal sealed class StepInterruption : IDisposable
{
    /// <summary>No step executes for this long without a wait, and timers have a maximum.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(30);

    private readonly ActivityExecutionContext _step;
    private readonly Bookmark? _limit;
    private readonly CancellationToken _stopping;
    private readonly CancellationTokenSource _source;
    private readonly CancellationTokenRegistration[] _registrations;
    private readonly bool _isInCleanUp;

    private StepInterruption(ActivityExecutionContext step, Bookmark? limit, CancellationToken stopping)
    {
        (_step, _limit, _stopping, _isInCleanUp) = (step, limit, stopping, step.IsInCleanUp);
        var workflow = step.WorkflowExecutionContext;
        var left = limit?.DueAt - workflow.Now ?? Longest;
        _source = new(TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, Longest.Ticks)), step.GetRequiredService<TimeProvider>());
        _registrations = [workflow.CancellationToken.Register(PassOn), stopping.Register(PassOn)];
        step.OwnToken = _source.Token;
    }

    /// <summary>The time limit that has interrupted the step, if any.</summary>
    public Bookmark? StruckLimit => _source.IsCancellationRequested && !IsAskedToStop ? _limit : null;

    private bool IsAskedToStop =>
        _step.WorkflowExecutionContext.CancellationToken.IsCancellationRequested && (!_isInCleanUp || _stopping.IsCancellationRequested);

    /// <summary>Null if the run's token serves the step.</summary>
    public static StepInterruption? Begin(ActivityExecutionContext step, CancellationToken stopping)
    {
        var limit = NextLimit(step);
        return limit is null && !step.IsInCleanUp ? null : new(step, limit, stopping);
    }

    public void Dispose()
    {
        _step.OwnToken = null;
        foreach (var registration in _registrations)
            registration.Dispose();
        _source.Dispose();
    }

    private static Bookmark? NextLimit(ActivityExecutionContext step)
    {
        var workflow = step.WorkflowExecutionContext;
        if (workflow.BookmarkList.Count == 0 || !workflow.IsAtSafePoint)
            return null;

        return workflow.BookmarkList
            .Where(bookmark => bookmark.Name == TimeLimits.BookmarkName && Limits(bookmark.ActivityInstanceId))
            .MinBy(bookmark => bookmark.DueAt);

        bool Limits(string owner) =>
            step.FindParent(parent => parent.Id == owner || parent.State.CleanUp == CleanUpPhase.Running)?.Id == owner;
    }

    private void PassOn()
    {
        if (IsAskedToStop)
            _source.Cancel();
    }
}
