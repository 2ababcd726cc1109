using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Runs;

/// <summary>
/// Requests are stored before these methods return, and take effect when the run's host handles them. Unknown ids throw
/// <see cref="RunNotFoundException"/>. An unavailable store throws <see cref="Store.StoreException"/>.
/// </summary>
public interface IWorkflowRuntime
{
    Task<string> StartAsync(StartRequest request, CancellationToken cancellationToken = default);

    /// <summary>Writes several runs per transaction and returns their ids. If a start is refused, earlier ones remain.</summary>
    Task<IReadOnlyList<string>> StartManyAsync(StartRequest request, int count, CancellationToken cancellationToken = default);

    /// <summary>
    /// Runs the step of an incident again. Without an incident id, this includes all open incidents of the run and the runs that it
    /// dispatched.
    /// </summary>
    Task RetryAsync(string instanceId, string? incidentId = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Moves the runs with open incidents to the published versions of their workflows, and retries them.
    /// Throws <see cref="RunStateException"/> if none has a newer version, or one does not fit.
    /// </summary>
    Task RetryLatestAsync(string instanceId, CancellationToken cancellationToken = default);

    /// <summary>
    /// Replaces these inputs of the run, and retries it. Finished steps do not run again.
    /// Throws <see cref="RunStateException"/> if only a dispatched run has failed, or if a step under way has used an old value.
    /// </summary>
    Task RetryWithInputAsync(string instanceId, IReadOnlyDictionary<string, object?> values, CancellationToken cancellationToken = default);

    /// <summary>
    /// Completes the step of an incident with outcome Done. Without an incident id, this includes all open incidents of the run and the
    /// runs that it dispatched.
    /// </summary>
    Task SkipAsync(string instanceId, string? incidentId = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Also cancels dispatched runs. Does nothing if the run has finished. While one of them has the workflow property <c>CancelHold</c>,
    /// they continue until it ends the hold, unless an incident is open.
    /// </summary>
    Task CancelAsync(string instanceId, CancellationToken cancellationToken = default);

    /// <summary>Like <see cref="CancelAsync"/>, but skips the clean-ups that the runs owe.</summary>
    Task ForceCancelAsync(string instanceId, CancellationToken cancellationToken = default);

    /// <summary>Like <see cref="ForceCancelAsync"/>, and does not wait for a safe point either.</summary>
    Task AbandonAsync(string instanceId, CancellationToken cancellationToken = default) =>
        ForceCancelAsync(instanceId, cancellationToken);

    /// <summary>Running activities finish, and no others start, also in dispatched runs.</summary>
    Task PauseAsync(string instanceId, CancellationToken cancellationToken = default);

    Task ResumeAsync(string instanceId, CancellationToken cancellationToken = default);

    /// <summary>The input overrides the workflow's input for the resumed activity. Returns false if the bookmark does not exist.</summary>
    Task<bool> TriggerBookmarkAsync(
        string bookmarkId, IDictionary<string, object?>? input = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Resumes activities that wait for the event, and starts workflows with the correlation id. With an instance id, only that run is
    /// resumed. Returns the number of both. An event with either id waits for the runs that have this id.
    /// Throws <see cref="RunStateException"/> if the named run has ended, or has too many unused events.
    /// </summary>
    Task<int> PublishEventAsync(
        string eventName, object? payload = null, string? correlationId = null, string? instanceId = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns when the run has finished or needs a user, because it is paused or nothing but incidents is left. Throws if the store fails.
    /// </summary>
    Task<WorkflowInstance> WaitAsync(string instanceId, CancellationToken cancellationToken = default);
}

public sealed record StartRequest(string DefinitionId)
{
    public IDictionary<string, object?> Input { get; init; } = new Dictionary<string, object?>();

    public string? CorrelationId { get; init; }

    public string? Name { get; init; }

    /// <summary>A repeated request with the same key returns the existing run. Null always starts a new one.</summary>
    public string? IdempotencyKey { get; init; }

    public string? DefinitionVersionId { get; init; }

    public string? TriggerActivityId { get; init; }

    /// <summary>See <see cref="RunStarter"/>. Null takes <see cref="RuntimeOptions.CurrentStarter"/>.</summary>
    public string? Starter { get; init; }

    /// <summary>Only records a skipped time of a schedule. The run is stored as cancelled, and executes nothing.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>
    /// Throws <see cref="AlreadyRunningException"/> if an unfinished run of these definitions has the same correlation id.
    /// </summary>
    public IReadOnlyCollection<string> ExclusiveWith { get; init; } = [];
}
