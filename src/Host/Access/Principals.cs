using Microsoft.AspNetCore.Mvc;

namespace Masterplan.Host.Access;

internal static class Principals
{
    /// <summary>For requests that need no login.</summary>
    public static readonly RequestSizeLimitAttribute SmallBody = new(8 * 1024);

    private const string Stamp = "stamp";
    private const string SessionId = "session";
    private const string KeyHash = "key";
    private const string Owner = "owner";
    private const string OnlyWorkflow = "workflow";
    private const string RoleInWorkflow = "workflow-role";

    public static string CommandLine { get; } = $"{Environment.UserName} (command line)";

    public static ClaimsPrincipal Of(UserAccount user, string scheme, string? session = null) =>
        Of(user.Name, user.Role, scheme,
            session is null ? [new Claim(Stamp, user.Stamp)] : [new Claim(Stamp, user.Stamp), new Claim(SessionId, session)]);

    /// <summary>A limited key has no role claim, so every route that demands a role refuses it.</summary>
    public static ClaimsPrincipal Of(ApiKey key, string scheme)
    {
        var name = $"key {key.Name}";
        if (key.Workflow is null)
            return Of(name, key.Role, scheme, new Claim(KeyHash, key.Hash));

        Claim[] claims =
            [new(ClaimTypes.Name, name), new(KeyHash, key.Hash), new(OnlyWorkflow, key.Workflow), new(RoleInWorkflow, $"{key.Role}")];
        return new(new ClaimsIdentity(claims, scheme));
    }

    /// <summary>Whether an endpoint of the workflow that requires this role accepts the caller.</summary>
    public static bool MayCall(this ClaimsPrincipal principal, string? workflow, AccessRole role)
    {
        if (principal.FindFirstValue(OnlyWorkflow) is not { } only)
            return principal.IsAtLeast(role);
        return only == workflow && Enum.Parse<AccessRole>(principal.FindFirstValue(RoleInWorkflow)!) >= role;
    }

    public static ClaimsPrincipal OfOwner(string scheme) => Of(CommandLine, AccessRole.Admin, scheme, new Claim(Owner, ""));

    /// <summary>Takes over no claim of the token, which could otherwise pose as an owner, a key or a session.</summary>
    public static ClaimsPrincipal OfToken(string name, AccessRole role, string scheme, DateTime expires) =>
        Of($"{name} (token)", role, scheme, new Claim(ClaimTypes.Expiration, $"{expires:u}"));

    /// <summary>Null if the user was removed, the password has changed, or the session was ended by a logout.</summary>
    public static UserAccount? User(this ClaimsPrincipal principal, Accounts accounts) =>
        principal.FindFirstValue(Stamp) is { } stamp && accounts.Find(principal.Identity?.Name ?? "") is { } user && user.Stamp == stamp
            && !accounts.HasEnded(principal.Session()) ? user : null;

    public static string? Session(this ClaimsPrincipal principal) => principal.FindFirstValue(SessionId);

    public static bool IsCurrent(this ClaimsPrincipal principal, Accounts accounts, DateTimeOffset now) =>
        principal.FindFirstValue(ClaimTypes.Expiration) is { } expires ? now < DateTimeOffset.Parse(expires, CultureInfo.InvariantCulture)
            : principal.HasClaim(claim => claim.Type == Owner) || IsListed(principal, accounts);

    /// <summary>Gives each request the role that its user has now.</summary>
    public static void UseCurrentUsers(this IApplicationBuilder app) => app.Use((context, next) =>
    {
        if (context.User.HasStamp())
            context.User = context.User.User(context.RequestServices.GetRequiredService<Accounts>()) is { } user
                ? Of(user, context.User.Identity!.AuthenticationType!, context.User.Session())
                : new ClaimsPrincipal(new ClaimsIdentity());
        return next(context);
    });

    private static bool IsListed(ClaimsPrincipal principal, Accounts accounts) => principal.FindFirstValue(KeyHash) is { } hash
        ? accounts.List.Keys.Any(key => key.Hash == hash)
        : principal.User(accounts) is { } user && principal.IsInRole(user.Role.ToString());

    public static bool IsAtLeast(this ClaimsPrincipal principal, AccessRole role) =>
        Enum.TryParse<AccessRole>(principal.FindFirstValue(ClaimTypes.Role), out var own) && own >= role;

    public static bool HasStamp(this ClaimsPrincipal principal) => principal.HasClaim(claim => claim.Type == Stamp);

    private static ClaimsPrincipal Of(string name, AccessRole role, string scheme, params Claim[] more) =>
        new(new ClaimsIdentity([new Claim(ClaimTypes.Name, name), new Claim(ClaimTypes.Role, role.ToString()), .. more], scheme));
}
