using Masterplan.Operations.Access;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Descriptors;
using Masterplan.Server.Elsa.Instances;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Elsa.Runs;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Elsa;

/// <summary>The HTTP API that Elsa Studio 3.8 calls.</summary>
internal static class ElsaApi
{
    public static void MapElsaApi(this IEndpointRouteBuilder app)
    {
        var open = app.MapGroup("/elsa/api").AddEndpointFilter<RefusalFilter>();
        open.MapIdentity();
        var api = open.MapGroup("").Demand(AccessRole.Viewer);
        api.MapActivityDescriptors();
        api.MapDescriptors();
        api.MapResilience();
        api.MapFeatures();
        api.MapDefinitionLists();
        api.MapDefinitionDocuments();
        api.MapDefinitionChanges();
        api.MapDefinitionGraphs();
        api.MapExecution();
        api.MapStepTests();
        api.MapInstances();
        api.MapInstanceChanges();
        api.MapJournal();
        api.MapActivityExecutions();
        api.MapStimuli();
    }
}

internal static class FeatureEndpoints
{
    private const string Namespace = "Elsa";

    private static readonly Dictionary<string, string> Features = new(StringComparer.Ordinal)
    {
        ["Mediator"] = "Notifies parts of the server of events in others.",
        ["Workflows"] = "Executes workflows.",
        ["WorkflowManagement"] = "Keeps definitions in versions.",
        ["WorkflowRuntime"] = "Stores runs, and continues them after a stop.",
        ["WorkflowsApi"] = "Answers these requests.",
        ["Identity"] = "Knows users, roles and API keys.",
        ["Http"] = "Starts workflows by HTTP requests, and answers them.",
        ["Resilience"] = "Tries requests again that failed for a while.",
        ["JavaScript"] = "Evaluates JavaScript expressions.",
        ["RealTimeWorkflowUpdates"] = "Shows viewers at once what happens in a run.",
    };

    public static void MapFeatures(this IEndpointRouteBuilder api)
    {
        api.MapGet("/features/installed", () => ElsaJson.List([.. Features.Keys.Select(Feature)]));
        api.MapGet("/features/installed/{fullName}", (string fullName) =>
            fullName.StartsWith(Namespace + ".", StringComparison.Ordinal) && Features.ContainsKey(fullName[(Namespace.Length + 1)..])
                ? ElsaJson.Json(Feature(fullName[(Namespace.Length + 1)..]))
                : Results.NotFound());
        api.MapGet("/package/version", () => ElsaJson.Json(new { PackageVersion = "3.8.2" }));
    }

    private static object Feature(string name) =>
        new { Name = name, Namespace, FullName = $"{Namespace}.{name}", DisplayName = name, Description = Features[name] };
}

internal static class IdentityEndpoints
{
    private const string TokenPrefix = "Bearer ";

    public static void MapIdentity(this IEndpointRouteBuilder api)
    {
        api.MapPost("/identity/login", LoginAsync).AllowAnonymous().WithMetadata(Principals.SmallBody);
        api.MapPost("/identity/refresh-token", Refresh).AllowAnonymous().WithMetadata(Principals.SmallBody);
    }

    private static async Task<IResult> LoginAsync(HttpContext context, Logins logins, Tokens tokens)
    {
        var login = await Body.ReadAsync<Login>(context.Request);
        var empty = new[] { ("username", login.Username), ("password", login.Password) }
            .Where(member => string.IsNullOrEmpty(member.Item2)).ToList();
        if (empty.Count > 0)
            throw new RequestRefusedException(
                empty.ToDictionary(member => member.Item1, member => (IReadOnlyList<string>)[$"'{member.Item1}' must not be empty."]));
        return Answer(await logins.TryAsync(login.Username!, login.Password!, context), tokens);
    }

    private static IResult Refresh(HttpRequest request, Tokens tokens)
    {
        var header = request.Headers.Authorization.ToString();
        var user = header.StartsWith(TokenPrefix, StringComparison.OrdinalIgnoreCase)
            ? tokens.Refreshed(header[TokenPrefix.Length..].Trim()) : null;
        return user is null ? Results.StatusCode(StatusCodes.Status401Unauthorized) : Answer(user, tokens);
    }

    private static IResult Answer(UserAccount? user, Tokens tokens)
    {
        if (user is null)
            return ElsaJson.Json(new { IsAuthenticated = false });
        var (access, refresh) = tokens.For(user);
        return ElsaJson.Json(new { IsAuthenticated = true, AccessToken = access, RefreshToken = refresh });
    }

    private sealed record Login(string? Username, string? Password);
}
