using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>Starts operations for workflows, as the HTTP API does for people. An Elsa server has none.</summary>
internal interface IOperations
{
    /// <summary>Returns the run, and for a repeated key the same one. Throws <see cref="ConfigurationException"/> for bad input.</summary>
    Task<OperationStart> StartAsync(OperationRequest request, CancellationToken cancellationToken);

    Task<OperationResult> ReadAsync(string run, CancellationToken cancellationToken);

    /// <summary>Whether a scheduled start of this operation waits in a freeze.</summary>
    bool Disrupts(string operation) => true;
}

/// <summary>The caller is for the audit log.</summary>
internal sealed record OperationRequest(string Operation, string Cluster, JsonObject Inputs, string Key, string Caller)
{
    /// <summary>Otherwise, it has the rights of an operator.</summary>
    internal bool IsAdmin { get; init; }

    /// <summary>No person has started it, or the run that asks.</summary>
    internal bool IsUnattended { get; init; }

    internal bool AcceptsAllLosses { get; init; }

    /// <summary>The losses that a person has accepted for the run that asks, or for a trigger. Null if there are none.</summary>
    internal string? AcceptedLosses { get; init; }

    /// <summary>The input that tells when a schedule's run was due.</summary>
    internal object? Firing { get; init; }

    /// <summary>The step that asks. If its operation has failed, a retry of the step starts a new run.</summary>
    internal (string Instance, string Execution)? Step { get; init; }
}

/// <summary>Has either the run, or the reason why it cannot start yet.</summary>
internal sealed record OperationStart(string? Run, string Obstacle = "");

/// <summary>The problem is empty while the run works, and after its success.</summary>
internal sealed record OperationResult(bool IsOver, bool IsSuspended, string Problem);
