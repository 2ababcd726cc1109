using System.ComponentModel;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Server.Elsa.Definitions.Shipped;

namespace Masterplan.Server.Api;

internal static class KeyEndpoints
{
    public const string Remove = "Remove an API key";

    public static void MapKeys(this IEndpointRouteBuilder admins)
    {
        admins.MapGet("/keys", (IServiceProvider services) => ListAsync(services))
            .Answers<List<KeyLine>>("All API keys with their roles, limits, creators and last uses.");
        admins.MapPost("/keys/{name}", AddAsync).Audited(Persons.KeyCreation)
            .Answers<NewKey>("Creates an API key. The answer is the only place where it can be read.", 400);
        admins.MapGet("/keys/{name}/credentials", (string name, HttpContext context) => CredentialsAsync(name, context))
            .Answers<Credentials>("The valid kubeconfigs and the secrets that were fetched with an API key of this name.");
        admins.MapDelete("/keys/{name}", RemoveAsync).Audited(Remove).Does("Removes an API key.", 404);
    }

    public static async Task<List<KeyLine>> ListAsync(IServiceProvider services)
    {
        var uses = await services.GetRequiredService<KeyUses>().ReadAsync(CancellationToken.None);
        var now = services.GetRequiredService<TimeProvider>().GetUtcNow();
        var lines = new List<KeyLine>();
        foreach (var key in services.GetRequiredService<Accounts>().List.Keys.OrderBy(key => key.Name, StringComparer.Ordinal))
        {
            lines.Add(new(key.Name, key.Role, key.Workflow)
            {
                Clusters = key.Clusters,
                PlanOnly = key.PlanOnly,
                Creator = await services.GetRequiredService<Persons>().CreatorOfAsync(key),
                LastUsedAt = uses.TryGetValue(key.Hash, out var used) ? used : null,
                ExpiresAt = key.ExpiresAt,
                IsExpired = key.HasExpired(now),
            });
        }

        return lines;
    }

    public static async Task<List<KeyLine>> OfPersonAsync(string person, IServiceProvider services) =>
        (await ListAsync(services)).FindAll(key => Persons.AreSame(key.Creator, person));

    public static Task<Credentials> CredentialsAsync(string name, HttpContext context) =>
        UserEndpoints.CredentialsAsync(Principals.KeyPrefix + name, context);

    public static async Task<NewKey> AddAsync(string name, KeyRequest request, HttpContext context)
    {
        var services = context.RequestServices;
        var workflow = await WorkflowIdAsync(request.Workflow, services);
        var creator = await services.GetRequiredService<Persons>().OfAsync(context.User.AsCaller()!);
        var terms = new KeyTerms(creator, await ClusterLimit.OfAsync(request.Clusters, services), request.Days, request.PlanOnly);
        var secret = await services.GetRequiredService<Accounts>().AddKeyAsync(name, request.Role, workflow, terms);

        AuditTrail.Describe($"{Persons.KeyCreation}: {name} as {request.Role}");
        var line = new KeyLine(name, request.Role, workflow) { Clusters = terms.Limit?.Clusters, PlanOnly = terms.PlanOnly };
        foreach (var limit in line.Limits())
            AuditTrail.Describe(limit);
        if (request.Days is { } days)
            AuditTrail.Describe($"valid for {Plural.Of(days, "day")}");

        context.Response.Headers.CacheControl = "no-store";
        return new(secret, workflow);
    }

    public static async Task<IResult> RemoveAsync(string name, Accounts accounts) =>
        UserEndpoints.DoneOrUnknown(await accounts.RemoveKeyAsync(name), "key", name);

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
}

internal sealed record KeyLine(string Name, AccessRole Role, string? Workflow = null)
{
    [Description("The clusters that the key may change; all, if unset.")]
    public IReadOnlyList<string>? Clusters { get; init; }

    public bool PlanOnly { get; init; }

    [Description("The person for whom the key acts.")]
    public string? Creator { get; init; }

    [Description("Exact to a minute.")]
    public DateTimeOffset? LastUsedAt { get; init; }

    public DateTimeOffset? ExpiresAt { get; init; }

    public bool IsExpired { get; init; }

    public IEnumerable<string> Limits()
    {
        if (Workflow is not null)
            yield return $"only for the workflow '{Workflow}'";
        if (Clusters is not null)
            yield return $"only for {string.Join(", ", Clusters)}";
        if (PlanOnly)
            yield return "only for plans";
    }
}

internal sealed record KeyRequest(
    AccessRole Role,
    [property: Description("Limits the key to the endpoints of this workflow.")] string? Workflow = null)
{
    [Description("Limits the key to these clusters. An admin's key then only applies their specs, and may create them.")]
    public IReadOnlyList<string>? Clusters { get; init; }

    [Description("After how many days the key expires; never, if unset.")]
    public int? Days { get; init; }

    [Description("Limits an operator's key to plans and dry runs.")]
    public bool PlanOnly { get; init; }

    /// <summary>A key with a limit is meant to start something, or to plan it.</summary>
    public AccessRole LeastRole() => IsLimited() ? AccessRole.Operator : AccessRole.Viewer;

    public bool IsLimited() => Workflow is not null || Clusters is [_, ..] || PlanOnly;
}

internal sealed record NewKey(string Key, string? Workflow);
