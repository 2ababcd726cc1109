using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>
/// Drives a run through the database, on a runtime without workers.
/// A crash drops the run from memory, either after a checkpoint or in the middle of a step.
/// </summary>
internal sealed class DrawingRun(TestRuntime runtime, string id, int seed, double crashChance)
{
    private readonly Random _crashes = new(seed);
    private readonly RunTrace _trace = new(seed);
    private bool _isIdle;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private InstanceRunner Runner => runtime.Services.GetRequiredService<InstanceRunner>();

    /// <summary>Returns at the end of the run, or when it waits after this many resumptions.</summary>
    public async Task<List<string>> TraceAsync(int resumptions = int.MaxValue)
    {
        while (!_trace.IsEndless && !(_isIdle && (!_trace.HasWaiting || resumptions-- == 0)))
        {
            if (_isIdle)
                await ContinueAsync(_trace.ChooseWaiting());
            await ExecuteUntilCrashAsync();
            if (_isIdle && _trace.Entries is not [.., "finished" or "failed"])
                await EndCancelledChildrenAsync();
        }

        return _trace.Entries;
    }

    private async Task ExecuteUntilCrashAsync()
    {
        var slot = new RunSlot(id);
        using var stopping = new CancellationTokenSource();
        using var subscription = runtime.Services.GetRequiredService<IRunEvents>().Subscribe(happened =>
        {
            _trace.Note(happened);
            _isIdle = happened.ActivityId is null;
            if (_crashes.NextDouble() < crashChance || _trace.IsEndless)
                stopping.Cancel();
            if (stopping.IsCancellationRequested && happened.EventName == "Started" && _crashes.Next(4) == 0)
                slot.Cancellation.Cancel();
            return false;
        });
        _isIdle = true;
        await Runner.RunAsync(slot, stopping.Token);
        runtime.Services.GetRequiredService<StoreHealth>().StuckBy(id).ShouldBeNull();
    }

    private async Task EndCancelledChildrenAsync()
    {
        while (_trace.CancelledChildren.TryDequeue(out var child))
        {
            await Runner.RunAsync(new RunSlot(child), Token);
            _isIdle = false;
        }
    }

    private async Task ContinueAsync(RunEvent step)
    {
        if (step.EventName == "Faulted")
            await ResolveAsync(step);
        else if (step.Data?.GetValueOrDefault("childInstanceId") is string child)
            await Runner.RunAsync(new RunSlot(child), Token);
        else
        {
            var bookmarks = await runtime.Instances.BookmarksAsync(id, Token);
            var bookmark = bookmarks.Single(one => one.ActivityInstanceId == step.ActivityInstanceId);
            await runtime.Runtime.TriggerBookmarkAsync(bookmark.Id, cancellationToken: Token);
        }
    }

    private async Task ResolveAsync(RunEvent step)
    {
        var incidents = await runtime.Instances.OpenIncidentsAsync(Token);
        var incident = incidents.Single(one => one.ActivityInstanceId == step.ActivityInstanceId);
        if (step.Message == nameof(PlannedStep.FailsOnce))
            await runtime.Runtime.RetryAsync(id, incident.Id, Token);
        else
            await runtime.Runtime.SkipAsync(id, incident.Id, Token);
    }
}
