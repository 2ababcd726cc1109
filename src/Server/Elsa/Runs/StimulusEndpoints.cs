using Masterplan.Host.Access;
using Masterplan.Host.Elsa.Requests;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Elsa.Runs;

internal static class StimulusEndpoints
{
    public static void MapStimuli(this IEndpointRouteBuilder api)
    {
        api.MapMethods("/bookmarks/resume", [HttpMethods.Get, HttpMethods.Post], RefuseToken).AllowAnonymous();
        var steering = api.MapGroup("").Demand(AccessRole.Operator);
        steering.MapPost("/events/{name}/trigger", PublishAsync);
        steering.MapPost("/tasks/{taskId}/complete", async (string taskId, HttpRequest request, IWorkflowRuntime runtime,
            WorkflowAccess access) =>
        {
            await access.CheckTaskAsync(request.HttpContext.User, taskId, request.HttpContext.RequestAborted);
            var body = await Body.ReadAsync<TaskRequest>(request);
            await runtime.TriggerBookmarkAsync(taskId, new Dictionary<string, object?> { [RunTask.ResultKey] = body.Result });
            return Results.Ok();
        });
    }

    /// <summary>An event that names no run may reach the runs of any cluster.</summary>
    [ChecksClusters]
    private static async Task<IResult> PublishAsync(string name, HttpRequest request, IWorkflowRuntime runtime, RunAccess access)
    {
        if (name.StartsWith("Masterplan.", StringComparison.OrdinalIgnoreCase))
            throw new RequestRefusedException(nameof(name),
                $"'{name}' is an event of Masterplan's own, which nobody publishes from outside.");
        var body = await Body.ReadAsync<EventRequest>(request);
        if (body.WorkflowInstanceId is { } run)
            await access.RequireAsync(run, request.HttpContext.RequestAborted);
        else
            Caller.Require("");

        await runtime.PublishEventAsync(name, body.Input, body.CorrelationId, body.WorkflowInstanceId);
        return Results.Ok();
    }

    /// <summary>This server issues no tokens for bookmarks.</summary>
    private static IResult RefuseToken() => throw new RequestRefusedException(RequestRefusedException.General, "The token is not valid.");

    private sealed record EventRequest(string? CorrelationId, string? WorkflowInstanceId, JsonNode? Input);

    private sealed record TaskRequest(JsonNode? Result);
}
