using Masterplan.Activities.Steps;
using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Steering;
using Masterplan.Host.Elsa.Definitions;
using Masterplan.Host.Elsa.Definitions.Shipped;
using Masterplan.Host.Elsa.Requests;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Elsa.Runs;

internal static class ExecutionEndpoints
{
    private const int MostAtOnce = 1_000;

    public static void MapExecution(this IEndpointRouteBuilder api)
    {
        var steering = api.MapGroup("").Demand(AccessRole.Operator).WithMetadata(new ChecksClustersAttribute());
        steering.MapGet("/workflow-definitions/{definitionId}/execute",
            (string definitionId, HttpContext context, Starter starter, FirstExecution first, IWorkflowInstances instances) =>
            ExecuteAsync(definitionId, ExecuteRequest.Of(context.Request), context, starter, first, instances))
                .WithMetadata(new AuditedAttribute());
        steering.MapPost("/workflow-definitions/{definitionId}/execute",
            async (string definitionId, HttpContext context, Starter starter, FirstExecution first, IWorkflowInstances instances) =>
            await ExecuteAsync(definitionId, await Body.ReadAsync<ExecuteRequest>(context.Request), context, starter, first, instances));
        steering.MapPost("/workflow-definitions/{definitionId}/dispatch", DispatchAsync);
        steering.MapPost("/workflow-definitions/{definitionId}/bulk-dispatch", DispatchManyAsync);
    }

    /// <summary>Studio reads the two headers. The state is for other clients.</summary>
    private static async Task<IResult> ExecuteAsync(string definitionId, ExecuteRequest body, HttpContext context, Starter starter,
        FirstExecution first, IWorkflowInstances instances)
    {
        context.Response.Headers["x-elsa-workflow-cannot-start"] = bool.TrueString;
        if (await starter.PrepareAsync(definitionId, body, context) is not { } request)
            return Results.NotFound();
        var id = await first.StartAsync(request, context.RequestAborted);
        context.Concerns(request.CorrelationId, id);
        context.Response.Headers["x-elsa-workflow-instance-id"] = id;
        context.Response.Headers["x-elsa-workflow-cannot-start"] = bool.FalseString;
        return new LateJson(async () => new { WorkflowState = await instances.StateAsync(id, context.RequestAborted) });
    }

    private static async Task<IResult> DispatchAsync(string definitionId, HttpContext context, Starter starter, IWorkflowRuntime runtime)
    {
        if (await starter.PrepareAsync(definitionId, await Body.ReadAsync<ExecuteRequest>(context.Request), context) is not { } start)
            return Results.NotFound();
        var id = await runtime.StartAsync(start, context.RequestAborted);
        context.Concerns(start.CorrelationId, id);
        return ElsaJson.Json(new { WorkflowInstanceId = id });
    }

