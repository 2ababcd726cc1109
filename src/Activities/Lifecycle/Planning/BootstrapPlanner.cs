using Masterplan.Activities.Kubernetes.Drain;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Lifecycle.Planning;

/// <summary>Looks at the cloud, the nodes and the Kubernetes objects. It changes and stores nothing.</summary>
public sealed class BootstrapPlanner(IServiceProvider services)
{
    /// <summary>Throws <see cref="ConfigurationException"/> for what a bootstrap refuses.</summary>
    public async Task CheckAsync(ClusterPlan plan, bool startsEmpty, CancellationToken cancellationToken)
    {
        var current = await CurrentAsync(plan, cancellationToken);
        await SpecGuards.CheckAsync(ScopeOf(plan, current, cancellationToken), current, startsEmpty);
    }

    public async Task<BootstrapPlan> PlanAsync(ClusterPlan plan, bool startsEmpty, CancellationToken cancellationToken)
    {
        var current = await CurrentAsync(plan, cancellationToken);
        var scope = ScopeOf(plan, current, cancellationToken);
        var (preview, walk) = (scope.Preview!, new BootstrapWalk(scope));
        await walk.WalkAsync(startsEmpty);
        var created = preview.Assumed.Select(entry => (entry.Kind, entry.Name)).ToList();
        // If nothing new is asked for, a change of something that exists undoes what somebody else did.
        var onlyReverts = current is not null && SpecChanges.Between(current, plan.Spec).Count == 0
            && created.Count == 0 && !preview.Unsaved.HasChanges;
        var steps = new StepReader(scope, onlyReverts).Read(preview.Changes);
        created.RemoveAll(resource => resource.Kind == ResourceKinds.Instance && preview.Replaced.Contains(resource.Name));
        return new(steps, [.. preview.Losses.Distinct()], [.. preview.Drift.Distinct()])
        {
            Created = [.. plan.Resources.Intersect(created).Union(created).Select(resource => $"{resource.Kind} {resource.Name}")],
            Replaced = preview.Replaced,
            Workloads = walk.Workloads,
            Unreached = [.. walk.Unreached.Select(silent => $"{silent.Key}: {silent.Value}").Order(StringComparer.Ordinal)],
            Obstacles = [.. walk.Obstacles.Distinct()],
            Warnings = [.. preview.Warnings.Distinct()],
        };
    }

    private async Task<ClusterSpec?> CurrentAsync(ClusterPlan plan, CancellationToken cancellationToken) =>
        (await services.GetRequiredService<ClusterRegistry>().FindAsync(plan.Name, cancellationToken))?.ReadSpec().LastKnown;

    private ClusterScope ScopeOf(ClusterPlan plan, ClusterSpec? current, CancellationToken cancellationToken)
    {
        var due = current is null ? [] : MachineChanges.Between(new(current), plan).ToHashSet();
        return new(new Preview(services) { Due = due }, plan, cancellationToken);
    }
}

/// <summary>Losses are what the steps destroy for good. Drift is what differs from the spec and stays.</summary>
public sealed record BootstrapPlan(IReadOnlyList<PlannedStep> Steps, IReadOnlyList<string> Losses, IReadOnlyList<string> Drift)
{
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
}
