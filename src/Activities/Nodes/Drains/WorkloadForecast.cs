using System.Text.Json.Serialization;
using Masterplan.Activities.Kubernetes.Workloads;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>What drains do to a workload. The outcome is moves, interrupted or blocks.</summary>
internal sealed record WorkloadForecast(
    string Kind, string Namespace, string Name, string Outcome, string Reason)
{
    public const string Moves = "moves";
    public const string Interrupted = "interrupted";
    public const string Blocks = "blocks";

    /// <summary>Whether it gets a surge pod before a pod is evicted.</summary>
    public bool ExtraReplica { get; init; }

    /// <summary>It moves, and is interrupted if its replicas start slowly.</summary>
    public bool MayHaveGap { get; init; }

    /// <summary>Masterplan itself refuses the eviction, so a dry run of it shows nothing.</summary>
    internal bool IsLastBackend { get; init; }

    /// <summary>It blocks, and waiting does not help.</summary>
    internal bool StopsRun { get; init; }

    /// <summary>What does not return after the run.</summary>
    internal string? Loss { get; init; }

    [JsonIgnore]
    internal WorkloadId Id => new(Kind, Namespace, Name);

    public override string ToString() => Outcome switch
    {
        Moves when MayHaveGap => $"{Id} moves, perhaps with downtime: {Reason}.",
        Moves => $"{Id} moves without downtime: {Reason}.",
        Interrupted => $"{Id} is interrupted: {Reason}.",
        _ => $"{Id} blocks the drain: {Reason}.",
    };
}
