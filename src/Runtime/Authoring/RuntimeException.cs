namespace Masterplan.Runtime.Authoring;

public abstract class RuntimeException(string message, Exception? inner = null) : Exception(message, inner);

public sealed class RunStateException(string instanceId, string message) : RuntimeException(message)
{
    public string InstanceId { get; } = instanceId;
}

public sealed class AlreadyRunningException(
    string definitionId, string? correlationId, string runningInstanceId, string runningDefinitionId)
    : RuntimeException(
        $"'{definitionId}' was not started{(correlationId is null ? "" : $" for '{correlationId}'")}: "
            + $"run '{runningInstanceId}' of '{runningDefinitionId}' is still under way. Wait for it, or resume, retry or cancel it.")
{
    /// <summary>A further sentence about the active run.</summary>
    public string? Detail { get; init; }

    public override string Message => $"{base.Message} {Detail}".TrimEnd();

    public string RunningInstanceId { get; } = runningInstanceId;

    public string RunningDefinitionId { get; } = runningDefinitionId;
}

public sealed class RunNotFoundException(string instanceId)
    : RuntimeException($"No run has the id '{instanceId}'. List the runs to find it.");

public sealed class FaultException(string code, string category, string faultType, string? message)
    : RuntimeException(message ?? $"Fault {code} ({category}, {faultType}).")
{
    /// <summary>The code of a reference, such as ${input:Node}, that has no value in the run.</summary>
    public const string NoValue = nameof(NoValue);

    public string Code { get; } = code;

    /// <summary>The input of the run that has no value. Null for any other fault.</summary>
    public string? Input { get; init; }

    /// <summary>The step is not the cause, so its path for failure is not taken.</summary>
    internal bool IsOfRuntime { get; } = category is "Runtime" or "Flowchart";
}
