using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Elsa.Requests;
using Masterplan.Host.Elsa.Runs;
using Masterplan.Host.Setup;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Api;

internal sealed class WorkflowRequests(
    HttpRoutes routes, WaitingRuns waiting, RunAnswers answers, ClusterRequests clusters, WaitFilter waits)
{
    public const string Base = "/workflows";

    public static void Map(IEndpointRouteBuilder app) =>
        app.Map(Base + "/{**path}", (HttpContext context, WorkflowRequests requests) => requests.AnswerAsync(context))
            .AddEndpointFilter<RefusalFilter>().AllowAnonymous().WithMetadata(new AuditedAttribute());

    public static IResult? Refusal(ClaimsPrincipal user, AccessRole? role, string? workflow = null)
    {
        if (role is null || user.MayCall(workflow, role.Value))
            return null;
        if (user.Identity is { IsAuthenticated: true })
            return Results.Problem(user.Refusal(role.Value), statusCode: StatusCodes.Status403Forbidden);
        return Results.Challenge();
    }

    private static IResult Missing(PathString path, HttpContext context) =>
        HttpMethods.IsPost(context.Request.Method) && context.User.IsAtLeast(AccessRole.Viewer)
            && Operation.Find(path.ToString().Trim('/')) is { Id: var id }
            ? Problems.Of(StatusCodes.Status404NotFound, $"The workflow '{id}' is retracted, or no longer answers at this path. "
                + $"Publish it in Studio, or take the shipped version: masterplan workflows take {id}", exitCode: ExitCodes.BadInput)
            : Results.NotFound();

    private async Task<IResult> AnswerAsync(HttpContext context)
    {
        context.Request.Path.StartsWithSegments(Base, out var path);
        var (instanceId, correlationId) = (Named(context.Request, "X-Workflow-Instance-ID", "workflowInstanceId"),
            Named(context.Request, "X-Correlation-ID", "correlationId"));
        if ((instanceId ?? correlationId) is not null && await waiting.AnswerAsync(context, path, instanceId, correlationId) is { } resumed)
            return resumed;
        if (await routes.FindAsync(path, context.Request.Method, context.RequestAborted) is not { } found)
            return await waiting.AnswerAsync(context, path, instanceId, correlationId) ?? Missing(path, context);
        if (Refusal(context.User, found.Route.Role, found.Start.DefinitionId) is { } refusal)
            return refusal;
        var request = await RequestReader.ReadAsync(context.Request, found.Values, IdentityGenerator.GenerateId());
        if (Operation.Find(found.Start.DefinitionId) is not { } workflow)
            return await StartOwnAsync(found.Start, await WebhookCall.OfAsync(request, context), context);
        if (request.Content is RawJson large)
            request = request with { Content = JsonNode.Parse(large.Utf8.Span) };

        var start = Start(found.Start, request, context.Request);
        if ((PreferredWait.Of(context.Request) ?? found.Start.Endpoint.RequestTimeout) is not { } longest)
            return await clusters.AnswerAsync(workflow, start, request, context);

        return (IResult)(await waits.AfterAsync(context, longest, StartAsync))!;

        async ValueTask<object?> StartAsync() => await clusters.AnswerAsync(workflow, start, request, context);
    }

    private async Task<IResult> StartOwnAsync(HttpStart trigger, WebhookCall call, HttpContext context)
    {
        if (call.ReasonToIgnore(trigger.Endpoint) is { } reason)
        {
            AuditTrail.Describe($"Ignore a request for '{trigger.DefinitionId}'");
            return ElsaJson.Json(new { Ignored = reason });
        }

        AuditTrail.Describe($"Start '{trigger.DefinitionId}' version {trigger.Version}");
        var inputs = await InputsAsync(trigger, call, context);
        var cluster = References.Text(inputs[RunInput.ClusterName]);
        context.Concerns(cluster);

        var start = Start(trigger, call.Request, context.Request);
        start = start with { CorrelationId = start.CorrelationId ?? cluster };
        foreach (var (name, value) in inputs)
            start.Input.TryAdd(name, value);

        // A signature does not cover Idempotency-Key, so the header must not make a replay look new.
        var isSigned = context.Request.Headers.ContainsKey(ApiKeyHandler.SignatureHeader);
        if ((isSigned || start.IdempotencyKey is null) && call.Identity(trigger.Endpoint) is { } delivery)
            start = start with { IdempotencyKey = $"{trigger.DefinitionId} {delivery}" };

        return await answers.StartAsync(context, call, start, trigger.Endpoint.RequestTimeout, cluster);
    }

    private static async Task<JsonObject> InputsAsync(
        HttpStart trigger, WebhookCall call, HttpContext context)
    {
        if (trigger.Endpoint.InputFields is null)
            return [];

        var (services, token) = (context.RequestServices, context.RequestAborted);
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var workflow = await definitions.FindByVersionIdAsync(trigger.VersionId, token)
            ?? throw new DefinitionNotFoundException(trigger.DefinitionId, "published");
        return await new RequestInputs(workflow, trigger.Endpoint, call).ReadAsync(services, token);
    }

    private static StartRequest Start(HttpStart start, HttpRequestData data, HttpRequest request) => new(start.DefinitionId)
    {
        DefinitionVersionId = start.VersionId,
        TriggerActivityId = start.ActivityId,
        CorrelationId = Named(request, "X-Correlation-ID", "correlationId"),
        IdempotencyKey = request.Headers["Idempotency-Key"].ToString() is { Length: > 0 } key ? $"{start.DefinitionId} {key}" : null,
        Input = data.ToInput(),
    };

    private static string? Named(HttpRequest request, string header, string parameter) =>
        request.Headers[header].FirstOrDefault() is { Length: > 0 } value ? value
            : request.Query[parameter].FirstOrDefault() is { Length: > 0 } asked ? asked : null;
}

internal sealed class WaitingRuns(IHttpWaits waits, IWorkflowInstances instances, RunAnswers answers, RunAccess access)
{
    public async Task<IResult?> AnswerAsync(HttpContext context, PathString path, string? instanceId, string? correlationId)
    {
        var found = (await waits.WaitsAsync(instanceId, correlationId, context.RequestAborted))
            .Select(wait => (Wait: wait, Route: new HttpRoute(wait.Endpoint)))
            .Select(item => (item.Wait, item.Route, Values: item.Route.Match(path, context.Request.Method)))
            .Where(item => item.Values is not null)
            .OrderBy(item => item.Route.FreeParts)
            .ToList();
        if (found.Count == 0)
            return null;
        var (wait, route, values) = found[0];
        var run = await instances.FindAsync(wait.InstanceId, context.RequestAborted);
        if (WorkflowRequests.Refusal(context.User, route.Role, run?.DefinitionId) is { } refusal)
            return refusal;
        if (route.Role >= AccessRole.Operator)
            await access.RequireAsync(wait.InstanceId, context.RequestAborted);
        if (found.TakeWhile(item => item.Route.FreeParts == route.FreeParts).Sum(item => item.Wait.Runs) > 1)
            throw new RequestRefusedException(RequestRefusedException.General,
                "More than one run waits for this request. Name the one that is meant: X-Workflow-Instance-ID, or X-Correlation-ID.");
        var data = await RequestReader.ReadAsync(context.Request, values!, IdentityGenerator.GenerateId());
        var call = await WebhookCall.OfAsync(data, context);
        return await answers.ResumeAsync(context, call, wait.InstanceId, wait.BookmarkId, route.Timeout);
    }
}
