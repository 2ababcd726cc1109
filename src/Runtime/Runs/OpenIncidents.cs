using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

/// <summary>Adds to open incidents what their remedies depend on.</summary>
internal static class OpenIncidents
{
    public static async Task<List<Incident>> DescribeOpenAsync(
        this List<Incident> incidents, RuntimeDbContext context, WorkflowGraphs graphs, CancellationToken cancellationToken)
    {
        var open = incidents.FindAll(incident => incident.ResolvedAt is null);
        if (open.Count == 0)
            return incidents;

        var ids = open.SelectMany(incident => new[] { incident.InstanceId, incident.RootInstanceId }).Distinct().ToList();
        var runs = await context.Instances
            .Where(run => ids.Contains(run.Id))
            .Select(run => new { run.Id, run.DefinitionId, run.DefinitionVersionId })
            .ToDictionaryAsync(run => run.Id, cancellationToken);

        var described = new List<Incident>();
        foreach (var incident in incidents)
        {
            if (incident.ResolvedAt is not null || !runs.TryGetValue(incident.InstanceId, out var run))
            {
                described.Add(incident);
                continue;
            }

            described.Add(incident with
            {
                RootWorkflow = runs.GetValueOrDefault(incident.RootInstanceId)?.DefinitionId,
                SkipRefusal = await SkipRefusalAsync(incident, run.DefinitionVersionId, graphs),
            });
        }

        return described;
    }

    /// <summary>A skip is no verdict, so it must not continue a run in a way that only a yes may open.</summary>
    private static async Task<string?> SkipRefusalAsync(Incident incident, string version, WorkflowGraphs graphs)
    {
        if (incident.Cause == ChildFailedException.NotApproved)
            return "The run that it has waited for was not approved.";

        try
        {
            var graph = await graphs.GetAsync(version);
            return graph.FindByNodeId(incident.NodeId)?.Handling?.SkipRefusal;
        }
        catch (RuntimeException unreadable) when (unreadable is not StoreException)
        {
            // The step itself refuses, if its run can be loaded after all.
            return null;
        }
    }
}
