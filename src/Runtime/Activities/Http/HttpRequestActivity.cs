using System.ComponentModel.DataAnnotations;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>
/// Retries transient failures if a resilience strategy is set. Attempts are stored, and waits are bookmarks. If the process dies during a
/// request, the request is sent again, with the same Idempotency-Key.
/// </summary>
public abstract class HttpRequestActivity : Activity, IResilient, IHidesSecrets
{
    private const string AttemptKey = "Attempt";

    [Required]
    [Input(Description = "The http or https URL.", Order = 0)]
    public Input<Uri?> Url { get; set; } = default!;

    [Input(
        Description = "The method.", UIHint = InputUIHints.DropDown,
        Options = new[] { "GET", "POST", "PUT", "DELETE", "PATCH", "OPTIONS", "HEAD" }, DefaultValue = "GET", Order = 1)]
    public Input<string> Method { get; set; } = new("GET");

    [Input(Description = "The request body. Text is sent as it is, other values as JSON.", Order = 2)]
    public Input<object?> Content { get; set; } = new(new Expression("Literal", null));

    [Input(Description = "The content type; empty lets the content decide.", UIHint = InputUIHints.DropDown, Order = 3, Options = new[]
    {
        "", "application/json", "application/soap+xml", "application/x-www-form-urlencoded", "application/xml", "text/html", "text/json",
        "text/plain", "text/richtext", "text/xml",
    })]
    public Input<string?> ContentType { get; set; } = new(new Expression("Literal", null));

    [Input(Description = "The Authorization header, such as 'Bearer TOKEN'.", Category = "Security", CanContainSecrets = true, Order = 4)]
    public Input<string?> Authorization { get; set; } = new(new Expression("Literal", null));

    [Input(Description = "Send the Authorization header without validation.", Category = "Security", Order = 5)]
    public Input<bool> DisableAuthorizationHeaderValidation { get; set; } = new(false);

    [Input(Description = "Additional headers.", UIHint = InputUIHints.JsonEditor, Category = "Advanced", Order = 6)]
    public Input<IDictionary<string, string>?> RequestHeaders { get; set; } = new(new Expression("Literal", "{}"));

    [Input(Description = "Retry after transient failures, three times by default.")]
    public Input<bool> EnableResiliency { get; set; } = new(false);

    [Output(Description = "The response's status code.")]
    public Output<int>? StatusCode { get; set; }

    [Output(Description = "The response body, parsed if it is JSON.")]
    public Output<object?>? ParsedContent { get; set; }

    [Output(Description = "The response headers, without cookies.")]
    public Output<IDictionary<string, string>>? ResponseHeaders { get; set; }

    [Output(Description = "Status, headers and content.", IsSerializable = false)]
    public Output<object?>? Result { get; set; }

    object? IHidesSecrets.Shown(string input, object? value) => (input, value) switch
    {
        (nameof(Url), Uri url) => SecretNames.Hide(url),
        (nameof(RequestHeaders), IDictionary<string, string> headers) => SecretNames.Hide(headers),
        _ => value,
    };

    private protected abstract ValueTask EndAsync(ActivityExecutionContext context, HttpReply reply);

