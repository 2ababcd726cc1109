using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Composition;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Monitoring.Support;

/// <summary>The secret values that could appear in the logs of a cluster. Private keys are recognized by their form instead.</summary>
internal sealed class KnownSecrets(ISecretStore store, IServiceProvider services)
{
    /// <summary>The fields of stored secrets that describe them, and would make logs unreadable if they were removed.</summary>
    private static readonly HashSet<string> Harmless = ["Name", "Kind", "From", "To", "Username", "CreatedAt", "PublicKey"];

    public IReadOnlyList<string> Of(string cluster)
    {
        var names = store.List($"clusters/{cluster}/").Concat(store.List("notifications/"))
            .Where(name => !name.Contains("/backups/", StringComparison.Ordinal))
            .Where(name => !name.Contains("/certificates/", StringComparison.Ordinal))
            .Where(name => !name.Contains("/authorities/", StringComparison.Ordinal));
        List<string?> values = [.. names.SelectMany(Read)];
        if (services.GetService<CloudEndpoint>() is { } cloud)
            values.AddRange([cloud.ApiKey, cloud.ApiSecret]);
        if (services.GetService<BucketKey>() is { } bucket)
            values.AddRange([bucket.Id, bucket.Secret]);
        values.Add(services.GetService<HeartbeatAddress>()?.Url.OriginalString);
        return [.. values.OfType<string>().SelectMany(Parts)];
    }

    private static IEnumerable<string> Strings(JsonNode? node) => node switch
    {
        JsonObject fields => fields.Where(field => !Harmless.Contains(field.Key)).SelectMany(field => Strings(field.Value)),
        JsonArray items => items.SelectMany(Strings),
        JsonValue value when value.GetValueKind() == JsonValueKind.String => [value.ToString()],
        _ => [],
    };

    /// <summary>A log may have only the password of an address, or one line of a text.</summary>
    private static IEnumerable<string> Parts(string value)
    {
        const int ShortestLine = 16;
        yield return value;
        if (Uri.TryCreate(value, UriKind.Absolute, out var url) && url.UserInfo.Split(':', 2) is [_, var password])
            yield return Uri.UnescapeDataString(password);
        foreach (var line in value.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (line.Length >= ShortestLine && !line.StartsWith("-----", StringComparison.Ordinal))
                yield return line;
        }
    }

    private IEnumerable<string> Read(string name)
    {
        var content = store.Read(name) ?? [];
        try
        {
            return [.. Strings(JsonNode.Parse(content))];
        }
        catch (JsonException)
        {
            return [Encoding.UTF8.GetString(content)];
        }
    }
}
