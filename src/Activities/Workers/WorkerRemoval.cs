namespace Masterplan.Activities.Specs;

public static class WorkerRemoval
{
    /// <summary>The named workers, or those with the highest numbers, until the total is reached. Workers that are gone already are left
    /// out.</summary>
    public static IReadOnlyList<string> Surplus(ClusterPlan plan, int? workers, string? pool = null, string? nodes = null) =>
        Names(nodes) is { Length: > 0 } names ? Named(plan, workers, pool, names) : Highest(plan, workers, pool);

    /// <summary>They are separated by commas.</summary>
    public static string[] Names(string? nodes) =>
        (nodes ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The spec without some workers. Numbers below the highest that stays are skipped from then on.</summary>
    public static string Without(ClusterPlan plan, string specYaml, IReadOnlyCollection<string> nodes)
    {
        foreach (var (_, name, pool) in plan.Spec.PoolsOfWorkers())
        {
            var held = plan.WorkersOf(name).ToLookup(node => nodes.Contains(node.Name), node => node.Number);
            var gaps = held[true].Where(number => number < held[false].LastOrDefault());
            specYaml = SpecEditor.WithNumbers(specYaml, name, pool, held[false].Count(), [.. pool.Skip, .. gaps]);
        }

        return specYaml;
    }

    private static IReadOnlyList<string> Named(ClusterPlan plan, int? workers, string? pool, string[] names)
    {
        var faults = names.Where(name => plan.WorkerCalled(name) is null).Select(
            name => new ConfigurationFault("nodes", $"'{name}' is no worker. `masterplan status {plan.Name}` lists them.")).ToList();
        if (workers is not null || pool is { Length: > 0 })
            faults.Add(new("nodes", "Name the workers to remove, or enter the total number and its pool, but not both."));
        return faults.Count == 0 ? [.. plan.Workers.Select(node => node.Name).Intersect(names)] : throw Refused(plan, faults);
    }

    private static IReadOnlyList<string> Highest(ClusterPlan plan, int? workers, string? pool)
    {
        var held = plan.WorkersOf(pool);
        var option = pool is { Length: > 0 } ? $"--pool {pool} " : "";
        var fault = workers switch
        {
            null => "It is missing or not a whole number. Enter the total number, or name the workers to remove.",
            < 0 => $"There cannot be {workers}. Enter the total number, 0 or more.",
            _ when workers > held.Count => $"The cluster has {held.Count}; "
                + $"this command only removes. Run `masterplan worker-add {plan.Name} {option}--workers {workers}` to have {workers}.",
            _ => null,
        };
        return fault is null ? [.. held.Skip(workers!.Value).Select(node => node.Name)] : throw Refused(plan, [new("workers", fault)]);
    }

    private static ConfigurationException Refused(ClusterPlan plan, IReadOnlyList<ConfigurationFault> faults) =>
        new($"The workers of cluster '{plan.Name}'", faults);
}
