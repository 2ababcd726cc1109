using Masterplan.Host.Api;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Runbooks;
using Masterplan.Host.Elsa.Definitions;
using Masterplan.Host.Elsa.Definitions.Files;
using Masterplan.Host.Pages.Runs;
using Masterplan.Host.Setup;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Host.Pages.Forms;

/// <summary>The workflows that users have published for clusters.</summary>
internal sealed class OwnWorkflows(IWorkflowDefinitions definitions, NamedRuns names, HostSetup host)
{
    /// <summary>A workflow whose steps name only other clusters is no action of this one.</summary>
    public async Task<IReadOnlyList<OwnWorkflow>> ListAsync(string cluster, CancellationToken cancellationToken)
    {
        var found = new List<OwnWorkflow>();
        foreach (var id in await names.OwnWorkflowsAsync(cancellationToken))
        {
            if (await definitions.FindAsync(id, VersionOptions.Published, cancellationToken) is not { IsInternal: false } published)
                continue;
            if (OwnInputs.Misfits(published, cluster).Any())
                continue;

            var name = string.IsNullOrWhiteSpace(published.Name) ? id : published.Name;
            found.Add(new(id, name, published.Description, OwnInputs.Of(published))
            {
                Results = host.Cloud is { IsRehearsal: true } ? ResultsFieldOf(published) : null,
                OtherClusters = OwnInputs.OtherClusters(published, cluster),
            });
        }

        return [.. found.OrderBy(workflow => workflow.Name, StringComparer.OrdinalIgnoreCase)];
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

        return new(CannedResults.InputKey, "Canned results for this rehearsal (optional)", FieldKind.Lines)
        {
            Example = $"results:{items}",
        };
    }
}

/// <summary>The inputs are those besides the cluster.</summary>
internal sealed record OwnWorkflow(string Id, string Name, string? Description, IReadOnlyList<JsonObject> Inputs)
{
    /// <summary>Null outside a rehearsal, and if no step takes canned results.</summary>
    public FormField? Results { get; init; }

    public IReadOnlyList<string> OtherClusters { get; init; } = [];

    public IEnumerable<FormField> Fields =>
        from input in Inputs
        let name = $"{input["name"]}"
        let label = References.Text(input["displayName"]) is { Length: > 0 } shown ? shown : name
        let isFlag = References.Text(input["type"]) == "Boolean" && !References.IsTrue(input["isArray"])
        select new FormField(name, label, isFlag ? FieldKind.Check : FieldKind.Text);

    /// <summary>An empty field gives no input.</summary>
    public OwnRunRequest Read(FormValues form)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var field in Fields)
        {
            if (form[field.Name].Length > 0)
                values[field.Name] = form[field.Name];
            else if (field.Kind == FieldKind.Check)
                values[field.Name] = "false";
        }

        var results = form[CannedResults.InputKey];
        return new(Id, values) { Results = string.IsNullOrWhiteSpace(results) ? null : new("Canned results", results) };
    }
}
