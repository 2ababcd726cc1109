using System.ComponentModel;
using Masterplan.Activities.Steps;
using Masterplan.Host.Access;
using Masterplan.Host.Elsa.Definitions.Shipped;
using Masterplan.Host.Elsa.Requests;

namespace Masterplan.Host.Api;

internal static class AccessEndpoints
{
    public const int LargestPage = 1_000;
    private const int UsualPage = 100;

    public static void MapAccess(this IEndpointRouteBuilder api)
    {
        var admins = api.MapGroup("").Demand(AccessRole.Admin);
        admins.MapGet("/users", (Accounts accounts) => Named(accounts.List.Users.Select(user => new NamedRole(user.Name, user.Role))))
            .Answers<IReadOnlyList<NamedRole>>("All users with their roles.");
        admins.MapPost("/users/{name}", AddUserAsync).Audited("Add a user").Does("Adds a user.", 400);
        admins.MapPost("/users/{name}/password", async (string name, PasswordRequest request, Accounts accounts) =>
            DoneOrUnknown(await accounts.SetPasswordAsync(name, request.Password), "user", name))
            .Audited("Set a password").Does("Sets a user's password. Their sessions end.", 400, 404);
        admins.MapDelete("/users/{name}", async (string name, Accounts accounts) =>
            DoneOrUnknown(await accounts.RemoveUserAsync(name), "user", name))
            .Audited("Remove a user").Does("Removes a user. Their sessions end.", 404);
        admins.MapGet("/keys", (Accounts accounts) =>
            Named(accounts.List.Keys.Select(key => new NamedRole(key.Name, key.Role, key.Workflow))))
            .Answers<IReadOnlyList<NamedRole>>("All API keys with their roles.");
        admins.MapPost("/keys/{name}", AddKeyAsync)
            .Audited("Add an API key").Answers<NewKey>("Creates an API key. The answer is the only place where it can be read.", 400);
        admins.MapDelete("/keys/{name}", async (string name, Accounts accounts) =>
            DoneOrUnknown(await accounts.RemoveKeyAsync(name), "key", name))
            .Audited("Remove an API key").Does("Removes an API key.", 404);
        admins.MapGet("/audit", ReadAuditAsync).Answers<IReadOnlyList<AuditEntry>>("Who did what to which cluster, newest first.", 400);
        admins.MapGet("/audit/check", async (AuditLog log, CancellationToken token) => Results.Ok(await log.CheckAsync(token)))
            .Answers<AuditCheck>("Whether a line of the audit log was changed or removed.");
    }

    private static async Task<IResult> ReadAuditAsync(
        HttpRequest request, AuditLog log, [Description("Only what concerned this cluster.")] string? cluster,
        [Description("How many of the newest to leave out.")] string? skip,
        [Description("How many at most, 1 to 1000; 100 if unset.")] string? take) =>
        Results.Ok(await log.ReadAsync(request.Text("cluster"), request.Number("skip") ?? 0,
            Math.Clamp(request.Number("take") ?? UsualPage, 1, LargestPage), request.HttpContext.RequestAborted));

    private static async Task<IResult> AddUserAsync(string name, UserRequest request, Accounts accounts)
    {
        await accounts.AddUserAsync(name, request.Role, request.Password);
        AuditTrail.Describe($"Add a user: {name} as {request.Role}");
        return Results.NoContent();
    }

    private static async Task<IResult> AddKeyAsync(
        string name, KeyRequest request, Accounts accounts, HttpContext context)
    {
        var workflow = await WorkflowIdAsync(request.Workflow, context.RequestServices);
        var key = await accounts.AddKeyAsync(name, request.Role, workflow);
        AuditTrail.Describe($"Add an API key: {name} as {request.Role}");
        if (workflow is not null)
            AuditTrail.Describe($"only for the workflow '{workflow}'");
        return Results.Ok(new NewKey(key, workflow));
    }

    private static async Task<string?> WorkflowIdAsync(string? workflow, IServiceProvider services)
    {
        if (workflow is null || services.GetRequiredService<ShippedWorkflows>().Has(workflow))
            return workflow;
        var known = await services.GetRequiredService<WorkflowNames>().AllAsync(CancellationToken.None);
        if (known.ContainsKey(workflow))
            return workflow;

        var named = known.Keys
            .Where(id => known[id].Name.Equals(workflow, StringComparison.OrdinalIgnoreCase));
        return named.ToList() switch
        {
            [var only] => only,
            [] => throw Refusal($"No workflow has the id or name '{workflow}'. Create it first."),
            var ids => throw Refusal("Several have this name. Use an id: " + string.Join(", ", ids)),
        };

        static ConfigurationException Refusal(string cause) => new("The API key", "workflow", cause);
    }

    private static IResult Named(IEnumerable<NamedRole> all) => Results.Ok(all.OrderBy(one => one.Name, StringComparer.Ordinal));

    private static IResult DoneOrUnknown(bool isDone, string kind, string name) => isDone ? Results.NoContent()
        : Problems.Of(StatusCodes.Status404NotFound, $"There is no {kind} '{name}'. `masterplan {kind}s` lists them.");
}

/// <summary>A user or an API key.</summary>
internal sealed record NamedRole(string Name, AccessRole Role, string? Workflow = null);

internal sealed record UserRequest(AccessRole Role, string Password);

internal sealed record PasswordRequest(string Password);

internal sealed record KeyRequest(
    AccessRole Role,
    [property: Description("Limits the key to the endpoints of this workflow.")] string? Workflow = null);

internal sealed record NewKey(string Key, string? Workflow);
