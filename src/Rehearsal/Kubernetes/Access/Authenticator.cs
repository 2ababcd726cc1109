using System.Buffers.Text;
using System.Security.Cryptography.X509Certificates;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.Rehearsal.Kubernetes.Access;

internal sealed class Authenticator(X509Certificate2Collection? clientRoots, IReadOnlyList<ECDsa> tokenKeys,
    Func<string, bool> allowsAnonymous, TimeProvider clock)
{
    /// <summary>Null means 401.</summary>
    public UserInfo? Authenticate(X509Certificate2? certificate, string? authorization, string path, Registry objects)
    {
        if (certificate is not null && clientRoots is not null)
            return FromCertificate(certificate);
        if (authorization is not null && authorization.StartsWith("Bearer ", StringComparison.Ordinal))
            return FromToken(authorization["Bearer ".Length..], objects);
        return allowsAnonymous(path) ? UserInfo.Anonymous : null;
    }

    public UserInfo? FromCertificate(X509Certificate2 certificate)
    {
        if (clientRoots is null || Trust.VerifyClient(certificate, clientRoots, clock.GetUtcNow()) is not null)
            return null;
        var groups = new List<string>();
        var name = "";
        foreach (var part in certificate.SubjectName.EnumerateRelativeDistinguishedNames().Where(p => !p.HasMultipleElements))
            if (part.GetSingleElementType().Value == "2.5.4.3")
                name = part.GetSingleElementValue() ?? "";
            else if (part.GetSingleElementType().Value == "2.5.4.10")
                groups.Add(part.GetSingleElementValue() ?? "");
        return new UserInfo(name, [.. groups, "system:authenticated"]);
    }

    /// <summary>A token ends with its service account, even if another account gets the same name.</summary>
    public UserInfo? FromToken(string token, Registry objects)
    {
        var parts = token.Split('.');
        if (parts.Length != 3)
            return null;
        try
        {
            var signed = System.Text.Encoding.ASCII.GetBytes($"{parts[0]}.{parts[1]}");
            if (!tokenKeys.Any(k => k.VerifyData(signed, Base64Url.DecodeFromChars(parts[2]), HashAlgorithmName.SHA256)))
                return null;
            using var claims = JsonDocument.Parse(Base64Url.DecodeFromChars(parts[1]));
            var subject = claims.RootElement.GetProperty("sub").GetString()!;
            if (claims.RootElement.TryGetProperty("exp", out var end)
                && DateTimeOffset.FromUnixTimeSeconds(end.GetInt64()) < clock.GetUtcNow())
                return null;
            var (scope, name) = UserInfo.ServiceAccountOf(subject) ?? throw new FormatException();
            var account = objects.Find("serviceaccounts", scope, name);
            var named = claims.RootElement.GetProperty("kubernetes.io").GetProperty("serviceaccount");
            if (account is null || (named.TryGetProperty("uid", out var uid) && uid.GetString() != account.Uid()))
                return null;
            return new UserInfo(subject, [.. UserInfo.GroupsOfServiceAccounts(scope), "system:authenticated"]);
        }
        catch (Exception e) when (e is FormatException or JsonException or KeyNotFoundException or CryptographicException)
        {
            return null;
        }
    }
}

internal sealed record UserInfo(string Name, IReadOnlyList<string> Groups)
{
    public static UserInfo Anonymous { get; } = new("system:anonymous", ["system:unauthenticated"]);

    internal static (string Scope, string Name)? ServiceAccountOf(string user) =>
        user.Split(':') is ["system", "serviceaccount", var scope, var name] ? (scope, name) : null;

    internal static string[] GroupsOfServiceAccounts(string scope) => ["system:serviceaccounts", $"system:serviceaccounts:{scope}"];
}

internal static class ServiceAccountTokens
{
    public static ECDsa? ReadKey(string pem)
    {
        var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(pem);
            return key;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            key.Dispose();
            return null;
        }
    }

    public static string Issue(ECDsa key, string issuer, JsonObject account, TimeSpan life, DateTimeOffset now)
    {
        var (scope, name) = (account.Namespace(), account.Name());
        var header = Json.Of(("alg", "ES256"), ("typ", "JWT"));
        var claims = Json.Of(
            ("iss", issuer),
            ("sub", $"system:serviceaccount:{scope}:{name}"),
            ("aud", new JsonArray(issuer)),
            ("iat", now.ToUnixTimeSeconds()),
            ("nbf", now.ToUnixTimeSeconds()),
            ("exp", now.Add(life).ToUnixTimeSeconds()),
            ("kubernetes.io", Json.Of(("namespace", scope), ("serviceaccount", Json.Of(("name", name), ("uid", account.Uid()))))));
        var body = $"{Encode(Encoding.UTF8.GetBytes(header.ToJsonString()))}.{Encode(Encoding.UTF8.GetBytes(claims.ToJsonString()))}";
        return $"{body}.{Encode(key.SignData(Encoding.ASCII.GetBytes(body), HashAlgorithmName.SHA256))}";
    }

    private static string Encode(byte[] bytes) => Base64Url.EncodeToString(bytes);
}
