using Masterplan.Activities.Nodes;
using Masterplan.Activities.Specs;

namespace Masterplan.Host.Clusters.Operations;

/// <summary>What the cluster and the cloud must show after a run, whatever the records say.</summary>
internal sealed record LiveGoal
{
    /// <summary>For the Ready nodes that no other run is changing.</summary>
    public string? Kubelet { get; init; }

    /// <summary>These nodes have a Node object.</summary>
    public IReadOnlyList<string> Registered { get; init; } = [];

    /// <summary>The run has created this node's machine.</summary>
    public string? Replaced { get; init; }

    /// <summary>The cloud has no machine of this role that the spec has given up.</summary>
    public NodeRole? Shrunk { get; init; }

    /// <summary>A backup that was begun during the run is complete.</summary>
    public bool HasNewBackup { get; init; }

    public NodeGoal? OnNodes { get; init; }
}

/// <summary>A goal that is checked on each of these machines. The function returns null if it holds.</summary>
internal sealed record NodeGoal(
    IReadOnlyList<PlannedNode> Nodes, Func<INode, CancellationToken, Task<string?>> MissedAsync);
