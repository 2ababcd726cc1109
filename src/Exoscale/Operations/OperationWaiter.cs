using Masterplan.Exoscale.Http;

namespace Masterplan.Exoscale.Operations;

/// <summary>Waits in memory until an operation has ended. Durable steps use bookmarks and <see cref="OperationPolling"/> instead.</summary>
internal sealed class OperationWaiter(IOperationApi operations, TimeProvider clock, double speed = 1)
{
    /// <summary><c>what</c> names the change in messages, such as <c>Creating instance 'prod-master-1'</c>. <c>atMost</c> is in the cloud's
    /// time. Cancelling ends the wait, not the operation.</summary>
    public async Task<Operation> WaitAsync(
        Operation operation, string what, TimeSpan? atMost = null, CancellationToken cancellationToken = default)
    {
        var started = clock.GetTimestamp();
        var errors = 0;
        while (operation.State is OperationState.Pending or OperationState.Unknown)
        {
            var running = clock.GetElapsedTime(started) * speed;
            if (running >= atMost)
            {
                var message = $"{what} did not end within {atMost} (operation '{operation.Id}').";
                throw new ExoscaleException(ExoscaleErrorKind.Operation, message) { IsTransient = true };
            }

            await Task.Delay(OperationPolling.Delay(running) / speed, clock, cancellationToken);
            try
            {
                operation = await operations.GetAsync(operation.Id, cancellationToken);
                errors = 0;
            }
            catch (ExoscaleException) when (++errors < OperationPolling.MaxConsecutiveErrors)
            {
                continue;
            }
        }

        return operation.EnsureSuccess(what);
    }
}

internal interface IOperationApi
{
    Task<Operation> GetAsync(Guid id, CancellationToken cancellationToken = default);
}

internal sealed record Operation
{
    private static readonly HashSet<string> PermanentReasons =
        ["incorrect", "forbidden", "not-found", "unsupported"];

    public static Operation NothingToDo { get; } = new() { State = OperationState.Success };

    public Guid Id { get; init; }

    public OperationState State { get; init; }

    /// <summary>Missing after SSH key calls, start, stop and some deletes.</summary>
    public OperationReference? Reference { get; init; }

    /// <summary>Such as <c>busy</c> or <c>fault</c>; only on failure and timeout.</summary>
    public string? Reason { get; init; }

    public string? Message { get; init; }

    [JsonIgnore]
    public bool IsPending => State is OperationState.Pending;

    [JsonIgnore]
    public Guid ReferenceId => Reference?.Id
        ?? throw new ExoscaleException(
            ExoscaleErrorKind.Answer, $"Operation '{Id}' names no resource, so the new resource's id is not known. Find it by name.");

    /// <summary>Throws if the operation failed. <c>what</c> names the change in the message, such as <c>Creating instance
    /// 'prod-master-1'</c>.</summary>
    public Operation EnsureSuccess(string what) =>
        State is OperationState.Success ? this : throw FailureOf(what);

    private ExoscaleException FailureOf(string what)
    {
        var reason = Reason is null ? "" : $", reason '{Reason}'";
        var message = Message is null ? "" : $": {Message}";
        return new(
            ExoscaleErrorKind.Operation,
            $"{what} ended in state '{State}'{reason}{message} (operation '{Id}').")
        {
            IsTransient = Reason is null || !PermanentReasons.Contains(Reason),
        };
    }
}

internal sealed class OperationApi(ExoscaleRequests requests) : IOperationApi
{
    public Task<Operation> GetAsync(Guid id, CancellationToken cancellationToken) =>
        requests.GetAsync<Operation>($"operation/{id}", cancellationToken);
}

/// <summary>The polling intervals of Exoscale's own tools (egoscale v3, python-exoscale).</summary>
internal static class OperationPolling
{
    public const int MaxConsecutiveErrors = 5;

    private const double Shortest = 3;
    private const double Longest = 60;
    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Late = TimeSpan.FromMinutes(15);

    /// <summary>3 s during the first 30 s, then rising to 60 s at 15 minutes, in whole seconds.</summary>
    public static TimeSpan Delay(TimeSpan running)
    {
        var slope = (Longest - Shortest) / (Late - Steady).TotalSeconds;
        return TimeSpan.FromSeconds(Math.Clamp(Math.Truncate(Shortest + slope * (running - Steady).TotalSeconds), Shortest, Longest));
    }
}

internal sealed record OperationReference(Guid Id, string? Link, string? Command);

internal enum OperationState
{
    Unknown,
    Pending,
    Success,
    Failure,
    Timeout,
}
