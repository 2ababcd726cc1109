using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Instances;

internal static class JournalEndpoints
{
    public static void MapJournal(this IEndpointRouteBuilder api)
    {
        api.MapGet("/workflow-instances/{id}/journal", (string id, HttpRequest request, IWorkflowInstances instances) =>
            ListAsync(id, new JournalRequest(), request, instances));
        api.MapPost("/workflow-instances/{id}/journal", async (string id, HttpRequest request, IWorkflowInstances instances) =>
            await ListAsync(id, await Body.ReadAsync<JournalRequest>(request), request, instances));
        api.MapGet("/workflow-instances/{id}/journal/{activityId}", LastAsync);
    }

    private static async Task<IResult> ListAsync(string id, JournalRequest body, HttpRequest request, IWorkflowInstances instances)
    {
        var (skip, take) = request.Page();
        var page = await instances.JournalAsync(
            id, body.ToFilter(), request.Number("skip") ?? skip, request.Number("take") ?? take, request.HttpContext.RequestAborted);
        return ElsaJson.Json(new { Items = page.Items.Select(Line), page.TotalCount });
    }

    private static async Task<IResult> LastAsync(
        string id, string activityId, IWorkflowInstances instances, CancellationToken cancellationToken)
    {
        var filter = new JournalFilter { ActivityIds = [activityId] };
        var count = (int)(await instances.JournalAsync(id, filter, 0, 0, cancellationToken)).TotalCount;
        var last = (await instances.JournalAsync(id, filter, Math.Max(0, count - 1), 1, cancellationToken)).Items;
        if (last is not [var entry] || await instances.FindAsync(id, cancellationToken) is not { } instance)
            return Results.NotFound();
        return ElsaJson.Json(ElsaJson.Of(Line(entry), ("workflowDefinitionId", instance.DefinitionId),
            ("workflowDefinitionVersionId", instance.DefinitionVersionId), ("workflowInstanceId", instance.Id),
            ("workflowVersion", instance.Version), ("activityNodeId", entry.NodeId)));
    }

    private static JsonObject Line(JournalEntry entry) =>
        ElsaJson.Of(entry, ("payload", entry.Payload is null ? null : JsonNode.Parse(entry.Payload) as JsonObject));

    private sealed record JournalRequest
    {
        public Wanted? Filter { get; init; }

        public JournalFilter ToFilter() => new()
        {
            ActivityIds = Filter?.ActivityIds ?? [],
            NodeIds = Filter?.ActivityNodeIds ?? [],
            ExcludedActivityTypes = Filter?.ExcludedActivityTypes ?? [],
            EventNames = Filter?.EventNames ?? [],
        };
    }

    private sealed record Wanted(
        IReadOnlyList<string>? ActivityIds,
        IReadOnlyList<string>? ActivityNodeIds,
        IReadOnlyList<string>? ExcludedActivityTypes,
        IReadOnlyList<string>? EventNames);
}
