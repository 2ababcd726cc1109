using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Cloud;

/// <summary>
/// Empty anti-affinity groups mark the generation in the cloud. They are free, outlive every node, need no key
/// of the cluster, and have unique names. Labels would need a right that released policies lack.
/// </summary>
internal sealed class GenerationMarks(ClusterScope scope, IReadOnlyList<(Guid Id, Generation Generation)> marks)
{
    public IEnumerable<Generation> All => marks.Select(mark => mark.Generation);

    public Generation? Newest => All.MaxBy(generation => generation.Number);

    public static async Task<GenerationMarks> ReadAsync(ClusterScope scope)
    {
        var prefix = PrefixOf(scope);
        var found =
            from one in await scope.Cloud.AntiAffinityGroups.ListAsync(scope.CancellationToken)
            where one.Description?.StartsWith(prefix, StringComparison.Ordinal) == true
            let generation = Generation.Parse(one.Description![prefix.Length..])
            where generation is not null
            select (one.Id, generation);
        return new(scope, [.. found]);
    }

    /// <summary>The marks of another cluster with this name count only while it has a machine.</summary>
    public async Task<Generation?> FindAheadAsync(OwnGeneration own)
    {
        if (Newest is not { } newest || newest.Built == own.Current.Built)
            return All.Where(own.IsBehind).MaxBy(generation => generation.Number);

        var instances = await scope.Cloud.Instances.ListAsync(cancellationToken: scope.CancellationToken);
        var isAlive = instances.Any(one => !one.IsLeaving && Labels.Belongs(one.Labels, scope.Cluster));
        return isAlive ? newest : null;
    }

    /// <summary>False if another host has taken the number.</summary>
    public async Task<bool> TryAddAsync(Generation generation)
    {
        var name = $"{scope.Cluster}-records-{generation.Number}";
        try
        {
            var groups = scope.Cloud.AntiAffinityGroups;
            var operation = await groups.CreateAsync(name, PrefixOf(scope) + generation, scope.CancellationToken);
            if (!operation.IsPending)
                operation.EnsureSuccess($"Creating anti-affinity group '{name}'");
            return true;
        }
        catch (ExoscaleException refusal) when (refusal.Kind == ExoscaleErrorKind.Conflict)
        {
            return false;
        }
    }

    /// <summary>Does not wait. A mark that stays is deleted by the next call.</summary>
    public async Task DeleteAsync(Func<Generation, bool> isUnwanted)
    {
        foreach (var (id, _) in marks.Where(mark => isUnwanted(mark.Generation)))
        {
            try
            {
                await scope.Cloud.AntiAffinityGroups.DeleteAsync(id, scope.CancellationToken);
            }
            catch (ExoscaleException fault) when (IsPassing(fault))
            {
                // Its creation or deletion may be under way.
            }
        }
    }

    private static bool IsPassing(ExoscaleException fault) =>
        fault.Kind is ExoscaleErrorKind.NotFound or ExoscaleErrorKind.Conflict || Transience.IsTransient(fault);

    private static string PrefixOf(ClusterScope scope) => $"Records of cluster {scope.Cluster}, generation ";
}
