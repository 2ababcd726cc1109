using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>
/// Drives a run on a runtime without workers, with the same choices and trace as <see cref="RunModel"/>.
/// A crash drops the run from memory, either after a checkpoint or in the middle of a step.
/// </summary>
internal sealed class DrawingRun(TestRuntime runtime, string id, int seed, double crashChance)
{
    private const int LongestTrace = 5_000;
    private readonly Random _choices = new(seed);
    private readonly Random _crashes = new(seed);
    private readonly List<RunEvent> _waiting = [];
    private readonly List<string> _trace = [];
    private bool _isIdle;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private InstanceRunner Runner => runtime.Services.GetRequiredService<InstanceRunner>();

    public async Task<List<string>> TraceAsync()
    {
        while (_trace.Count < LongestTrace && !(_isIdle && _waiting.Count == 0))
        {
            if (_isIdle)
                await ContinueAsync(_waiting[_choices.Next(_waiting.Count)]);
            await ExecuteUntilCrashAsync();
        }

        return _trace;
    }

    private async Task ExecuteUntilCrashAsync()
    {
        var slot = new RunSlot(id);
        using var stopping = new CancellationTokenSource();
        using var subscription = runtime.Services.GetRequiredService<IRunEvents>().Subscribe(happened =>
        {
            Note(happened);
            if (_crashes.NextDouble() < crashChance || _trace.Count >= LongestTrace)
                stopping.Cancel();
            if (stopping.IsCancellationRequested && happened.EventName == "Started" && _crashes.Next(4) == 0)
                slot.Cancellation.Cancel();
            return false;
        });
        _isIdle = true;
        await Runner.RunAsync(slot, stopping.Token);
        runtime.Services.GetRequiredService<StoreHealth>().StuckBy(id).ShouldBeNull();
    }

    private void Note(RunEvent happened)
    {
        _isIdle = happened.ActivityId is null;
        _waiting.RemoveAll(other => other.ActivityInstanceId == happened.ActivityInstanceId);
        switch (happened.EventName)
        {
            case "Suspended" or "Faulted":
                _waiting.Add(happened);
                _trace.Add(happened.ActivityId + (happened.EventName == "Faulted" ? '!' : '?'));
                break;
            case "Completed" when happened.ActivityType is not ("Elsa.Flowchart" or "Elsa.Workflow"):
                _trace.Add(happened.ActivityId!);
                break;
            case "WorkflowFinished":
                _trace.Add("finished");
                break;
        }
    }

    private async Task ContinueAsync(RunEvent step)
    {
        _waiting.Remove(step);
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
