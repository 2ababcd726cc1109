using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Server.Pages.Runs;

namespace Masterplan.Server.Pages.Forms;

/// <summary>The workflows that users have published for clusters.</summary>
internal sealed class OwnWorkflows(IWorkflowDefinitions definitions, NamedRuns names, HostSetup host, ClusterRegistry registry)
{
    public async Task<IReadOnlyList<OwnWorkflow>> ListAsync(string cluster, CancellationToken cancellationToken)
    {
        var found = new List<OwnWorkflow>();
        foreach (var id in await names.OwnWorkflowsAsync(cancellationToken))
        {
            if (await FindPublishedAsync(cluster, id, cancellationToken) is { } published)
                found.Add(Describe(published, cluster));
        }

        return [.. found.OrderBy(workflow => workflow.Name, StringComparer.OrdinalIgnoreCase)];
    }

    /// <summary>With the choices for its fields. Null if the workflow is no action of this cluster.</summary>
    public async Task<OwnWorkflow?> FindAsync(string cluster, string id, CancellationToken cancellationToken)
    {
        var isOwn = (await names.OwnWorkflowsAsync(cancellationToken)).Contains(id);
        var published = isOwn ? await FindPublishedAsync(cluster, id, cancellationToken) : null;
        return published is null ? null : await WithChoicesAsync(published, cluster, cancellationToken);
    }

    public async Task<OwnWorkflow> WithChoicesAsync(WorkflowDefinition workflow, string cluster, CancellationToken cancellationToken)
    {
        var known = await registry.FindAsync(cluster, cancellationToken);
        return Describe(workflow, cluster) with
        {
            NodeInputs = [.. NodeInputs.Of(workflow)],
            Nodes = known is null ? [] : [.. NodeInputs.NodesOf(known)],
        };
    }

    /// <summary>A workflow whose steps name only other clusters is no action of this one.</summary>
    private async Task<WorkflowDefinition?> FindPublishedAsync(string cluster, string id, CancellationToken cancellationToken)
    {
        var published = await definitions.FindAsync(id, VersionOptions.Published, cancellationToken);
        return published is { IsInternal: false } && !OwnInputs.Misfits(published, cluster).Any() ? published : null;
    }

    private OwnWorkflow Describe(WorkflowDefinition workflow, string cluster)
    {
        var name = string.IsNullOrWhiteSpace(workflow.Name) ? workflow.DefinitionId : workflow.Name;
        return new(workflow.DefinitionId, name, workflow.Description, OwnInputs.Of(workflow))
        {
            Results = host.Cloud is { IsRehearsal: true } ? ResultsFieldOf(workflow) : null,
            OtherClusters = OwnInputs.OtherClusters(workflow, cluster),
        };
    }

    private static FormField? ResultsFieldOf(WorkflowDefinition workflow)
    {
        var examples =
            from step in DefinitionNodes.All(workflow.Document["root"])
            where ResultsReader.TakesResults(step)
            let result = ResultsReader.IsRequest(step) ? "status: 200" : "output: \"42%\"\n  exitCode: 0"
            select $"\n- step: {DefinitionNodes.NameOf(step)}\n  {result}";
        if (string.Concat(examples) is not { Length: > 0 } items)
            return null;

        return new(CannedResults.InputKey, "Mocks for this rehearsal (optional)", FieldKind.Lines)
        {
            Example = $"results:{items}",
        };
    }
}
