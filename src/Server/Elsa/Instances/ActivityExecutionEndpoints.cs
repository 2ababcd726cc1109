using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Instances;

internal static class ActivityExecutionEndpoints
{
    public static void MapActivityExecutions(this IEndpointRouteBuilder api)
    {
        api.MapPost("/activity-executions/report", ReportAsync);
        api.MapGet("/activity-executions/list", async (HttpRequest request, IWorkflowInstances instances) =>
            ElsaJson.List([.. (await ListAsync(request, instances)).Select(ActivityExecutionModel.Whole)]));
        api.MapGet("/activity-execution-summaries/list", async (HttpRequest request, IWorkflowInstances instances) =>
            ElsaJson.List([.. (await ListAsync(request, instances)).Select(ActivityExecutionModel.Summary)]));
        api.MapGet("/activity-executions/count", async (HttpRequest request, IWorkflowInstances instances) =>
            ElsaJson.Json(new { (await ListAsync(request, instances)).Count }));
        api.MapGet("/activity-executions/by-id",
            (HttpRequest request, IRunHistory history, CancellationToken token) => FindAsync(request.Text("id") ?? "", history, token));
        api.MapGet("/activity-executions/{id}", FindAsync);
        api.MapGet("/activity-executions/{id}/call-stack", CallStackAsync);
    }

    private static Task<IReadOnlyList<ActivityExecutionRecord>> ListAsync(HttpRequest request, IWorkflowInstances instances) =>
        instances.ExecutionsAsync(
            request.Text("workflowInstanceId")
                ?? throw new RequestRefusedException("workflowInstanceId", "The query parameter 'workflowInstanceId' is missing."),
            request.Text("activityNodeId"), request.Flag("completed"), request.HttpContext.RequestAborted);

    private static async Task<IResult> ReportAsync(HttpRequest request, IRunHistory history, CancellationToken cancellationToken)
    {
        var body = await Body.ReadAsync<ReportRequest>(request);
        var stats = await history.StatsAsync(body.WorkflowInstanceId, body.ActivityNodeIds, cancellationToken);
        return ElsaJson.Json(new { Stats = stats.Select(ActivityExecutionModel.Stats) });
    }

    private static async Task<IResult> FindAsync(string id, IRunHistory history, CancellationToken cancellationToken) =>
        await history.FindExecutionAsync(id, cancellationToken) is { } record ? ElsaJson.Json(ActivityExecutionModel.Whole(record))
            : Results.NotFound();

    private static async Task<IResult> CallStackAsync(string id, IRunHistory history, CancellationToken cancellationToken)
    {
        var stack = new List<ActivityExecutionRecord>();
        for (var next = id; next is not null
            && await history.FindExecutionAsync(next, cancellationToken) is { } record; next = record.ParentId)
            stack.Insert(0, record);
        return stack.Count == 0 ? Results.NotFound()
            : ElsaJson.Json(new { ActivityExecutionId = id, Items = stack.Select(ActivityExecutionModel.Whole), TotalCount = stack.Count });
    }

    private sealed record ReportRequest
    {
        public string WorkflowInstanceId { get; init; } = "";

        public IReadOnlyList<string> ActivityNodeIds { get; init => field = value ?? []; } = [];
    }
}

internal static class ActivityExecutionModel
{
    public static JsonObject Summary(ActivityExecutionRecord record) => ElsaJson.Of(
        record with { Inputs = null, Outputs = null, Payload = null, Outcomes = null, Exception = null },
        ("workflowInstanceId", record.InstanceId),
        ("activityNodeId", record.NodeId),
        ("metadata", EmptyMap()),
        ("activityName", record.ActivityName ?? record.DisplayName),
        ("aggregateFaultCount", record.Status == ActivityStatus.Faulted ? 1 : 0));

    public static JsonObject Whole(ActivityExecutionRecord record)
    {
        var model = Summary(record);
        model["activityState"] = Parsed(record.Inputs) ?? new JsonObject();
        model["outputs"] = Parsed(record.Outputs) ?? new JsonObject();
        model["payload"] = Payload(record);
        model["properties"] = EmptyMap();
        model["callStackDepth"] = record.NodeId.Count(character => character == ':');
        if (Parsed(record.Exception) is { } exception)
            model["exception"] = exception;
        if (record.ParentId is { } parent)
        {
            model["schedulingActivityExecutionId"] = parent;
            model["schedulingActivityId"] = record.NodeId.Split(':')[^2];
        }

        return model;
    }

    public static JsonObject Stats(ActivityStats stats) => ElsaJson.Of(stats, ("metadata", EmptyMap()));

    private static JsonObject Payload(ActivityExecutionRecord record)
    {
        var payload = Parsed(record.Payload) as JsonObject ?? [];
        if (Parsed(record.Outcomes) is { } outcomes)
            payload["Outcomes"] = outcomes;
        return payload;
    }

    private static JsonNode? Parsed(string? json) => json is null ? null : JsonNode.Parse(json);

    /// <summary>Elsa's clients expect a type name in maps.</summary>
    private static JsonObject EmptyMap() => new() { ["_type"] = "ObjectMap" };
}
