using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Latencies;

namespace Masterplan.Rehearsal.Cloud.Requests;

/// <summary>Operations on one resource run in order, all others in parallel.</summary>
internal sealed class OperationQueue(CloudState state, Pace pace, FaultPlan faults, LatencyLog latencies, ILogger<OperationQueue> log)
    : IDisposable
{
    private static readonly string[] Reasons = ["busy", "unavailable", "fault", "interrupted"];

    private readonly CancellationTokenSource _stopping = new();
    private readonly Dictionary<Guid, Task> _last = [];
    private Dictionary<string, Effect> _effects = [];

    public event Action? Changed;

    /// <summary>The caller holds the state's lock. Deleting a resource twice returns the first operation.</summary>
    public JsonObject Start(string command, Guid target, string subject, TimeSpan simulated, string? reference = null, Guid? other = null,
        JsonElement? arguments = null)
    {
        if (command.StartsWith("delete-", StringComparison.Ordinal) && Pending(command, target, other) is { } same)
            return OperationShape.Of(same);
        var doomed = faults.Strikes(FaultNames.OperationFailure, $"{command} {subject}", 0.25, atMost: 1);
        var due = pace.Clock.GetUtcNow() + pace.ToReal(simulated);
        var operation = new OperationRecord(Surroundings.Current.NewId(), command, target, subject, due)
        {
            ReferenceKind = reference,
            Other = other,
            Arguments = arguments,
            WillFail = doomed,
        };
        state.Operations.Put(operation.Id, operation);
        latencies.Record(subject, command, simulated);
        Schedule(operation);
        return OperationShape.Of(operation);
    }

    public void Resume(IEnumerable<IResource> resources)
    {
        _effects = resources.SelectMany(r => r.Effects).ToDictionary(e => e.Command);
        lock (state.Gate)
        {
            foreach (var operation in state.Operations.All.Where(o => o.IsPending).ToList())
                Schedule(operation);
        }
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
    }

    private OperationRecord? Pending(string command, Guid target, Guid? other) =>
        state.Operations.All.FirstOrDefault(o => o.IsPending && o.Command == command && o.Target == target && o.Other == other);

    private void Schedule(OperationRecord operation) =>
        _last[operation.Target] = RunAsync(operation, _last.GetValueOrDefault(operation.Target, Task.CompletedTask), _stopping.Token);

    private async Task RunAsync(OperationRecord operation, Task before, CancellationToken cancellationToken)
    {
        try
        {
            // The caller holds the lock, so return to it first.
            await Task.Yield();
            if (pace.RealTimeUntil(operation.Due, Durations.Longest) is { Ticks: > 0 } wait)
                await Task.Delay(wait, pace.Clock, cancellationToken);
            await before;
            await CompleteAsync(operation, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The process is ending. The next one resumes the operation.
        }
        catch (Exception e)
        {
            log.LogError(e, "Operation {Command} on '{Subject}' failed", operation.Command, operation.Subject);
        }
    }

    private async Task CompleteAsync(OperationRecord operation, CancellationToken cancellationToken)
    {
        var effect = _effects[operation.Command];
        (string Reason, string Message)? failure = operation.WillFail ? InjectedFailure(operation) : null;
        try
        {
            if (failure is null && effect.OnMachine is { } onMachine)
                await onMachine(operation, cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            log.LogError(e, "{Command} failed on the machine of '{Subject}'", operation.Command, operation.Subject);
            failure = ("fault", e.Message);
        }

        lock (state.Gate)
            End(operation, effect, failure);
        Changed?.Invoke();
    }

    private void End(OperationRecord operation, Effect effect, (string Reason, string Message)? failure)
    {
        try
        {
            if (failure is null)
                effect.Apply?.Invoke(operation);
        }
        catch (Refusal e)
        {
            failure = (Reason(e), e.Message);
        }

        if (failure is not null)
            effect.Undo?.Invoke(operation);
        state.Operations.Put(operation.Id, operation with
        {
            State = failure is null ? OperationRecord.Success : OperationRecord.Failure,
            Reason = failure?.Reason,
            Message = failure?.Message,
        });
        state.Commit();
    }

    private static string Reason(Refusal refusal) => refusal.Status switch
    {
        400 => "incorrect",
        404 => "not-found",
        _ => "interrupted",
    };

    private (string Reason, string Message) InjectedFailure(OperationRecord operation)
    {
        var reason = Reasons[(int)(faults.Roll("reason", $"{operation.Command} {operation.Subject}", 1) * Reasons.Length)];
        return (reason, $"Injected fault: {operation.Command} of '{operation.Subject}' failed");
    }
}

internal static class OperationShape
{
    internal static JsonObject Of(OperationRecord operation) => Json.Of(
        ("id", operation.Id),
        ("state", operation.State),
        ("reference", HasReference(operation) ? Reference(operation.ReferenceKind!, operation.Target) : null),
        ("resource", operation.ReferenceKind is null ? Json.Of(("id", operation.Target), ("type", "instance")) : null),
        ("reason", operation.Reason),
        ("message", operation.Message));

    internal static JsonObject Done() => Json.Of(("id", Surroundings.Current.NewId()), ("state", OperationRecord.Success));

    // A finished delete of an anti-affinity group was observed without a reference.
    private static bool HasReference(OperationRecord operation) =>
        operation.ReferenceKind is not null && (operation.IsPending || operation.Command != "delete-anti-affinity-group");

    private static JsonObject Reference(string kind, Guid id) =>
        Json.Of(("id", id), ("link", $"/v2/{kind}/{id}"), ("command", $"get-{kind}"));
}

/// <summary>
/// Apply and Undo run under the state's lock. A <see cref="Refusal"/> of Apply fails the operation. OnMachine runs before, and again if the
/// process was killed in between.
/// </summary>
internal sealed record Effect(string Command, Action<OperationRecord>? Apply = null, Action<OperationRecord>? Undo = null,
    Func<OperationRecord, CancellationToken, Task>? OnMachine = null);

/// <summary>Simulated time, in the ranges that Exoscale's documentation and issues of its tools report.</summary>
internal static class Durations
{
    internal static readonly TimeSpan Group = TimeSpan.FromSeconds(2);
    internal static readonly TimeSpan Rule = TimeSpan.FromSeconds(2);
    internal static readonly TimeSpan Update = TimeSpan.FromSeconds(2);
    internal static readonly TimeSpan ElasticIp = TimeSpan.FromSeconds(4);
    internal static readonly TimeSpan Attach = TimeSpan.FromSeconds(6);
    internal static readonly TimeSpan Power = TimeSpan.FromSeconds(8);
    internal static readonly TimeSpan Delete = TimeSpan.FromSeconds(10);
    internal static readonly TimeSpan Template = TimeSpan.FromSeconds(90);

    /// <summary>Of an instance that waits for its template.</summary>
    internal static readonly TimeSpan Longest = Template + TimeSpan.FromSeconds(30);

    internal static TimeSpan Instance(FaultPlan seed, string name) =>
        TimeSpan.FromSeconds(20 + Math.Round(10 * seed.Roll("create-instance", name, 1), 1));
}