    private protected abstract IEnumerable<int> ListedCodes(ActivityExecutionContext context);

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context) => SendAsync(context);

    private async ValueTask SendAsync(ActivityExecutionContext context)
    {
        var strategy = Strategy(context);
        var values = new HttpValues(context, context.GetService<IStepSecrets>());
        var sender = context.GetRequiredService<HttpSender>();
        var reply = values.Hide(await sender.SendAsync(Call(context, values), context));
        var attempt = context.UpdateProperty<int>(AttemptKey, last => last + 1);
        if (reply.IsTransient && strategy.Retries(attempt))
        {
            var wait = strategy.WaitAfter(attempt, reply.RetryAfter, IdentityGenerator.Random.NextDouble());
            context.AddExecutionLogEntry(
                "Retry", $"Attempt {attempt} of {strategy.MaxRetryAttempts + 1}: {reply.Summary}; next try in {wait.TotalSeconds:0.#} s.",
                null, new { attempt, delay = wait, reply.StatusCode });
            context.DelayFor(wait, SendAsync);
            return;
        }

        context.JournalData["attempts"] = attempt;
        if (reply.Failure is not null)
            context.AddExecutionLogEntry("Unanswered", reply.Summary);
        SetOutputs(context, reply);
        await EndAsync(context, reply);
        if (HttpVerdict.IsError(reply.StatusCode) && !IsExpected(context, reply))
            context.WorkflowExecutionContext.NoteHandledFailure($"The step '{context.DisplayName}' failed: {reply.Summary}");
    }

    /// <summary>A listed 404 or 409 is an answer to a question. A server's error is a failure, also with a port of its own.</summary>
    private bool IsExpected(ActivityExecutionContext context, HttpReply reply) =>
        !reply.IsTransient && ListedCodes(context).Contains(reply.StatusCode!.Value);

    private HttpCall Call(ActivityExecutionContext context, HttpValues values)
    {
        var headers = values.Headers(RequestHeaders, ContentType);
        headers.Remove(HttpHeader.ContentType, out var type);
        var url = values.Address(Url);
        var method = values.Text(Method!) ?? Method.Get(context);
        if (method.ToUpperInvariant() is not ("GET" or "HEAD" or "OPTIONS"))
            headers.TryAdd("Idempotency-Key", $"{context.WorkflowExecutionContext.Id}-{context.Id}");

        return new(HttpValues.NamesSecret(Url) ? Url.Get(context)! : url, method)
        {
            Url = url,
            Body = values.Body(Content, type),
            Authorization = values.Text(Authorization),
            ChecksAuthorization = !context.Get(DisableAuthorizationHeaderValidation),
            Headers = headers,
        };
    }

    private HttpCallStrategy Strategy(ActivityExecutionContext context)
    {
        var chosen = CustomProperties.TryGetValue("resilienceStrategy", out var value) ? Values.To<ResilienceChoice>(value) : null;
        object? named = chosen?.StrategyId;
        if (chosen is { Mode: "Expression", Expression: { } expression })
            named = context.Evaluate(expression, typeof(object));
        return named switch
        {
            null or "" => context.Get(EnableResiliency) ? HttpCallStrategy.All[0] : HttpCallStrategy.None,
            string id => HttpCallStrategy.All.FirstOrDefault(strategy => strategy.Id == id)
                ?? throw new FaultException("NoStrategy", "HTTP", "Resilience",
                    $"There is no resilience "
                        + $"strategy '{id}'. Known: {string.Join(", ", HttpCallStrategy.All.Select(strategy => strategy.Id))}."),
            _ => Values.To<HttpCallStrategy>(named)!,
        };
    }

    private void SetOutputs(ActivityExecutionContext context, HttpReply reply)
    {
        // Without an answer, a variable must not keep the status of an earlier request.
        context.Set((Output?)StatusCode, reply.StatusCode);
        context.Set(ParsedContent, reply.Content);
        context.Set((Output?)ResponseHeaders, reply.Headers);
        context.Set(Result, reply.StatusCode is null ? null : new { reply.StatusCode, reply.Headers, reply.Content });
    }

    private sealed record ResilienceChoice(string? Mode, string? StrategyId, Expression? Expression);
}

internal static partial class SecretNames
{
    private const string Hidden = "***";

    public static bool IsSecret(string name) => Secret().IsMatch(name);

    public static Dictionary<string, string> Hide(IEnumerable<KeyValuePair<string, string>> values) =>
        values.ToDictionary(pair => pair.Key, pair => IsSecret(pair.Key) ? Hidden : pair.Value);

    /// <summary>Removes user and password, and hides the values of the query.</summary>
    public static string Hide(Uri url)
    {
        if (!url.IsAbsoluteUri)
            return url.OriginalString.Split('?')[0];
        var shown = url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);
        var names = url.Query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(part => $"{part.Split('=')[0]}={Hidden}").ToList();
        return names.Count == 0 ? shown : $"{shown}?{string.Join('&', names)}";
    }

    [GeneratedRegex("auth|cookie|key|token|secret|passw|signature|credential", RegexOptions.IgnoreCase)]
    private static partial Regex Secret();
}
