using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Definitions;

internal static class DefinitionGraphEndpoints
{
    private static readonly string[] AlwaysDeclared =
    [
        "function getWorkflowDefinitionId(): string", "function getWorkflowInstanceId(): string", "function getCorrelationId(): string",
        "function setCorrelationId(value: string): void", "function getWorkflowInstanceName(): string",
        "function setWorkflowInstanceName(value: string): void", "function getVariable(name: string): any",
        "function setVariable(name: string, value: any): void", "function getInput(name: string): any",
        "function getOutputFrom(activity: string, output?: string): any", "function getLastResult(): any",
        "function toJson(value: any): string", "function isNullOrEmpty(value: string): boolean", "function newGuidString(): string",
        "const variables: any", "const input: any",
    ];

    public static void MapDefinitionGraphs(this IEndpointRouteBuilder api)
    {
        api.MapGet("/workflow-definitions/subgraph/{id}", SubgraphAsync);
        api.MapGet("/workflow-definitions/subgraph/segments/{id}", SegmentsAsync);
        api.MapGet("/workflow-definitions/{definitionId}/inner-steps", InnerSteps.ReadAsync);
        api.MapPost("/scripting/javascript/type-definitions/{definitionId}", TypesAsync);
    }

    private static async Task<IResult> SubgraphAsync(string id, HttpRequest request, IWorkflowDefinitions definitions,
        DefinitionModel model, CancellationToken cancellationToken)
    {
        if (await definitions.FindByVersionIdAsync(id, cancellationToken) is not { } definition)
            return Results.NotFound();
        var path = await PathAsync(model, definition, request.Text("parentNodeId"), cancellationToken);
        return path is null ? Results.NotFound() : ElsaJson.Json(Node(path[^1]));
    }

    private static async Task<IResult> SegmentsAsync(string id, HttpRequest request, IWorkflowDefinitions definitions,
        DefinitionModel model, CancellationToken cancellationToken)
    {
        var child = request.Text("childNodeId")
            ?? throw new RequestRefusedException("childNodeId", "The query parameter 'childNodeId' is missing.");
        if (await definitions.FindByVersionIdAsync(id, cancellationToken) is not { } definition
            || await PathAsync(model, definition, child, cancellationToken) is not { } path)
            return Results.NotFound();
        // Studio draws a workflow or a flowchart as the content of its owner's port.
        var segments = path.Zip(path.Skip(1), (owner, next) => (Owner: owner, next.Port))
            .Where(segment => (string?)segment.Owner.Activity["type"] is not ("Elsa.Flowchart" or DefinitionNodes.WorkflowType)).ToList();
        return ElsaJson.Json(new
        {
            ChildNode = Node(path[^1]),
            Container = Node(segments.Count > 0 ? segments[^1].Owner : path[0]),
            PathSegments = segments.Select(segment => new
            {
                ActivityNodeId = segment.Owner.Activity["nodeId"],
                ActivityId = segment.Owner.Activity["id"],
                ActivityType = segment.Owner.Activity["type"],
                ActivityName = segment.Owner.Activity["name"],
                PortName = segment.Port,
            }),
        });
    }

    /// <summary>From the root down to the node, through embedded workflows; null if the node does not exist.</summary>
    private static async Task<List<(string Port, JsonObject Activity)>?> PathAsync(
        DefinitionModel model, WorkflowDefinition definition, string? nodeId, CancellationToken cancellationToken)
    {
        var path = new List<(string Port, JsonObject Activity)> { ("Root", (JsonObject)model.Of(definition)["root"]!) };
        while (true)
        {
            await model.ExpandAsync(path[^1].Activity, cancellationToken);
            if (nodeId is null || References.Text(path[^1].Activity["nodeId"]) == nodeId)
                return path;
            var next = StepTree.Parts(path[^1].Activity)
                .Find(part => StepTree.IsStep(part.Node) && $"{nodeId}:".StartsWith($"{part.Node["nodeId"]}:", StringComparison.Ordinal));
            if (next.Node is null)
                return null;
            path.Add((Pascal(next.Member), next.Node));
        }
    }

    private static object Node((string Port, JsonObject Activity) step) =>
        new { NodeId = step.Activity["nodeId"], step.Port, step.Activity };

    private static string Pascal(string name) => char.ToUpperInvariant(name[0]) + name[1..];

    private static async Task<IResult> TypesAsync(
        string definitionId, IWorkflowDefinitions definitions, CancellationToken cancellationToken)
    {
        if (await definitions.FindAsync(definitionId, cancellationToken: cancellationToken) is not { } definition)
            return Results.NotFound();
        var declared = new StringBuilder();
        foreach (var name in Names(definition.Document["variables"]))
            declared.AppendLine($"declare function get{Pascal(name)}(): any;")
                .AppendLine($"declare function set{Pascal(name)}(value: any): void;");
        foreach (var name in Names(definition.Document["inputs"]))
            declared.AppendLine($"declare function get{Pascal(name)}(): any;");
        foreach (var line in AlwaysDeclared)
            declared.AppendLine($"declare {line};");
        return Results.Text(declared.ToString(), "application/x-typescript");
    }

    private static IEnumerable<string> Names(JsonNode? list) =>
        (list as JsonArray ?? []).OfType<JsonObject>().Select(item => References.Text(item["name"]))
            .Where(name => name is { Length: > 0 }).Select(name => name!).Distinct();
}
