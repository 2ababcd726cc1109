using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Clusters.Plans;

/// <summary>
/// Losses are what the steps destroy for good. Drift is what differs from the spec and stays.
/// </summary>
internal sealed record BootstrapPlan(
    IReadOnlyList<PlannedStep> Steps,
    IReadOnlyList<string> Losses,
    IReadOnlyList<string> Drift)
{
    /// <summary>The losses with their IDs.</summary>
    internal IReadOnlyList<Loss> LossItems { get; init; } = [];

    /// <summary>The cloud resources that are missing, each as its kind and name.</summary>
    public IReadOnlyList<string> Created { get; init; } = [];

    /// <summary>The nodes that get another machine.</summary>
    public IReadOnlyList<string> Replaced { get; init; } = [];

    /// <summary>What the drains of these nodes do to each workload.</summary>
    public IReadOnlyList<WorkloadForecast> Workloads { get; init; } = [];

    /// <summary>What could not be compared, with the reason. A run may change more there.</summary>
    public IReadOnlyList<string> Unreached { get; init; } = [];

    /// <summary>The errors at which a run would stop.</summary>
    public IReadOnlyList<string> Obstacles { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Work that is no change of the cluster, or whose changes are not known before.</summary>
    public IReadOnlyList<string> Effects { get; init; } = [];

    /// <summary>The steps that a run executes, and whose effects the plan does not know.</summary>
    public IReadOnlyList<string> NotPreviewed { get; init; } = [];
}
