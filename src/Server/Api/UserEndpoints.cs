using System.ComponentModel;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

internal static class UserEndpoints
{
    public const string Add = HeldCredentials.AddUser;
    public const string Remove = "Remove a user";
    public const string Limit = "Limit a user";
    public const string SetRole = "Change a user's role";
    public const string ChangeOwnPassword = "Change one's own password";
    public const string SetPassword = HeldCredentials.SetPassword;

    public static void MapUsers(this IEndpointRouteBuilder admins)
    {
        admins.MapGet("/users", (Accounts accounts) => Results.Ok(List(accounts)))
            .Answers<IReadOnlyList<UserLine>>("All users with their roles.");
        admins.MapPost("/users/{name}", AddAsync).Audited(Add).Does("Adds a user.", 400);
        admins.MapGet("/users/{name}/credentials", (string name, HttpContext context) => CredentialsAsync(name, context))
            .Answers<Credentials>("The API keys, valid kubeconfigs and known secrets of a person, who may have been removed.");
        admins.MapPost("/users/{name}/password", async (string name, PasswordRequest request, Accounts accounts) =>
            DoneOrUnknown(await accounts.SetPasswordAsync(name, request.Password), "user", name))
            .Audited(SetPassword).Does("Sets a user's password. Their sessions end.", 400, 404);
        admins.MapPost("/users/{name}/role", SetRoleAsync).Audited(SetRole)
            .Does("Changes a user's role at once, and revokes their API keys that have a higher one.", 400, 404);
        admins.MapPost("/users/{name}/clusters", LimitAsync).Audited(Limit)
            .Does("Limits an operator to clusters, or lifts the limit.", 400, 404);
        admins.MapDelete("/users/{name}", RemoveAsync).Audited(Remove).Does("Removes a user. Their sessions and API keys end.", 400, 404);
        admins.MapGet("/groups", (Accounts accounts) => Results.Ok(accounts.List.Groups))
            .Answers<IReadOnlyList<LimitedGroup>>("The identity provider's groups of operators that are limited to clusters.");
        admins.MapPost("/groups/clusters", LimitGroupAsync).Audited("Limit a group")
            .Does("Limits the operators of a group to clusters, or lifts the limit.", 400);
    }

    public static void MapOwnPassword(this IEndpointRouteBuilder api) =>
        api.MapPost("/users/{name}/own-password", ChangeOwnPasswordAsync).Audited(ChangeOwnPassword, AccessRole.Viewer)
            .Does("Changes a password for whoever knows the current one. That user's sessions end.", 400);

    /// <summary>A wrong password counts as a failed login.</summary>
    public static async Task<IResult> ChangeOwnPasswordAsync(string name, OwnPasswordRequest request, HttpContext context)
    {
        var services = context.RequestServices;
        var subject = $"The password of '{name}'";
        try
        {
            if (await services.GetRequiredService<Logins>().TryAsync(name, request.CurrentPassword ?? "", context) is null)
                throw new ConfigurationException(subject, "currentPassword", "The current password is wrong.");
        }
        catch (TooManyLoginsException tooMany)
        {
            throw new ConfigurationException(subject, "currentPassword", tooMany.Message);
        }

        await services.GetRequiredService<Accounts>().SetPasswordAsync(name, request.Password);
        return Results.NoContent();
    }

    public static async Task<IResult> SetRoleAsync(string name, RoleRequest request, HttpContext context)
    {
        var accounts = context.RequestServices.GetRequiredService<Accounts>();
        var role = request.Role ?? throw new ConfigurationException($"The user '{name}'", "role", "Name viewer, operator or admin.");
        if (!await accounts.SetRoleAsync(name, role, NeedsAdmin(context)))
            return DoneOrUnknown(isDone: false, "user", name);

        AuditTrail.Describe($"{SetRole}: {name} to {role}");
        foreach (var key in (await KeyEndpoints.OfPersonAsync(name, context.RequestServices)).Where(key => key.Role > role))
        {
            await accounts.RemoveKeyAsync(key.Name);
            AuditTrail.Describe($"revoked their key {key.Name}");
        }

        return Results.NoContent();
    }

    public static List<UserLine> List(Accounts accounts)
    {
        var list = accounts.List;
        return
        [
            .. from user in list.Users.OrderBy(user => user.Name, StringComparer.Ordinal)
               let rights = list.RightsOf(user)
               select new UserLine(user.Name, rights.Role, rights.Clusters),
        ];
    }

    public static async Task<IResult> AddAsync(string name, UserRequest request, HttpContext context)
    {
        var limit = await ClusterLimit.OfAsync(request.Clusters, context.RequestServices);
        await context.RequestServices.GetRequiredService<Accounts>().AddUserAsync(name, request.Role, request.Password, limit);
        AuditTrail.Describe($"{Add}: {name} as {request.Role}");
        if (limit is not null)
            AuditTrail.Describe($"only for {Words(limit)}");
        return Results.NoContent();
    }

    public static async Task<IResult> LimitAsync(string name, LimitRequest request, HttpContext context)
    {
        var limit = await ClusterLimit.OfAsync(request.Clusters, context.RequestServices);
        AuditTrail.Describe($"{Limit}: {name} to {Words(limit)}");
        return DoneOrUnknown(await context.RequestServices.GetRequiredService<Accounts>().LimitUserAsync(name, limit), "user", name);
    }

