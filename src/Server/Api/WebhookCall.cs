using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

/// <summary>A request to a user's workflow, with the conventions of well-known senders.</summary>
internal sealed class WebhookCall(HttpRequestData request, IHeaderDictionary headers)
{
    private const string GitHubEvent = "X-GitHub-Event";

    /// <summary>The signature comes first, because it does not cover GitHub's id of a delivery.</summary>
    private static readonly string[] IdHeaders =
        [ApiKeyHandler.SignatureHeader, "X-GitHub-Delivery", "X-Gitlab-Event-UUID"];

    public HttpRequestData Request => request;

    public JsonElement Body { get; } = BodyOf(request.Content);

    /// <summary>Such a sender decides which fields its body has.</summary>
    public bool IsOfKnownSender =>
        IsAlert || IdHeaders.Concat([GitHubEvent, ApiKeyHandler.TokenHeader]).Any(headers.ContainsKey);

    /// <summary>A signature covers the whole body, and the repetitions of an alert may differ. A delivery's ID could be reused.</summary>
    public bool IdentifiesItself => IsSigned || !IdHeaders.Any(headers.ContainsKey);

    public bool IsSigned => headers.ContainsKey(ApiKeyHandler.SignatureHeader);

    private bool IsAlert =>
        Text("groupKey") is not null && Find(Body, "alerts").ValueKind == JsonValueKind.Array;

    public static Task<WebhookCall> OfAsync(HttpRequestData request, HttpContext context) =>
        LargeBodies.ParseAsync(request.Size, () => new WebhookCall(request, context.Request.Headers));

    /// <summary>The path is as in alerts[0].labels.node. Objects and lists are returned as JSON.</summary>
    public string? Text(string path) => TextOf(Find(Body, path.Replace('[', '.').Replace("]", "")));

    public static string? TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Undefined or JsonValueKind.Null => null,
        JsonValueKind.String => value.GetString(),
        _ => value.GetRawText(),
    };

    /// <summary>Null if the request should start a run.</summary>
    public string? ReasonToIgnore(HttpEndpointStimulus endpoint)
    {
        if (endpoint.InputFields is not null && headers[GitHubEvent] == "ping")
            return "GitHub's ping starts no run.";

        var unmet = endpoint.OnlyIf?.Where(condition => Text(condition.Key) != condition.Value);
        if (unmet?.FirstOrDefault().Key is not { } path)
            return null;

        var reason = $"The field '{path}' does not match 'Only if'.";
        return Text(path) is null ? $"{reason} The body lacks it, or its Content-Type is not JSON." : reason;
    }

    /// <summary>The same for every repetition. Null if repetitions cannot be recognized.</summary>
    public string? Identity(bool readsAlerts)
    {
        var id = IdHeaders.Select(name => headers[name].ToString()).FirstOrDefault(text => text.Length > 0);
        if (readsAlerts && IsAlert)
            id ??= AlertIdentity();
        if (id is null)
            return null;

        // One event may be sent to several addresses, as for staging and production.
        var addressed = JsonSerializer.SerializeToUtf8Bytes<object[]>([id, request.Path, request.Query]);
        return Convert.ToHexStringLower(SHA256.HashData(addressed));
    }

    /// <summary>Alertmanager sends no id, and annotations may change while an alert fires.</summary>
    private string AlertIdentity()
    {
        var status = Text("status");
        var occurrences = Find(Body, "alerts").EnumerateArray()
            .Where(alert => TextOf(Find(alert, "status")) == status)
            .Select(alert => $"{Find(alert, "labels")} {Find(alert, "startsAt")}")
            .Order(StringComparer.Ordinal);
        return string.Join('\n', [Text("groupKey"), status, .. occurrences]);
    }

    /// <summary>By default, GitHub sends its JSON as the only field of a form.</summary>
    private static JsonElement BodyOf(object? content)
    {
        if (content is RawJson large)
            return JsonDocument.Parse(large.Utf8).RootElement;
        if (content is string)
            return default;

        var form = content as Dictionary<string, string>;
        if (form is { Count: 1 } && form.TryGetValue("payload", out var json))
            content = References.Parse(json) ?? content;
        return JsonSerializer.SerializeToElement(content, RuntimeJson.Options);
    }

    /// <summary>The last name may have dots, as labels of Kubernetes do.</summary>
    private static JsonElement Find(JsonElement parent, string path)
    {
        var child = Child(parent, path);
        if (child.ValueKind == JsonValueKind.Undefined && path.Split('.', 2) is [var first, var rest])
            return Find(Child(parent, first), rest);
        return child;
    }

    private static JsonElement Child(JsonElement parent, string name) => parent.ValueKind switch
    {
        JsonValueKind.Object when parent.TryGetProperty(name, out var field) => field,
        JsonValueKind.Array when int.TryParse(name, CultureInfo.InvariantCulture, out var index) =>
            parent.EnumerateArray().ElementAtOrDefault(index),
        _ => default,
    };
}
