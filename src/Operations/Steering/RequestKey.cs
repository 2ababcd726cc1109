using Masterplan.Runtime.Json;

namespace Masterplan.Operations.Steering;

/// <summary>The idempotency key of a request.</summary>
/// <param name="Name">The key with its scope, such as a workflow. As a hash, it cannot equal a key of Masterplan's own.</param>
/// <param name="Fingerprint">A hash of everything that the request asks for.</param>
internal sealed record RequestKey(string Name, string Fingerprint)
{
    public const string Header = "Idempotency-Key";

    /// <summary>A run keeps its answer to a request under the ID of that request.</summary>
    public string? RequestId { get; init; }

    public static string NameOf(string scope, string key) =>
        "request " + Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes<string[]>([scope, key])));

    /// <summary>The key of a run whose request has started several.</summary>
    public static string OfOneAmongMany(string name, int index) => $"{name} {index}";

    /// <summary>The order of an object's fields does not count.</summary>
    public static string FingerprintOf(params object?[] parts)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var part in parts)
        {
            using var json = part is RawJson large ? JsonDocument.Parse(large.Utf8) : JsonDocument.Parse(RuntimeJson.Serialize(part));
            Append(hash, json.RootElement);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static void Append(IncrementalHash hash, JsonElement value)
    {
        Append(hash, $"{value.ValueKind}");
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                foreach (var field in value.EnumerateObject().OrderBy(field => field.Name, StringComparer.Ordinal))
                {
                    Append(hash, field.Name);
                    Append(hash, field.Value);
                }

                break;
            case JsonValueKind.Array:
                foreach (var item in value.EnumerateArray())
                    Append(hash, item);
                break;
            default:
                Append(hash, value.ToString());
                break;
        }

        hash.AppendData("."u8);
    }

    private static void Append(IncrementalHash hash, string text) => hash.AppendData(Encoding.UTF8.GetBytes($"{text.Length}:{text}"));
}
