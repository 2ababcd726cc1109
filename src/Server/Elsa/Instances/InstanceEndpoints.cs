using Masterplan.Operations.Access;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Instances;

internal static class InstanceEndpoints
{
    public static void MapInstances(this IEndpointRouteBuilder api)
    {
        api.MapGet("/workflow-instances", (HttpRequest request, IWorkflowInstances instances, CancellationToken token) =>
            ListAsync(InstanceListRequest.Of(request), instances, token));
        api.MapPost("/workflow-instances", async (HttpRequest request, IWorkflowInstances instances, CancellationToken token) =>
            await ListAsync(await Body.ReadAsync<InstanceListRequest>(request), instances, token));
        api.MapGet("/workflow-instances/{id}", FindAsync);
        api.MapGet("/workflow-instances/{id}/execution-state", async (string id, IWorkflowInstances instances, CancellationToken token) =>
            await instances.FindAsync(id, token) is { } found ? ElsaJson.Json(new { found.Status, found.SubStatus, found.UpdatedAt })
                : Results.NotFound());
        api.MapGet("/workflow-instances/{id}/variables", VariablesAsync);
        api.MapGet("/workflow-instances/{id}/export", ExportAsync);
        api.MapPost("/bulk-actions/export/workflow-instances", ExportManyAsync);
    }

    private static async Task<IResult> ListAsync(
        InstanceListRequest request, IWorkflowInstances instances, CancellationToken cancellationToken)
    {
        var page = await instances.ListAsync(request.ToFilter(), cancellationToken);
        return ElsaJson.Json(new { Items = page.Items.Select(Summary), page.TotalCount });
    }

    private static async Task<IResult> FindAsync(string id, IWorkflowInstances instances, CancellationToken cancellationToken) =>
        await instances.FindAsync(id, cancellationToken) is { } found && await instances.StateAsync(id, cancellationToken) is { } state
            ? ElsaJson.Json(Whole(found, state))
            : Results.NotFound();

    public static async Task<IResult> VariablesAsync(string id, IWorkflowInstances instances, IWorkflowDefinitions definitions,
        CancellationToken cancellationToken)
    {
        if (await instances.FindAsync(id, cancellationToken) is not { } instance)
            return ElsaJson.List(Array.Empty<object>());
        var definition = await definitions.FindByVersionIdAsync(instance.DefinitionVersionId, cancellationToken);
        var declared = (definition?.Document["variables"] as JsonArray ?? []).OfType<JsonObject>();
        return ElsaJson.List(
        [
            .. from variable in declared
               let variableId = References.Text(variable["id"]) ?? References.Text(variable["name"]) ?? ""
               where instance.Variables.ContainsKey(variableId)
               select new { Id = variableId, Name = References.Text(variable["name"]), Value = instance.Variables[variableId] },
        ]);
    }

    private static async Task<IResult> ExportAsync(string id, HttpContext context, IWorkflowInstances instances) =>
        await FileOfAsync(id, instances, context) is { } file ? Results.File(file, "application/octet-stream", NameOf(id))
            : Results.NotFound();

    private static async Task<IResult> ExportManyAsync(HttpRequest request, IWorkflowInstances instances)
    {
        var files = new List<(string, byte[])>();
        foreach (var id in (await Body.ReadAsync<BulkRequest>(request)).Ids)
            if (await FileOfAsync(id, instances, request.HttpContext) is { } file)
                files.Add((NameOf(id), file));
        return ElsaJson.Zip(files, "workflow-instances.zip");
    }

    private static async Task<byte[]?> FileOfAsync(string id, IWorkflowInstances instances, HttpContext context)
    {
        if (await instances.StateAsync(id, context.RequestAborted) is not { } state)
            return null;

        var file = new JsonObject { ["WorkflowState"] = ReferencedJson.Of(context.User.Shown(state)) };
        return Encoding.UTF8.GetBytes(file.ToJsonString(RuntimeJson.Indented));
    }

    private static string NameOf(string id) => $"workflow-instance-{id}.json";

    private static object Summary(WorkflowInstance instance) => new
    {
        instance.Id,
        instance.DefinitionId,
        instance.DefinitionVersionId,
        instance.Version,
        instance.Status,
        instance.SubStatus,
        instance.CorrelationId,
        instance.Name,
        instance.IncidentCount,
        instance.CreatedAt,
        instance.UpdatedAt,
        instance.FinishedAt,
    };

    private static JsonObject Whole(WorkflowInstance instance, JsonObject state) =>
        ElsaJson.Of(
            Summary(instance),
            ("isExecuting", instance.SubStatus == WorkflowSubStatus.Executing),
            ("isSystem", false),
            ("workflowState", state));
}

/// <summary>Elsa's instance files have a <c>$id</c> in each object, and the items of lists in <c>$values</c>.</summary>
internal sealed class ReferencedJson
{
    private int _last;

    public static JsonNode? Of(JsonNode? node) => new ReferencedJson().Copy(node);

    private JsonNode? Copy(JsonNode? node)
    {
        if (node is not (JsonObject or JsonArray))
            return node?.DeepClone();
        var copy = new JsonObject { ["$id"] = (++_last).ToString(CultureInfo.InvariantCulture) };
        if (node is JsonArray list)
            copy["$values"] = new JsonArray([.. list.Select(Copy)]);
        else
            foreach (var (name, value) in node.AsObject())
                copy[name] = Copy(value);
        return copy;
    }
}

internal sealed record InstanceListRequest(
    int? Page, int? PageSize, string? SearchTerm, string? DefinitionId, IReadOnlyList<string>? DefinitionIds, string? CorrelationId,
    int? Version, bool? HasIncidents, WorkflowStatus? Status, WorkflowSubStatus? SubStatus, InstanceOrder? OrderBy,
    OrderDirection? OrderDirection)
{
    public IReadOnlyList<WorkflowStatus>? Statuses { get; init; }

    public IReadOnlyList<WorkflowSubStatus>? SubStatuses { get; init; }

    public IReadOnlyList<TimeFilter>? TimestampFilters { get; init; }

    public string? ParentInstanceId { get; init; }

    public static InstanceListRequest Of(HttpRequest request) => new(
        request.Number("page"), request.Number("pageSize"), request.Text("searchTerm"), request.Text("definitionId"),
        request.Texts("definitionIds"), request.Text("correlationId"), request.Number("version"), request.Flag("hasIncidents"),
        request.Choice<WorkflowStatus>("status"), request.Choice<WorkflowSubStatus>("subStatus"), request.Choice<InstanceOrder>("orderBy"),
        request.Choice<OrderDirection>("orderDirection"))
    {
        ParentInstanceId = request.Text("parentInstanceId"),
    };

    public InstanceFilter ToFilter()
    {
        var (skip, take) = Query.Page(Page, PageSize);
        return new InstanceFilter
        {
            SearchTerm = SearchTerm,
            DefinitionId = string.IsNullOrEmpty(DefinitionId) ? null : DefinitionId,
            DefinitionIds = DefinitionIds ?? [],
            CorrelationId = string.IsNullOrEmpty(CorrelationId) ? null : CorrelationId,
            ParentInstanceId = ParentInstanceId,
            Version = Version,
            HasIncidents = HasIncidents,
            Status = Status,
            Statuses = Statuses ?? [],
            SubStatuses = [.. SubStatuses ?? [], .. SubStatus is { } one ? new[] { one } : []],
            Times = TimestampFilters ?? [],
            OrderBy = OrderBy ?? InstanceOrder.Created,
            Ascending = OrderDirection == Requests.OrderDirection.Ascending,
            Skip = skip,
            Take = take,
        };
    }
}
