using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Api;

internal sealed class WorkflowRequests(
    HttpRoutes routes,
    WaitingRuns waiting,
    RunAnswers answers,
    ClusterRequests clusters,
    WaitFilter waits,
    RunStarting starting,
    Receipts receipts)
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
        var match = await routes.FindAsync(path, context.Request.Method, context.RequestAborted);
        var mayContinue = match is null || ((instanceId ?? correlationId) is not null && !HasStarted(match.Value.Start, context.Request));
        if (mayContinue && await waiting.AnswerAsync(context, path, instanceId, correlationId) is { } resumed)
            return resumed;
        if (match is not { } found)
            return Missing(path, context);
        if (Refusal(context.User, found.Route.Role, found.Start.DefinitionId) is { } refusal)
            return refusal;
        var request = await RequestReader.ReadAsync(context.Request, found.Values, IdentityGenerator.GenerateId());
        if (Operation.Find(found.Start.DefinitionId) is not { } workflow)
            return await StartOwnAsync(found.Start, await WebhookCall.OfAsync(request, context), context);
        if (request.Content is RawJson large)
            request = request with { Content = JsonNode.Parse(large.Utf8.Span) };

        var start = Start(found.Start, request, context.Request);
        var key = context.Request.IdempotencyKey() is { } sent ? EndpointKeys.OfStart(workflow.Id, sent, request) : null;
        var sender = context.Sender(key) with { Endpoint = found.Start.Endpoint };
        if ((PreferredWait.Of(context.Request) ?? found.Start.Endpoint.RequestTimeout) is not { } longest)
            return await clusters.AnswerAsync(sender, workflow, start, request, context);

        return (IResult)(await waits.AfterAsync(context, longest, StartAsync))!;

        async ValueTask<object?> StartAsync() => await clusters.AnswerAsync(sender, workflow, start, request, context);
    }

    /// <summary>The repetition of a start must not continue its own run, which may now wait at the same address.</summary>
    private bool HasStarted(HttpStart trigger, HttpRequest request) => receipts.IsUsed(request.KeyName(trigger.DefinitionId));

    private async Task<IResult> StartOwnAsync(HttpStart trigger, WebhookCall call, HttpContext context)
    {
        if (call.ReasonToIgnore(trigger.Endpoint) is { } reason)
        {
            AuditTrail.Describe($"Ignore a request for '{trigger.DefinitionId}'");
            return ElsaJson.Json(new { Ignored = reason });
        }

        var sender = context.Sender(KeyOf(trigger, call, context.Request)) with { Endpoint = trigger.Endpoint };
        return await answers.StartAsync(context, call, trigger, StartAsync);

        async Task<Receipt> StartAsync()
        {
            try
            {
                return await starting.StartAsync(sender, () => PrepareOwnAsync(trigger, call, context), context.RequestAborted);
            }
            catch (MasterplanException refusal) when (refusal is SecretException or OldRecordsException)
            {
                // Senders repeat a delivery after a 5xx, or disable the webhook.
                throw new ConfigurationException($"The workflow '{trigger.DefinitionId}'", RunInput.ClusterName, refusal.Message);
            }
        }
    }

    /// <summary>A signature does not cover Idempotency-Key, so the header must not make a replay look new.</summary>
    private static RequestKey? KeyOf(HttpStart trigger, WebhookCall call, HttpRequest request)
    {
        if (!call.IsSigned && request.IdempotencyKey() is { } key)
            return EndpointKeys.OfStart(trigger.DefinitionId, key, call.Request);
        if (call.Identity(readsAlerts: trigger.Endpoint.InputFields is not null) is not { } delivery)
            return null;

        return call.IdentifiesItself
            ? EndpointKeys.OfDelivery(trigger.DefinitionId, delivery)
            : EndpointKeys.OfStart(trigger.DefinitionId, delivery, call.Request);
    }

    private static async Task<RunRequest> PrepareOwnAsync(HttpStart trigger, WebhookCall call, HttpContext context)
    {
        AuditTrail.Describe($"Start '{trigger.DefinitionId}' version {trigger.Version}");
        var inputs = await InputsAsync(trigger, call, context);
        var cluster = References.Text(inputs[RunInput.ClusterName]);
        context.Concerns(cluster);

        var start = Start(trigger, call.Request, context.Request);
        foreach (var (name, value) in inputs)
            start.Input.TryAdd(name, name == RunInput.ClusterName ? cluster : value);
        return new(start with { CorrelationId = start.CorrelationId ?? cluster });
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
        Input = data.ToInput(),
    };

    private static string? Named(HttpRequest request, string header, string parameter) =>
        request.Headers[header].FirstOrDefault() is { Length: > 0 } value ? value
            : request.Query[parameter].FirstOrDefault() is { Length: > 0 } asked ? asked : null;
}
