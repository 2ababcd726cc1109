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
                IsInCleanUp = await IsInCleanUpAsync(incident.InstanceId, incident.NodeId, context, graphs, cancellationToken),
            });
        }

        return described;
    }

    /// <summary>A skip is no verdict, so it must not continue a run in a way that only a yes may open.</summary>
    private static async Task<string?> SkipRefusalAsync(Incident incident, string version, WorkflowGraphs graphs)
    {
        if (incident.Cause == ChildFailedException.NotApproved)
            return "The run that it has waited for was not approved.";

        return (await FindNodeAsync(version, incident.NodeId, graphs))?.Handling?.SkipRefusal;
    }

    /// <summary>The clean-up may belong to a workflow that has called the step's own.</summary>
    private static async Task<bool> IsInCleanUpAsync(
        string run, string nodeId, RuntimeDbContext context, WorkflowGraphs graphs, CancellationToken cancellationToken)
    {
        var found = await context.Instances
            .Where(row => row.Id == run)
            .Select(row => new
            {
                Version = row.DefinitionVersionId,
                Caller = row.ParentInstanceId,
                Call = context.Executions
                    .Where(step => step.Id == row.ParentActivityInstanceId)
                    .Select(step => step.NodeId)
                    .FirstOrDefault(),
            })
            .FirstOrDefaultAsync(cancellationToken);
        if (found is null)
            return false;
        if (await FindNodeAsync(found.Version, nodeId, graphs) is { IsInCleanUp: true })
            return true;

        return found is { Caller: { } caller, Call: { } call } && await IsInCleanUpAsync(caller, call, context, graphs, cancellationToken);
    }

    private static async Task<ActivityNode?> FindNodeAsync(string version, string nodeId, WorkflowGraphs graphs)
    {
        try
        {
            return (await graphs.GetAsync(version)).FindByNodeId(nodeId);
        }
        catch (RuntimeException unreadable) when (unreadable is not StoreException)
        {
            // The step itself refuses a skip, if its run can be loaded after all.
            return null;
        }
    }
}
