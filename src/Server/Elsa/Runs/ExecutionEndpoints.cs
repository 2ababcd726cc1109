using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Elsa.Runs;

internal static class ExecutionEndpoints
{
    private const int MostAtOnce = 1_000;

    public static void MapExecution(this IEndpointRouteBuilder api)
    {
        var steering = api.MapGroup("").Demand(AccessRole.Operator).WithMetadata(new ChecksClustersAttribute());
        steering.MapGet("/workflow-definitions/{definitionId}/execute",
                (string definitionId, HttpContext context) => ExecuteAsync(definitionId, ExecuteRequest.Of(context.Request), context))
            .WithMetadata(new AuditedAttribute());
        steering.MapPost("/workflow-definitions/{definitionId}/execute", async (string definitionId, HttpContext context) =>
            await ExecuteAsync(definitionId, await Body.ReadAsync<ExecuteRequest>(context.Request), context));
        steering.MapPost("/workflow-definitions/{definitionId}/plan", PlanAsync).ForPlans();
        steering.MapPost("/workflow-definitions/{definitionId}/dispatch", DispatchAsync);
        steering.MapPost("/workflow-definitions/{definitionId}/bulk-dispatch", DispatchManyAsync);
    }

    /// <summary>Studio reads the two headers. The state is for other clients.</summary>
    private static async Task<IResult> ExecuteAsync(string definitionId, ExecuteRequest body, HttpContext context)
    {
        context.Response.Headers["x-elsa-workflow-cannot-start"] = bool.TrueString;
        if (await FindAsync(definitionId, body, context) is not { } definition)
            return Results.NotFound();

        var (services, token) = (context.RequestServices, context.RequestAborted);
        var started = await services.GetRequiredService<FirstExecution>()
            .AwaitAsync(() => StartAsync(definition, body, count: 1, context), bookmark: null, answer: null, token);
        context.Response.Headers["x-elsa-workflow-instance-id"] = started.Run;
        context.Response.Headers["x-elsa-workflow-cannot-start"] = bool.FalseString;

        var instances = services.GetRequiredService<IWorkflowInstances>();
        return new LateJson(async () => new { WorkflowState = await instances.StateAsync(started.Run, token) });
    }

    /// <summary>Takes the request of a start, and changes nothing. A workflow that reaches no cluster has no lines.</summary>
    private static async Task<IResult> PlanAsync(string definitionId, HttpContext context)
    {
        var body = await Body.ReadAsync<ExecuteRequest>(context.Request);
        if (await FindAsync(definitionId, body, context) is not { } definition)
            return Results.NotFound();

        var (services, token) = (context.RequestServices, context.RequestAborted);
        var start = StartOf(definition, body, services);
        await services.GetRequiredService<RunAccess>().RequireStartAsync(context.Sender(definitionId, body), start, token);
        return ElsaJson.Json(await StartPlan.ReadAsync(definition, start, context.User.IsAtLeast(AccessRole.Admin), services, token));
    }

    private static async Task<IResult> DispatchAsync(string definitionId, HttpContext context)
    {
        var body = await Body.ReadAsync<ExecuteRequest>(context.Request);
        if (await FindAsync(definitionId, body, context) is not { } definition)
            return Results.NotFound();

        var started = await StartAsync(definition, body, count: 1, context);
        return ElsaJson.Json(new { WorkflowInstanceId = started.Run });
    }

    private static async Task<IResult> DispatchManyAsync(string definitionId, HttpContext context)
    {
        var body = await Body.ReadAsync<ExecuteRequest>(context.Request);
        if (body.Count is not (> 0 and <= MostAtOnce))
            throw new RequestRefusedException("count", $"The count is a number from 1 to {MostAtOnce}.");
        if (await FindAsync(definitionId, body, context) is not { } definition)
            return Results.NotFound();

        var started = await StartAsync(definition, body, body.Count.Value, context);
        return ElsaJson.Json(new { WorkflowInstanceIds = started.Runs });
    }