    /// <summary>The keys of a person who was removed earlier, or who has only used tokens, can be revoked too.</summary>
    public static async Task<IResult> RemoveAsync(
        string name,
        [Description("An API key of the user that stays valid. Repeat it for more.")] string[]? keepKeys,
        [Description("true is the default. false is refused, unless keepKeys names all of the user's keys.")] bool? revokeKeys,
        HttpContext context)
    {
        var accounts = context.RequestServices.GetRequiredService<Accounts>();
        var keys = (await KeyEndpoints.OfPersonAsync(name, context.RequestServices)).ConvertAll(key => key.Name);
        var revoked = keys.Except(keepKeys ?? [], StringComparer.OrdinalIgnoreCase).ToList();
        if (accounts.Find(name) is null && keys.Count == 0)
            return DoneOrUnknown(isDone: false, "user", name);

        if (NeedsAdmin(context))
            accounts.KeepLastAdmin(name);

        var subject = $"The removal of '{name}'";
        var theirKeys = $"Their keys are: {string.Join(", ", keys.DefaultIfEmpty("none"))}.";
        if (keepKeys?.Except(keys, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
            throw new ConfigurationException(subject, "keepKeys", $"The user has no API key '{unknown}'. {theirKeys}");
        if (revokeKeys == false && revoked.Count > 0)
            throw new ConfigurationException(subject, "revokeKeys", $"Name each key that stays in keepKeys. {theirKeys}");

        // The keys go first, so that a crash leaves no key without its user.
        foreach (var key in revoked)
            await accounts.RemoveKeyAsync(key);
        await accounts.RemoveUserAsync(name, NeedsAdmin(context));

        AuditTrail.Describe($"{Remove}: {name}");
        if (revoked.Count > 0)
            AuditTrail.Describe($"revoked their keys {string.Join(", ", revoked)}");
        if (revoked.Count < keys.Count)
            AuditTrail.Describe($"kept their keys {string.Join(", ", keys.Except(revoked))}");
        return Results.NoContent();
    }

    /// <summary>The holder is a person, or an API key by its name in the audit log.</summary>
    public static async Task<Credentials> CredentialsAsync(string holder, HttpContext context)
    {
        var held = ActivatorUtilities.CreateInstance<HeldCredentials>(context.RequestServices);
        var keys = await KeyEndpoints.OfPersonAsync(holder, context.RequestServices);
        return new(keys, await held.KubeconfigsAsync(holder)) { Secrets = await held.SecretsAsync(holder) };
    }

    public static IResult DoneOrUnknown(bool isDone, string kind, string name) => isDone ? Results.NoContent()
        : Problems.Of(StatusCodes.Status404NotFound, $"There is no {kind} '{name}'. `masterplan {kind}s` lists them.");

    /// <summary>An identity provider can name admins who have not signed in yet.</summary>
    private static bool NeedsAdmin(HttpContext context) =>
        context.RequestServices.GetService<IdentityProvider>()?.Groups.Contains(AccessRole.Admin) != true;

    private static async Task<IResult> LimitGroupAsync(GroupLimitRequest request, Accounts accounts, HttpContext context)
    {
        var (group, limit) = (request.Group ?? "", await ClusterLimit.OfAsync(request.Clusters, context.RequestServices));
        List<ConfigurationFault> faults = [.. limit?.Faults(AccessRole.Operator) ?? []];
        var operators = context.RequestServices.GetService<IdentityProvider>()?.Groups[AccessRole.Operator];
        if (string.IsNullOrWhiteSpace(group) || group.Any(char.IsControl))
            faults.Add(new("group", "It is not the name of a group."));
        else if (limit is not null && operators?.Contains(group) == false)
            faults.Add(new("group", "MASTERPLAN_OIDC_OPERATORS does not name it."));
        else if (limit is null && accounts.List.Groups.All(known => known.Name != group))
            faults.Add(new("group", "It has no limit. `masterplan groups` lists the limited ones."));
        if (faults.Count > 0)
            throw new ConfigurationException($"The group '{group}'", faults);

        await accounts.LimitGroupAsync(group, limit);
        AuditTrail.Describe($"Limit a group: {group} to {Words(limit)}");
        return Results.NoContent();
    }

    private static string Words(ClusterLimit? limit) => string.Join(", ", limit?.Clusters ?? ["all clusters"]);
}

/// <summary>Without clusters, the role holds for all.</summary>
internal sealed record UserLine(string Name, AccessRole Role, IReadOnlyList<string>? Clusters = null);

/// <summary>What still works after a person or an API key has been removed.</summary>
internal sealed record Credentials(IReadOnlyList<KeyLine> Keys, IReadOnlyList<KubeconfigLine> Kubeconfigs)
{
    [Description("The credentials that never expire.")]
    public IReadOnlyList<KnownSecretLine> Secrets { get; init; } = [];

    public IEnumerable<string> Warnings() =>
        Kubeconfigs.Select(kubeconfig => kubeconfig.Warning()).Concat(Secrets.Select(secret => secret.Warning()));
}

internal sealed record UserRequest(
    AccessRole Role,
    string Password,
    [property: Description("Limits an operator to these clusters.")] IReadOnlyList<string>? Clusters = null);

internal sealed record PasswordRequest(string Password);

internal sealed record OwnPasswordRequest(string? CurrentPassword, string Password)
{
    public override string ToString() => "a password";
}

internal sealed record RoleRequest(AccessRole? Role);

internal sealed record LimitRequest([property: Description("The clusters; all, if unset.")] IReadOnlyList<string>? Clusters);

internal sealed record GroupLimitRequest(
    [property: Description("A group of MASTERPLAN_OIDC_OPERATORS.")] string? Group,
    [property: Description("The clusters; all, if unset.")] IReadOnlyList<string>? Clusters);
