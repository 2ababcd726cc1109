using Microsoft.AspNetCore.Mvc;

namespace Masterplan.Operations.Access;

internal static class Principals
{
    /// <summary>For requests that need no login.</summary>
    public static readonly RequestSizeLimitAttribute SmallBody = new(8 * 1024);

    public const string KeyPrefix = "key ";

    private const string TokenSuffix = " (token)";
    private const string Stamp = "stamp";
    private const string SessionId = "session";
    private const string KeyHash = "key";
    private const string Owner = "owner";
    private const string OnlyWorkflow = "workflow";
    private const string RoleInWorkflow = "workflow-role";
    private const string Cluster = "cluster";
    private const string Creator = "creator";
    private const string PlanOnly = "plan-only";
    private const string ClusterAdmin = "cluster-admin";

    public static string CommandLine { get; } = $"{Environment.UserName} (command line)";

    /// <summary>The content of a cookie or token. Each request gets the rights that the user has then.</summary>
    public static ClaimsPrincipal Of(UserAccount user, string scheme, string? session = null) => Of(user, new(user.Role), scheme, session);

    /// <summary>A key for one workflow has no role claim, so every route that demands a role refuses it.</summary>
    /// <remarks>An admin of some clusters is an operator on every route. Only the checks of specs know more.</remarks>
    public static ClaimsPrincipal Of(ApiKey key, string scheme)
    {
        List<Claim> claims = [new(ClaimTypes.Name, KeyPrefix + key.Name), new(KeyHash, key.Hash), .. ClaimsOf(key.Clusters)];
        if (key.Creator is not null)
            claims.Add(new(Creator, key.Creator));

        if (key.Workflow is not null)
            claims.AddRange([new(OnlyWorkflow, key.Workflow), new(RoleInWorkflow, $"{key.Role}")]);
        else if (key.PlanOnly)
            claims.AddRange([new(ClaimTypes.Role, nameof(AccessRole.Viewer)), new(PlanOnly, "")]);
        else if (key.IsClusterAdmin())
            claims.AddRange([new(ClaimTypes.Role, nameof(AccessRole.Operator)), new(ClusterAdmin, "")]);
        else
            claims.Add(new(ClaimTypes.Role, $"{key.Role}"));
        return new(new ClaimsIdentity(claims, scheme));
    }

    /// <summary>Null without a login.</summary>
    public static Caller? AsCaller(this ClaimsPrincipal principal)
    {
        if (principal.Identity is not { IsAuthenticated: true, Name: { } name })
            return null;

        var clusters = principal.FindAll(Cluster).Select(claim => claim.Value).ToList();
        var person = principal.Has(KeyHash) ? principal.FindFirstValue(Creator) : PersonOf(name);
        return new(name, person, clusters.Count == 0 ? null : clusters)
        {
            IsClusterAdmin = principal.Has(ClusterAdmin),
            OnlyPlans = principal.IsPlanOnly(),
        };
    }

    /// <summary>For a name that is not a key's.</summary>
    public static string PersonOf(string name) =>
        name.EndsWith(TokenSuffix, StringComparison.Ordinal) ? name[..^TokenSuffix.Length] : name;

    /// <summary>Whether it is the command line on the server's own machine.</summary>
    public static bool IsOwner(this ClaimsPrincipal principal) => principal.Has(Owner);

    public static bool IsPlanOnly(this ClaimsPrincipal principal) => principal.Has(PlanOnly);

    /// <summary>Whether an endpoint of the workflow that requires this role accepts the caller.</summary>
    public static bool MayCall(this ClaimsPrincipal principal, string? workflow, AccessRole role)
    {
        if (principal.FindFirstValue(OnlyWorkflow) is not { } only)
            return principal.IsAtLeast(role);
        return only == workflow && Enum.Parse<AccessRole>(principal.FindFirstValue(RoleInWorkflow)!) >= role;
    }