    private static Task<WorkflowDefinition?> FindAsync(string definitionId, ExecuteRequest body, HttpContext context) =>
        context.RequestServices.GetRequiredService<IWorkflowDefinitions>()
            .FindAsync(definitionId, Versions.Of(body.VersionOptions, VersionOptions.Published), context.RequestAborted);

    private static async Task<Receipt> StartAsync(WorkflowDefinition definition, ExecuteRequest body, int count, HttpContext context)
    {
        var services = context.RequestServices;
        var sender = context.Sender(definition.DefinitionId, body);
        var started = await services.GetRequiredService<RunStarting>()
            .StartAsync(sender, () => Task.FromResult(Prepare(definition, body, count, context)), context.RequestAborted);
        context.Concerns(started.Cluster ?? body.CorrelationId, string.Join(' ', started.Runs));
        return started;
    }

    private static RunRequest Prepare(WorkflowDefinition definition, ExecuteRequest body, int count, HttpContext context)
    {
        var services = context.RequestServices;
        var start = StartOf(definition, body, services);
        var isOperation = StartChecks.IsOperationOfCluster(start);
        if (!isOperation)
            AuditTrail.Describe($"Start {DefinitionAudit.Title(definition)}");
        if (context.Request.Text(Answer.PlanParameter) is not { Length: > 0 } shown)
            return new(start) { Count = count };

        return new(start) { Count = count, Answer = new(AcceptsAll: false, shown), ReadPlan = isOperation ? null : ReadPlanAsync };

        async Task<PlanOutline> ReadPlanAsync() =>
            (await services.GetRequiredService<RunPreviews>().ReadVersionAsync(start, context.RequestAborted)).OutlineOfAll();
    }

    private static StartRequest StartOf(WorkflowDefinition definition, ExecuteRequest body, IServiceProvider services)
    {
        var id = definition.DefinitionId;
        if (IsInternal(definition, services.GetRequiredService<Release>()))
        {
            Caller.Require("");
            var operations = string.Join(", ", Operation.Ids);
            throw new ConfigurationException($"The workflow '{id}'", "",
                "It is a part of others, which check what is asked for and take the cluster's locks first. "
                    + $"Start one of those: {operations}.");
        }

        services.GetRequiredService<VersionChecks>().Require(definition);
        return new(id)
        {
            DefinitionVersionId = definition.Id,
            CorrelationId = body.CorrelationId,
            Name = body.Name,
            TriggerActivityId = body.TriggerActivityId,
            Input = body.Values(),
        };
    }

    /// <summary>An edited workflow of the first release has no such property, and takes that of the shipped version.</summary>
    private static bool IsInternal(WorkflowDefinition definition, Release release)
    {
        static JsonNode? Property(JsonObject? document) => (document?["customProperties"] as JsonObject)?["internal"];
        return Property(definition.Document) is null
            ? References.IsTrue(Property(release.Find(definition.DefinitionId)?.Document))
            : definition.IsInternal;
    }
}

/// <summary>It is read when it is sent, so it is current after a caller's wait.</summary>
internal sealed record LateJson(Func<Task<object>> ReadAsync) : IResult
{
    public async Task ExecuteAsync(HttpContext httpContext) => await ElsaJson.Json(await ReadAsync()).ExecuteAsync(httpContext);
}

internal sealed record ExecuteRequest(
    string? CorrelationId, string? TriggerActivityId, string? VersionOptions, string? Name, JsonObject? Input, int? Count)
{
    public static ExecuteRequest Of(HttpRequest request) =>
        new(request.Text("correlationId"), request.Text("triggerActivityId"), request.Text("versionOptions"), null, null, null);

    public Dictionary<string, object?> Values() =>
        Input is null ? [] : RuntimeJson.Deserialize<Dictionary<string, object?>>(Input.ToJsonString())!;
}
