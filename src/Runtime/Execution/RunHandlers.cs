using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines;

namespace Masterplan.Runtime.Execution;

/// <summary>
/// Chooses the events that report the end of a run or new incidents. They are published in the transaction that stores their cause, so none
/// is lost or doubled. Called again if the process dies before the commit.
/// </summary>
public interface IRunAnnouncer
{
    Task<IReadOnlyList<RunAnnouncement>> AnnounceAsync(WorkflowInstance instance, IReadOnlyList<Incident> incidents);
}

/// <summary>
/// The event starts workflows and resumes activities that wait for it. A correlation id applies to the runs that it starts, and limits
/// those that it resumes.
/// </summary>
public sealed record RunAnnouncement(string EventName, object Payload, string? CorrelationId = null);

internal static class RunRelease
{
    public static async Task CancelAsync(WorkflowExecutionContext workflow, StoreEngine engine)
    {
        var instance = workflow.Instance.ToInstance();
        foreach (var handler in workflow.ServiceProvider.GetServices<IWorkflowCancellationHandler>())
            await TryAsync(workflow, engine, () => handler.OnCancellingAsync(instance, CancellationToken.None));
        workflow.FinishReason = FinishReason.Cancelled;
    }

    /// <summary>Errors do not prevent the end of the run. If the database is unavailable, the whole step runs again.</summary>
    public static async Task TryAsync(WorkflowExecutionContext workflow, StoreEngine engine, Func<Task> release)
    {
        try
        {
            await release();
        }
        catch (Exception e) when (!engine.IsAwayFor(e))
        {
            workflow.RootContext.AddExecutionLogEntry("Error", $"Releasing the run's locks failed: {e.Message}");
        }
    }
}

internal static class Announcements
{
    public static async Task AddAsync(WorkflowExecutionContext workflow)
    {
        var checkpoint = workflow.Checkpoint;
        if (workflow.Instance.Status != WorkflowStatus.Finished && checkpoint.NewIncidents.Count == 0)
            return;
        var instance = workflow.Instance.ToInstance() with { Input = workflow.InputData, HandledFailure = workflow.HandledFailure };
        foreach (var announcer in workflow.ServiceProvider.GetServices<IRunAnnouncer>())
            foreach (var announcement in await announcer.AnnounceAsync(instance, checkpoint.NewIncidents))
                checkpoint.PublishedEvents.Add(
                    EventPublication.Of(announcement.EventName, announcement.Payload, announcement.CorrelationId) with { IsKept = false });
    }
}

/// <summary>
/// Releases what a step holds when a user skips it. Called before the step completes, and again if the process dies in between.
/// </summary>
public interface IActivitySkipHandler
{
    Task OnSkippingAsync(ActivityExecutionContext context);

    /// <summary>
    /// Whether the skip passes only a check within the step. The step then runs again for its work.
    /// </summary>
    bool Repeats(ActivityExecutionContext context) => false;
}

/// <summary>
/// Releases what a run holds, such as locks and cordons, when it is cancelled. Called before the run counts as cancelled, and again if the
/// process dies in between.
/// </summary>
public interface IWorkflowCancellationHandler
{
    Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken);

    /// <summary>The same for a run that ends without cancellation. It may have skipped the step that releases something.</summary>
    Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Describes what a completed run failed to achieve, or returns null. The run then counts as failed.</summary>
    Task<string?> MissedAsync(WorkflowInstance instance, CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    /// <summary>The same, for a handler that also writes warnings into the run's journal.</summary>
    Task<string?> MissedAsync(WorkflowInstance instance, Action<string> warn, CancellationToken cancellationToken) =>
        MissedAsync(instance, cancellationToken);
}
