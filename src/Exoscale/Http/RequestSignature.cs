using System.Security.Cryptography;
using System.Text;

namespace Masterplan.Exoscale.Http;

/// <summary>Creates the Authorization header of EXO2-HMAC-SHA256 (community.exoscale.com, egoscale v3 <c>api.go</c>). It signs method and
/// path as sent, the body, the values of signed query parameters, no headers, and the expiry in UNIX seconds.</summary>
internal static class RequestSignature
{
    public const string Scheme = "EXO2-HMAC-SHA256";

    public static string Authorization(string key, string secret, string method, Uri uri, ReadOnlySpan<byte> body, long expires)
    {
        var query = SignedParameters(uri.Query);
        var names = query.Count == 0 ? "" : $",signed-query-args={string.Join(';', query.Select(p => p.Name))}";
        var signature = Sign(secret, method, uri.AbsolutePath, string.Concat(query.Select(p => p.Value)), body, expires);
        return $"{Scheme} credential={key}{names},expires={expires},signature={signature}";
    }

    /// <summary><c>queryValues</c> are the decoded values of the signed query parameters, concatenated in the order of their
    /// names.</summary>
    public static string Sign(string secret, string method, string path, string queryValues, ReadOnlySpan<byte> body, long expires)
    {
        using var hmac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(secret));
        hmac.AppendData(Encoding.UTF8.GetBytes($"{method} {path}\n"));
        hmac.AppendData(body);
        hmac.AppendData(Encoding.UTF8.GetBytes($"\n{queryValues}\n\n{expires}"));
        return Convert.ToBase64String(hmac.GetHashAndReset());
    }

    /// <summary>Only parameters with exactly one value are signed, in the order of their names.</summary>
    public static IReadOnlyList<(string Name, string Value)> SignedParameters(string query) =>
    [
        .. query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(p => p.Split('=', 2))
            .Select(p => (Name: Decode(p[0]), Value: p.Length > 1 ? Decode(p[1]) : ""))
            .GroupBy(p => p.Name, StringComparer.Ordinal)
            .Where(g => g.Count() == 1)
            .Select(g => g.Single())
            .OrderBy(p => p.Name, StringComparer.Ordinal),
    ];

    private static string Decode(string text) => Uri.UnescapeDataString(text.Replace('+', ' '));
}
