using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Workers;

internal static class WorkerRemoval
{
    /// <summary>
    /// The named workers, or those with the highest numbers, until the total is reached.
    /// Workers that are gone already are left out.
    /// </summary>
    public static IReadOnlyList<string> Surplus(
        ClusterPlan plan, int? workers, string? pool = null, string? nodes = null)
    {
        if (Names(nodes) is { Length: > 0 } names)
            return Named(plan, workers, pool, names);

        return Highest(plan, workers, pool);
    }

    /// <summary>They are separated by commas.</summary>
    public static string[] Names(string? nodes) =>
        (nodes ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The spec without some workers. Numbers below the highest that stays are skipped from then on.</summary>
    public static string Without(ClusterPlan plan, string specYaml, IReadOnlyCollection<string> nodes)
    {
        foreach (var (_, name, pool) in plan.Spec.PoolsOfWorkers())
        {
            var held = plan.WorkersOf(name).ToLookup(node => nodes.Contains(node.Name), node => node.Number);
            var (leaving, staying) = (held[true], held[false]);
            var gaps = leaving.Where(number => number < staying.LastOrDefault());
            specYaml = SpecEditor.WithNumbers(specYaml, name, pool, staying.Count(), [.. pool.Skip, .. gaps]);
        }

        return specYaml;
    }

    private static IReadOnlyList<string> Named(ClusterPlan plan, int? workers, string? pool, string[] names)
    {
        var faults = new List<ConfigurationFault>();
        foreach (var name in names.Where(name => plan.WorkerCalled(name) is null))
            faults.Add(new("nodes", $"'{name}' is no worker. `masterplan status {plan.Name}` lists them."));

        if (workers is not null || pool is { Length: > 0 })
            faults.Add(new("nodes", "Name the workers to remove, or enter the total number and its pool, but not both."));
        if (faults.Count > 0)
            throw Refused(plan, faults);

        return [.. plan.Workers.Select(node => node.Name).Intersect(names)];
    }

    private static IReadOnlyList<string> Highest(ClusterPlan plan, int? workers, string? pool)
    {
        var held = plan.WorkersOf(pool);
        var option = pool is { Length: > 0 } ? $"--pool {pool} " : "";
        var fault = workers switch
        {
            null => "It is missing or not a whole number. Enter the total number, or name the workers to remove.",
            < 0 => $"{workers} is not a valid number of workers. Enter the total number, 0 or more.",
            _ when workers > held.Count => $"The cluster has {held.Count}; this command only removes. "
                + $"Run `masterplan worker-add {plan.Name} {option}--workers {workers}` to have {workers}.",
            _ => null,
        };

        if (fault is not null)
            throw Refused(plan, [new("workers", fault)]);

        return [.. held.Skip(workers!.Value).Select(node => node.Name)];
    }

    private static ConfigurationException Refused(ClusterPlan plan, IReadOnlyList<ConfigurationFault> faults) =>
        new($"The workers of cluster '{plan.Name}'", faults);
}
