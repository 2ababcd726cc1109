using Masterplan.Operations.Access;
using Masterplan.Operations.Steering;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Elsa.Runs;

internal static class StimulusEndpoints
{
    public static void MapStimuli(this IEndpointRouteBuilder api)
    {
        api.MapMethods("/bookmarks/resume", [HttpMethods.Get, HttpMethods.Post], RefuseToken).AllowAnonymous();
        var steering = api.MapGroup("").Demand(AccessRole.Operator);
        steering.MapPost("/events/{name}/trigger", PublishAsync);
        steering.MapPost("/tasks/{taskId}/complete", CompleteAsync);
    }

    private static async Task<IResult> CompleteAsync(string taskId, HttpContext context, RunSteering steering)
    {
        var body = await Body.ReadAsync<TaskRequest>(context.Request);
        await steering.CompleteTaskAsync(context.Steerer(body), taskId, body.Result);
        return Results.Ok();
    }

    [ChecksClusters]
    private static async Task<IResult> PublishAsync(string name, HttpContext context, RunSteering steering)
    {
        if (name.StartsWith("Masterplan.", StringComparison.OrdinalIgnoreCase))
            throw new RequestRefusedException(nameof(name),
                $"'{name}' is an event of Masterplan's own, which nobody publishes from outside.");
        var body = await Body.ReadAsync<EventRequest>(context.Request);
        await steering.PublishEventAsync(context.Steerer(body), name, body.Input, body.CorrelationId, body.WorkflowInstanceId);
        return Results.Ok();
    }

    /// <summary>This server issues no tokens for bookmarks.</summary>
    private static IResult RefuseToken() => throw new RequestRefusedException(RequestRefusedException.General, "The token is not valid.");

    private sealed record EventRequest(string? CorrelationId, string? WorkflowInstanceId, JsonNode? Input);

    private sealed record TaskRequest(JsonNode? Result);
}
