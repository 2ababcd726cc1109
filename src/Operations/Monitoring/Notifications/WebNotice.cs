using Masterplan.Activities.Health.Notifications;

namespace Masterplan.Operations.Monitoring.Notifications;

/// <summary>The requests to webhooks.</summary>
internal static class WebNotice
{
    private const string KeyPrefix = "whsec_";

    private static readonly JsonSerializerOptions Options =
        new(JsonSerializerDefaults.Web) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    public static string NewSigningKey() => KeyPrefix + Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    /// <summary>The headers follow the Standard Webhooks specification, for which receivers have libraries.</summary>
    public static HttpRequestMessage Signed(Uri url, Notice notice, string key, DateTimeOffset now)
    {
        var body = JsonSerializer.Serialize(NoticeLine.Of(notice), Options);
        var time = $"{now.ToUnixTimeSeconds()}";
        var signed = Encoding.UTF8.GetBytes($"{notice.Id}.{time}.{body}");
        var signature = HMACSHA256.HashData(Convert.FromBase64String(key[KeyPrefix.Length..]), signed);

        var request = Post(url, body);
        request.Headers.Add("webhook-id", notice.Id);
        request.Headers.Add("webhook-timestamp", time);
        request.Headers.Add("webhook-signature", $"v1,{Convert.ToBase64String(signature)}");
        return request;
    }

    /// <summary>Slack reads angle brackets as links and mentions, so they are escaped.</summary>
    public static HttpRequestMessage ForSlack(Uri url, Notice notice)
    {
        var text = $"*{NoticeLine.Title(notice)}*\n{notice.Message}".TrimEnd()
            .Replace("&", "&amp;", StringComparison.Ordinal)
            .Replace("<", "&lt;", StringComparison.Ordinal)
            .Replace(">", "&gt;", StringComparison.Ordinal);
        return Post(url, JsonSerializer.Serialize(new { text }));
    }

    private static HttpRequestMessage Post(Uri url, string json) =>
        new(HttpMethod.Post, url) { Content = new StringContent(json, Encoding.UTF8, "application/json") };
}

/// <summary>The body of a webhook. The kind is <c>problem</c>, <c>resolved</c> or <c>event</c>.</summary>
internal sealed record NoticeLine(
    string Id, string Kind, string Subject, string Message, string? Cause, string? Cluster, string? Run, DateTimeOffset At)
{
    /// <summary>Null if the message advises nothing.</summary>
    public IReadOnlyList<Remedy>? Remedies { get; init; }

    /// <summary>Null if the message names no node.</summary>
    public IReadOnlyList<string>? Nodes { get; init; }

    public static NoticeLine Of(Notice notice) => new(
        notice.Id, notice.Kind.ToString().ToLowerInvariant(), notice.Subject, notice.Message, notice.Cause, notice.Cluster, notice.Run,
        notice.At)
    {
        Remedies = notice.Remedies.Count == 0 ? null : notice.Remedies,
        Nodes = notice.Nodes.Count == 0 ? null : notice.Nodes,
    };

    public static string Title(Notice notice) => notice.Kind == NoticeKind.Resolved ? $"Resolved: {notice.Subject}" : notice.Subject;
}
