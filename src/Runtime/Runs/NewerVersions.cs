using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

/// <summary>The published versions that are newer than those of some runs.</summary>
internal static class NewerVersions
{
    public static Task<Dictionary<string, (string Id, int Number)>> OfAsync(
        RuntimeDbContext context, List<string> runs, CancellationToken cancellationToken)
    {
        var found =
            from run in context.Instances
            join definition in context.Definitions on run.DefinitionId equals definition.DefinitionId
            where runs.Contains(run.Id) && definition.IsPublished && definition.Version > run.Version
            select new { Run = run.Id, definition.Id, definition.Version };
        return found.ToDictionaryAsync(one => one.Run, one => (one.Id, one.Version), cancellationToken);
    }

    public static async Task<List<Incident>> ListWithVersionsAsync(
        this IQueryable<Incident> query, RuntimeDbContext context, CancellationToken cancellationToken)
    {
        var incidents = await query.OrderBy(incident => incident.Timestamp).ToListAsync(cancellationToken);
        var open = incidents.FindAll(incident => incident.ResolvedAt is null);
        if (open.Count == 0)
            return incidents;

        var newer = await OfAsync(context, open.ConvertAll(incident => incident.InstanceId), cancellationToken);
        return incidents.ConvertAll(incident => incident.ResolvedAt is null && newer.TryGetValue(incident.InstanceId, out var version)
            ? incident with { NewerVersion = version.Number }
            : incident);
    }
}
