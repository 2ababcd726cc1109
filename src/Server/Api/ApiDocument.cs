using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;
using Microsoft.AspNetCore.Authorization;
using Microsoft.OpenApi;

namespace Masterplan.Server.Api;

internal static class ApiDocument
{
    public const string Name = "openapi";

    public static void AddApiDocument(this IServiceCollection services) => services.AddOpenApi(Name, options =>
    {
        // Generators of clients rely on this version; the default is a later one.
        options.OpenApiVersion = OpenApiSpecVersion.OpenApi3_1;
        options.ShouldInclude = description => description.RelativePath?.StartsWith("api/", StringComparison.Ordinal) == true;
        options.AddSchemaTransformer(new CodeComments());
        options.AddOperationTransformer((operation, context, _) =>
        {
            var demanded = context.Description.ActionDescriptor.EndpointMetadata.OfType<IAuthorizeData>().Select(demand => demand.Policy)
                .OfType<string>().ToList();
            operation.Description = demanded.Contains(AccessSchemes.AnyCaller)
                ? "For viewers and above, and for keys of the run's workflow."
                : Needs(demanded.Select(Enum.Parse<AccessRole>).Max());
            return Task.CompletedTask;
        });
        options.AddDocumentTransformer(async (document, context, cancellationToken) =>
        {
            document.Info = new OpenApiInfo
            {
                Title = "Masterplan", Version = typeof(ApiDocument).Assembly.GetName().Version!.ToString(3),
                Description = "Clusters, runs, what happens in them, and who did what.",
            };
            document.Servers?.Clear();
            var definitions = context.ApplicationServices.GetRequiredService<IWorkflowDefinitions>();
            foreach (var operation in Operation.All)
                if (await definitions.FindAsync(operation.Id, VersionOptions.Published, cancellationToken) is { } definition)
                    document.Paths.Add($"/workflows/{operation.Id}", Start(operation, definition.Document));
        });
    });

    private static string Needs(AccessRole role) =>
        $"For {role.ToString().ToLowerInvariant()}s{(role == AccessRole.Admin ? "" : " and above")}.";

    private static OpenApiPathItem Start(Operation workflow, JsonObject definition)
    {
        var key = new OpenApiParameter
        {
            Name = "Idempotency-Key", In = ParameterLocation.Header, Schema = new OpenApiSchema { Type = JsonSchemaType.String },
            Description = "A repeated request gets the same run, and the header Idempotent-Replayed. "
                + "Another request with this key gets 400.",
        };
        var prefer = new OpenApiParameter
        {
            Name = "Prefer", In = ParameterLocation.Header, Schema = new OpenApiSchema { Type = JsonSchemaType.String },
            Description = "With wait=SECONDS, the answer waits for the run, and has its result.",
        };
        var shownPlan = new OpenApiParameter
        {
            Name = Answer.PlanParameter, In = ParameterLocation.Query, Schema = new OpenApiSchema { Type = JsonSchemaType.String },
            Description = Answer.AboutPlanParameter,
        };
        var content = new Dictionary<string, IOpenApiMediaType>
        {
            ["application/json"] = new OpenApiMediaType { Schema = Inputs(workflow, definition) },
        };
        var operation = new OpenApiOperation
        {
            Summary = $"{definition["description"]} Answers with the run's id and links; a fault of the request starts nothing.",
            Description = Needs(AccessRole.Operator),
            Parameters = [key, prefer, shownPlan],
            RequestBody = new OpenApiRequestBody { Required = true, Content = content },
            Responses = new OpenApiResponses
            {
                ["200"] = Response("With a wait: the run has succeeded."),
                ["202"] = Response("Started: the run's id, and links to the run, its events, its cluster and its viewer."),
                ["400"] = Response("Every fault, under the path of its field. Losses that nobody has accepted are under acceptLosses."),
                ["409"] = Response("Another run of the cluster is under way; links say which."),
                ["500"] = Response("With a wait: the run has failed, is suspended, or was cancelled."),
            },
        };
        return new() { Operations = new() { [HttpMethod.Post] = operation } };
    }

    private static OpenApiResponse Response(string description) => new() { Description = description };

    private static OpenApiSchema Inputs(Operation workflow, JsonObject definition) => new()
    {
        Type = JsonSchemaType.Object,
        Required = RunInputReader.Required(workflow).Select(RunInputReader.Path).ToHashSet(),
        Properties = RunInputReader.OfOperation(definition["inputs"] as JsonArray)
            .ToDictionary(input => RunInputReader.Path((string)input["name"]!), IOpenApiSchema (input) => new OpenApiSchema
            {
                Type = (string?)input["type"] switch
                {
                    "Int32" => JsonSchemaType.Integer,
                    "Boolean" => JsonSchemaType.Boolean,
                    _ => JsonSchemaType.String,
                },
                Description = (string?)input["description"],
            }),
    };
}

internal static class ApiEndpoints
{
    public const string Document = $"/api/{ApiDocument.Name}.json";

    public static void MapApi(this IEndpointRouteBuilder app)
    {
        var api = app.MapGroup("/api").Demand(AccessRole.Viewer).AddEndpointFilter<ProblemFilter>();
        ((IEndpointConventionBuilder)api).Finally(BoundBodies.Check);
        api.MapClusters();
        api.MapRuns();
        api.MapHostChanges().MapSchedules();
        api.MapApprovals();
        api.MapHostChanges().MapNotifications();
        api.MapHostChanges().MapShippedWorkflows();
        api.MapHostChanges().MapWorkflowFiles();
        api.MapHostChanges().MapAccess();
        api.MapGet("/host", DescribeHost)
            .Answers<HostView>("The cloud that this host works on, the time on its clock, and the problems of its database.");
    }

    private static HostView DescribeHost(HostSetup setup, IStoreStatus store, TimeProvider clock) =>
        new(setup.Cloud?.IsRehearsal, clock.GetUtcNow()) { Problems = [.. DatabaseConditions.Of(store).Select(problem => problem.Text)] };

    public static RouteHandlerBuilder Audited(this RouteHandlerBuilder endpoint, string what, AccessRole role = AccessRole.Admin) =>
        endpoint.Demand(role).WithMetadata(new AuditedAttribute(what));

    public static RouteHandlerBuilder Answers<T>(this RouteHandlerBuilder endpoint, string summary, params int[] refusals) =>
        endpoint.WithSummary(summary).Produces<T>().Refuses(refusals);

    public static RouteHandlerBuilder Prints(this RouteHandlerBuilder endpoint, string type, string summary, params int[] refusals) =>
        endpoint.WithSummary(summary).Produces<string>(StatusCodes.Status200OK, type).Refuses(refusals);

    public static RouteHandlerBuilder Does(this RouteHandlerBuilder endpoint, string summary, params int[] refusals) =>
        endpoint.WithSummary(summary).Produces(StatusCodes.Status204NoContent).Refuses(refusals);

    public static RouteHandlerBuilder Refuses(this RouteHandlerBuilder endpoint, params int[] statuses) =>
        statuses.Aggregate(endpoint, (refusing, status) => refusing.ProducesProblem(status));
}

/// <summary>IsRehearsal is null for a host without a cloud.</summary>
internal sealed record HostView(bool? IsRehearsal, DateTimeOffset? Now)
{
    public IReadOnlyList<string> Problems { get; init; } = [];
}