    /// <summary>Why a caller who is logged in may not do what needs this role.</summary>
    public static string Refusal(this ClaimsPrincipal principal, AccessRole needed)
    {
        if (principal.FindFirstValue(OnlyWorkflow) is { } only)
            return $"The API key is only for the workflow '{only}', in the role {principal.FindFirstValue(RoleInWorkflow)}.";
        if (principal.IsPlanOnly() && needed == AccessRole.Operator)
            return "The API key is only for plans and dry runs.";
        if (principal.Has(ClusterAdmin))
            return "The API key is an admin only for the specs of its clusters.";

        var subject = principal.Has(KeyHash) ? "The role of the API key" : "Your role";
        return $"{subject} is too low: this needs the role {needed}.";
    }

    public static ClaimsPrincipal OfOwner(string scheme) => Of(CommandLine, new(AccessRole.Admin), scheme, new Claim(Owner, ""));

    /// <summary>Takes over no claim of the token, which could otherwise pose as an owner, a key or a session.</summary>
    public static ClaimsPrincipal OfToken(string name, Rights rights, string scheme, DateTime expires) =>
        Of(name + TokenSuffix, rights, scheme, new Claim(ClaimTypes.Expiration, $"{expires:u}"));

    /// <summary>Null if the user was removed, the password has changed, or the session was ended by a logout.</summary>
    public static UserAccount? User(this ClaimsPrincipal principal, AccessList list)
    {
        if (principal.Session() is { } session && list.EndedSessions.ContainsKey(session))
            return null;

        var (name, stamp) = (principal.Identity?.Name, principal.FindFirstValue(Stamp));
        return list.Users.FirstOrDefault(user => Persons.AreSame(user.Name, name) && user.Stamp == stamp);
    }

    public static string? Session(this ClaimsPrincipal principal) => principal.FindFirstValue(SessionId);

    public static bool IsCurrent(this ClaimsPrincipal principal, Accounts accounts, DateTimeOffset now) =>
        principal.FindFirstValue(ClaimTypes.Expiration) is { } expires ? now < DateTimeOffset.Parse(expires, CultureInfo.InvariantCulture)
            : principal.IsOwner() || IsListed(principal, accounts, now);

    /// <summary>Gives each request the rights that its user has now.</summary>
    public static void UseCurrentUsers(this IApplicationBuilder app) => app.Use((context, next) =>
    {
        if (context.User.HasStamp())
            context.User = Renewed(context.User, context.RequestServices.GetRequiredService<Accounts>().List);
        return Caller.DuringAsync(context, next);
    });

    private static ClaimsPrincipal Renewed(ClaimsPrincipal principal, AccessList list) => principal.User(list) is { } user
        ? Of(user, list.RightsOf(user), principal.Identity!.AuthenticationType!, principal.Session())
        : new ClaimsPrincipal(new ClaimsIdentity());

    private static bool IsListed(ClaimsPrincipal principal, Accounts accounts, DateTimeOffset now)
    {
        var list = accounts.List;
        if (principal.FindFirstValue(KeyHash) is { } hash)
            return list.Keys.Any(key => key.Hash == hash && !key.HasExpired(now));
        return principal.User(list) is { } user && principal.IsInRole(list.RightsOf(user).Role.ToString());
    }

    public static bool IsAtLeast(this ClaimsPrincipal principal, AccessRole role) =>
        Enum.TryParse<AccessRole>(principal.FindFirstValue(ClaimTypes.Role), out var own) && own >= role;

    public static bool HasStamp(this ClaimsPrincipal principal) => principal.Has(Stamp);

    private static bool Has(this ClaimsPrincipal principal, string type) => principal.FindFirst(type) is not null;

    private static IEnumerable<Claim> ClaimsOf(IReadOnlyList<string>? clusters) =>
        (clusters ?? []).Select(cluster => new Claim(Cluster, cluster));

    private static ClaimsPrincipal Of(UserAccount user, Rights rights, string scheme, string? session) =>
        Of(user.Name, rights, scheme, session is null ? [new(Stamp, user.Stamp)] : [new(Stamp, user.Stamp), new(SessionId, session)]);

    private static ClaimsPrincipal Of(string name, Rights rights, string scheme, params Claim[] more)
    {
        Claim[] claims = [new(ClaimTypes.Name, name), new(ClaimTypes.Role, $"{rights.Role}"), .. ClaimsOf(rights.Clusters), .. more];
        return new(new ClaimsIdentity(claims, scheme));
    }
}
