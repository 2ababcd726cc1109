using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Access;

/// <summary>An OpenID Connect provider at which people sign in. Their groups there decide their role here.</summary>
internal sealed record IdentityProvider(Uri Issuer, string ClientId, string? ClientSecret, string GroupsClaim,
    ILookup<AccessRole, string> Groups)
{
    public const string Scheme = "IdentityProvider";
    public const string TokenScheme = "IdentityProviderToken";
    public const string CallbackPath = "/login/callback";

    public const string IssuerSetting = "MASTERPLAN_OIDC_ISSUER";
    public const string ClientSetting = "MASTERPLAN_OIDC_CLIENT_ID";
    public const string SecretSetting = "MASTERPLAN_OIDC_CLIENT_SECRET";
    public const string ClaimSetting = "MASTERPLAN_OIDC_GROUPS_CLAIM";
    public const string ScopesSetting = "MASTERPLAN_OIDC_SCOPES";
    public const string RoleSettings = "MASTERPLAN_OIDC_ADMINS, MASTERPLAN_OIDC_OPERATORS or MASTERPLAN_OIDC_VIEWERS";

    private const string Discovery = "/.well-known/openid-configuration";
    private const string OpenId = "openid";
    private const string GroupsName = "groups";

    public static IReadOnlyList<string> StandardScopes { get; } = [OpenId, "profile", "email"];

    /// <summary>Null unless the setting names them.</summary>
    public IReadOnlyList<string>? Scopes { get; init; }

    public Uri Metadata => new(Issuer.AbsoluteUri.TrimEnd('/') + Discovery);

    /// <summary>No fault repeats a value, because a secret may have been pasted into the wrong setting.</summary>
    public static IdentityProvider? FromEnvironment()
    {
        if (Settings.Read(IssuerSetting) is not { } issuer)
            return null;

        var address = AddressOf(issuer);
        var client = Settings.Read(ClientSetting)?.Trim() ?? "";
        var claim = Settings.Read(ClaimSetting)?.Trim() ?? GroupsName;
        var scopes = ListOf(ScopesSetting, ' ', ',');
        var groups = (from role in Enum.GetValues<AccessRole>()
                      from name in ListOf($"MASTERPLAN_OIDC_{role.ToString().ToUpperInvariant()}S", ',')
                      select (Role: role, Name: name)).ToLookup(pair => pair.Role, pair => pair.Name);

        List<ConfigurationFault> faults = [];
        if (FaultOf(address) is { } fault)
            faults.Add(new(IssuerSetting, fault));
        if (client.Length == 0)
            faults.Add(new(ClientSetting, "It is not set. Register Masterplan as a client at the provider, and copy the client's ID."));
        if (groups.Count == 0)
            faults.Add(new("", $"No group has a role. Name at least one group in {RoleSettings}."));
        if (claim.Length == 0)
            faults.Add(new(ClaimSetting, "It is blank. Name a claim such as realm_access.roles, or leave the setting out."));
        if (scopes.Any(scope => scope.Any(character => character is < '!' or > '~' or '"' or '\\')))
            faults.Add(new(ScopesSetting, "A scope has a quote or an unusual character. Write them as in: openid profile email groups"));
        if (faults.Count > 0)
            throw new ConfigurationException("The identity provider", faults);

        return new(address!, client, Settings.Read(SecretSetting), claim, groups)
        {
            Scopes = scopes.Length == 0 ? null : [.. scopes.Prepend(OpenId).Distinct()],
        };
    }

    /// <summary>A signed JWT has three parts. Masterplan's own tokens and keys contain no dot.</summary>
    public static bool IsToken(string text) => text.AsSpan().Count('.') == 2;

    /// <summary>Dex, Authelia and Okta name groups only for a scope. Keycloak and Entra ID refuse a scope that they do not offer.</summary>
    public IReadOnlyList<string> ScopesFor(IEnumerable<string> offered) =>
        Scopes ?? [.. StandardScopes.Union(offered.Intersect([GroupsName, GroupsClaim]))];

    /// <summary>Null if none of a person's groups has a role.</summary>
    public Membership? MembershipOf(IReadOnlyList<string> own)
    {
        var named = (from role in Groups
                     from name in role
                     from held in own
                     where AreSame(name, held)
                     select (Role: role.Key, Name: name, Held: held)).ToList();
        if (named.Count == 0)
            return null;

        var ofOperators = named.Where(match => match.Role == AccessRole.Operator).Select(match => match.Name);
        return new(named.Max(match => match.Role), [.. named.Select(match => match.Held).Distinct()], [.. ofOperators.Distinct()]);
    }

    public override string ToString() => $"The identity provider '{Issuer}'";

    /// <summary>Keycloak writes a group as its path from the root, and Entra ID as an object ID, whose case means nothing.</summary>
    private static bool AreSame(string name, string held) =>
        name == held || "/" + name == held || (IsObjectId(name) && name.Equals(held, StringComparison.OrdinalIgnoreCase));

    private static bool IsObjectId(string name) => Guid.TryParseExact(name, "D", out _);

    private static string[] ListOf(string setting, params char[] separators) =>
        (Settings.Read(setting) ?? "").Split(separators, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Keycloak and Entra ID show the address of their metadata more prominently than the issuer.</summary>
    private static Uri? AddressOf(string text)
    {
        var issuer = text.Trim().Replace(Discovery, "", StringComparison.Ordinal);
        return Uri.TryCreate(issuer, UriKind.Absolute, out var address) ? address : null;
    }

    private static string? FaultOf(Uri? issuer) => issuer switch
    {
        not { Scheme: "http" or "https" } => "It is no https address. Write the provider's issuer, such as https://id.example.org.",
        { Scheme: "http", IsLoopback: false } => "With http, secrets cross the network unencrypted. Use the provider's https address.",
        _ when issuer is not { UserInfo: "", Query: "", Fragment: "" } || issuer.AbsolutePath.Contains('@') =>
            $"An issuer has no user, password, query or fragment. Credentials belong in {ClientSetting} and {SecretSetting}.",
        _ => null,
    };
}

/// <param name="Role">The highest role of the groups.</param>
/// <param name="Groups">The person's groups that have a role, as the provider writes them.</param>
/// <param name="OperatorGroups">The groups of operators among them, as the setting writes them.</param>
internal sealed record Membership(AccessRole Role, IReadOnlyList<string> Groups, IReadOnlyList<string> OperatorGroups);
