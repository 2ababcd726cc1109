using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Elsa.Runs;

/// <summary>Waits until a run that a request has started or continued ends or suspends, but not long.</summary>
internal sealed class FirstExecution(IWorkflowInstances instances, IRunEvents events, TimeProvider clock)
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    /// <param name="move">Starts or continues the run.</param>
    /// <param name="bookmark">The place at which the run has waited, if it is continued.</param>
    /// <param name="answer">Ends the wait early: the workflow has answered the request.</param>
    /// <param name="token">That of the request.</param>
    public async Task<Receipt> AwaitAsync(Func<Task<Receipt>> move, string? bookmark, Task? answer, CancellationToken token)
    {
        using var subscription = events.Subscribe(happened => happened.ActivityId is null && happened.EventName != "WorkflowStarted");
        var receipt = await move();

        // Only the run of an earlier request may have settled before anyone listened.
        if (receipt.IsReplay && await HasSettledAsync(receipt.Run, token))
            return receipt;

        using var limit = new CancellationTokenSource(Longest, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, token);
        var settling = SettleAsync(subscription.ReadAllAsync(either.Token), receipt.Run, bookmark, token);
        if (await Task.WhenAny(settling, answer ?? settling) != settling)
            await limit.CancelAsync();

        try
        {
            await settling;
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            // The run continues by itself, and the caller gets its ID.
        }

        return receipt;
    }

    private async Task SettleAsync(IAsyncEnumerable<RunEvent> happenings, string run, string? bookmark, CancellationToken token)
    {
        await foreach (var happened in happenings)
        {
            if (happened.InstanceId == run && (bookmark is null || await HasSettledAfterAsync(run, bookmark, token)))
                return;
        }
    }

    /// <summary>A bookmark is stored before the event of its suspension is published, so that event may still arrive.</summary>
    private async Task<bool> HasSettledAfterAsync(string run, string bookmark, CancellationToken token) =>
        (await instances.BookmarksAsync(run, token)).All(one => one.Id != bookmark) && await HasSettledAsync(run, token);

    private async Task<bool> HasSettledAsync(string run, CancellationToken token) =>
        await instances.FindAsync(run, token) is { } instance
            && (instance.Status == WorkflowStatus.Finished || instance.SubStatus == WorkflowSubStatus.Suspended);
}