    private static async Task<IResult> DispatchManyAsync(
        string definitionId, HttpContext context, Starter starter, IWorkflowRuntime runtime)
    {
        var body = await Body.ReadAsync<ExecuteRequest>(context.Request);
        if (body.Count is not (> 0 and <= MostAtOnce))
            throw new RequestRefusedException("count", $"The count is a number from 1 to {MostAtOnce}.");
        if (await starter.PrepareAsync(definitionId, body, context) is not { } start)
            return Results.NotFound();
        var ids = await runtime.StartManyAsync(start, body.Count.Value, context.RequestAborted);
        context.Concerns(start.CorrelationId, string.Join(' ', ids));
        return ElsaJson.Json(new { WorkflowInstanceIds = ids });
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

internal sealed class Starter(IWorkflowDefinitions definitions, ClusterRuns clusters, Release release, WorkflowAccess access)
{
    public async Task<StartRequest?> PrepareAsync(string definitionId, ExecuteRequest request, HttpContext context)
    {
        var cancellationToken = context.RequestAborted;
        if (await definitions.FindAsync(definitionId, Versions.Of(request.VersionOptions, VersionOptions.Published),
            cancellationToken) is not { } definition)
            return null;
        await access.CheckStartAsync(context.User, definition, request.TriggerActivityId, cancellationToken);
        var input = new RunInput(request.Values());
        Caller.Require(ClustersOf(definition, input));
        if (IsInternal(definition))
            throw new ConfigurationException(
                $"The workflow '{definitionId}'", "", $"It is a part of others, which check what is asked "
                    + $"for and take the cluster's locks first. Start one of those: {string.Join(", ", Operation.Ids)}.");
        var faults = definition.IsPublished ? [] : definitions.Validate(definition.Document.ToJsonString());
        if (faults.Count > 0)
            throw new DefinitionException(definitionId, faults);
        var start = new StartRequest(definitionId)
        {
            DefinitionVersionId = definition.Id,
            CorrelationId = request.CorrelationId,
            Name = request.Name,
            TriggerActivityId = request.TriggerActivityId,
            Input = input.Values,
        };
        var operation = Operation.Find(definitionId);
        if (operation is null || (operation.ServesAll && input.Cluster.Length == 0))
        {
            if (operation is not null)
                clusters.CheckForAll(definitionId, input);
            AuditTrail.Describe($"Start {DefinitionAudit.Title(definition)}");
            return start;
        }

        var isAdmin = context.User.IsAtLeast(AccessRole.Admin);
        await clusters.CheckAsync(definitionId, input, isAdmin, cancellationToken);
        return await clusters.OfClusterAsync(start, isAdmin, cancellationToken);
    }

    /// <summary>A shipped workflow without a cluster works on all. The steps of a user's workflow check those that it computes.</summary>
    private IEnumerable<string> ClustersOf(WorkflowDefinition definition, RunInput input)
    {
        if (release.Find(definition.DefinitionId) is not null)
            return [Operation.Find(definition.DefinitionId) is null ? "" : input.Cluster];
        return ClusterSteps.Named(definition.Document["root"]).Append(input.Cluster).Where(cluster => cluster.Length > 0);
    }

    /// <summary>An edited workflow of the first release has no such property, and takes that of the shipped version.</summary>
    private bool IsInternal(WorkflowDefinition definition)
    {
        static JsonNode? Property(JsonObject? document) => (document?["customProperties"] as JsonObject)?["internal"];
        return Property(definition.Document) is null
            ? References.IsTrue(Property(release.Find(definition.DefinitionId)?.Document))
            : definition.IsInternal;
    }
}

/// <summary>Starts or resumes a run, and waits until it ends or suspends, but not long.</summary>
internal sealed class FirstExecution(IWorkflowRuntime runtime, IWorkflowInstances instances, IRunEvents events, TimeProvider clock)
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    public Task<string> StartAsync(
        StartRequest request, CancellationToken cancellationToken, TimeSpan? longest = null, Action<string>? started = null) => AwaitAsync(
        async () =>
        {
            var id = await runtime.StartAsync(request, cancellationToken);
            started?.Invoke(id);
            // Only a run that an earlier request has started may have settled before anyone listened.
            return (id, request.IdempotencyKey is not null && await HasSettledAsync(id, cancellationToken));
        },
        bookmark: null,
        longest,
        cancellationToken);

    public Task<string> ResumeAsync(string instanceId, string bookmarkId, Dictionary<string, object?> input,
        CancellationToken cancellationToken) => AwaitAsync(
        async () => (instanceId, HasSettled: !await runtime.TriggerBookmarkAsync(bookmarkId, input, cancellationToken)),
        bookmarkId,
        longest: null,
        cancellationToken);

    private async Task<string> AwaitAsync(Func<Task<(string Id, bool HasSettled)>> begin, string? bookmark, TimeSpan? longest,
        CancellationToken cancellationToken)
    {
        using var subscription = events.Subscribe(happened => happened.ActivityId is null && happened.EventName != "WorkflowStarted");
        var (id, hasSettled) = await begin();
        using var limit = new CancellationTokenSource(longest ?? Longest, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            if (!hasSettled)
                await foreach (var happened in subscription.ReadAllAsync(either.Token))
                    if (happened.InstanceId == id && (bookmark is null || await HasSettledAfterAsync(id, bookmark, cancellationToken)))
                        break;
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            // It continues by itself; the caller has its id.
        }

        return id;
    }

    /// <summary>A bookmark is stored before the event of its suspension is published, so that event may still arrive.</summary>
    private async Task<bool> HasSettledAfterAsync(string id, string bookmark, CancellationToken cancellationToken) =>
        (await instances.BookmarksAsync(id, cancellationToken)).All(one => one.Id != bookmark)
        && await HasSettledAsync(id, cancellationToken);

    private async Task<bool> HasSettledAsync(string id, CancellationToken cancellationToken) =>
        await instances.FindAsync(id, cancellationToken) is { } instance
            && (instance.Status == WorkflowStatus.Finished || instance.SubStatus == WorkflowSubStatus.Suspended);
}
