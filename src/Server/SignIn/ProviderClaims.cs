using Masterplan.Operations.Access;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Masterplan.Server.SignIn;

/// <summary>The statements of an identity provider about a person, from one source such as "the ID token".</summary>
internal sealed record ProviderClaims(string Source, JsonElement Json)
{
    private const int MostShown = 30;

    public string? Subject => TextOf("sub");

    /// <summary>An address that the provider has not checked may be anybody's. The audit log writes 'key NAME' for API keys.</summary>
    public string? Name
    {
        get
        {
            var isUnchecked = string.Equals(TextOf("email_verified"), "false", StringComparison.OrdinalIgnoreCase);
            string?[] names = [isUnchecked ? null : TextOf("email"), TextOf("preferred_username"), Subject];
            return names.FirstOrDefault(name =>
                name is { Length: > 0 } && !name.Any(char.IsControl) && !name.StartsWith(Principals.KeyPrefix, StringComparison.Ordinal));
        }
    }

    /// <summary>Entra ID sends one of these markers instead of more than 200 groups.</summary>
    public bool HasOverage => ValuesOf("_claim_names.groups").Count > 0 || TextOf("hasgroups") is not null;

    /// <summary>The caller has checked the signature.</summary>
    public static ProviderClaims OfToken(string source, string token) =>
        new(source, JsonSerializer.Deserialize<JsonElement>(Base64UrlEncoder.Decode(new JsonWebToken(token).EncodedPayload)));

    /// <summary>A dot leads into a nested claim, or belongs to a name as in <c>https://example.org/groups</c>.</summary>
    public IReadOnlyList<string> ValuesOf(string path) => [.. Find(Json, path).SelectMany(Texts).Distinct()];

    /// <summary>Shows the names of the claims and no value, since some claims are secrets.</summary>
    public override string ToString() => $"{Source} has {Shorten([.. Paths(Json)])}";

    public static string Shorten(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(MostShown)) + (names.Count > MostShown ? $" and {names.Count - MostShown} more" : "");

    private string? TextOf(string claim) => ValuesOf(claim) is [var first, ..] ? first : null;

    private static IEnumerable<JsonElement> Find(JsonElement claims, string path)
    {
        if (claims.ValueKind != JsonValueKind.Object)
            return [];
        if (claims.TryGetProperty(path, out var exact))
            return [exact];

        return claims.EnumerateObject()
            .Where(claim => path.StartsWith(claim.Name + ".", StringComparison.Ordinal))
            .SelectMany(claim => Find(claim.Value, path[(claim.Name.Length + 1)..]));
    }

    private static IEnumerable<string> Texts(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => value.EnumerateArray().SelectMany(Texts),
        JsonValueKind.String => [value.GetString()!],
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => [value.GetRawText()],
        _ => [],
    };

    private static IEnumerable<string> Paths(JsonElement claims) => claims.EnumerateObject().SelectMany(claim =>
        claim.Value.ValueKind == JsonValueKind.Object ? Paths(claim.Value).Select(inner => $"{claim.Name}.{inner}") : [claim.Name]);
}

/// <summary>A person as all sources describe them. The first source that names groups decides.</summary>
internal sealed class ProviderPerson(IdentityProvider provider, ProviderClaims first)
{
    private readonly List<ProviderClaims> _sources = [first];

    public string? Subject => first.Subject;

    /// <summary>Authelia's ID token has only the subject, which nobody recognizes in the audit log.</summary>
    public string? Name => _sources.Select(source => source.Name).FirstOrDefault(name => name is not null && name != Subject) ?? first.Name;

    public IReadOnlyList<string> Groups =>
        _sources.Select(source => source.ValuesOf(provider.GroupsClaim)).FirstOrDefault(groups => groups.Count > 0) ?? [];

    /// <summary>For the log.</summary>
    public string Arrived =>
        $"Groups: {(Groups.Count == 0 ? "none" : ProviderClaims.Shorten(Groups))}. Claims: {string.Join("; ", _sources)}.";

    /// <summary>Why the person has no role.</summary>
    public string Lack
    {
        get
        {
            if (Groups.Count > 0)
                return $"None of your groups has a role in Masterplan. An admin can add one to {IdentityProvider.RoleSettings}.";
            if (first.HasOverage)
                return "The identity provider has left out your groups, because you have too many. An admin can let it send only the "
                    + $"groups that are assigned to the application, or use app roles with {IdentityProvider.ClaimSetting}=roles.";

            return $"The identity provider has named no groups in the claim '{provider.GroupsClaim}'. An admin can check "
                + $"{IdentityProvider.ClaimSetting} and {IdentityProvider.ScopesSetting}; the server's log lists the claims that arrived.";
        }
    }

    /// <summary>Ignores claims about somebody else, as OpenID Connect Core 5.3.2 demands.</summary>
    public void Add(ProviderClaims? claims)
    {
        if (claims?.Subject is { } subject && subject == Subject)
            _sources.Add(claims);
    }
}
