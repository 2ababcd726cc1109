using System.Text.RegularExpressions;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Json;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Server.Elsa.Requests;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Masterplan.Server.Api;

internal sealed class HttpRoute(HttpEndpointStimulus endpoint)
{
    public HttpPath Path { get; } = new(endpoint);

    /// <summary>Null if anyone may call.</summary>
    public AccessRole? Role => WorkflowAccess.RoleOf(endpoint);

    /// <summary>Routes with fewer parameters are more specific.</summary>
    public int FreeParts => Path.Parameters;

    public RouteValueDictionary? Match(PathString path, string asked) => Path.Match(path, asked);
}

internal sealed class HttpRoutes(IWorkflowDefinitions definitions, IHttpWaits waits, ShippedWorkflows shipped)
{
    private (long Changes, IReadOnlyList<(HttpStart Start, HttpRoute Route)> Routes)? _known;

    public async Task<(HttpStart Start, HttpRoute Route, RouteValueDictionary Values)?> FindAsync(
        PathString path, string method, CancellationToken cancellationToken)
    {
        var providing = shipped.Providing;
        var mayCome = !providing.IsCompleted;
        var matching = (await RoutesAsync(cancellationToken)).Where(one => one.Route.Match(path, method) is not null).ToList();
        foreach (var (start, route) in matching)
        {
            if (matching.Count == 1 || !matching.Exists(other => other.Route.Path.IsNarrowerThan(route.Path)))
                return (start, route, route.Match(path, method)!);
        }

        if (!mayCome)
            return null;

        await providing.WaitAsync(cancellationToken);
        return await FindAsync(path, method, cancellationToken);
    }

    private async Task<IReadOnlyList<(HttpStart Start, HttpRoute Route)>> RoutesAsync(CancellationToken cancellationToken)
    {
        var changes = definitions.Changes;
        if (_known is { } last && last.Changes == changes)
            return last.Routes;
        var routes = (await waits.StartsAsync(cancellationToken)).Select(start => (Start: start, Route: new HttpRoute(start.Endpoint)))
            .OrderBy(item => item.Route.FreeParts).ToList();
        _known = (changes, routes);
        return routes;
    }
}

internal static partial class RequestReader
{
    public static async Task<HttpRequestData> ReadAsync(HttpRequest request, RouteValueDictionary route, string id) => new()
    {
        Id = id,
        Method = request.Method,
        Path = request.Path,
        RouteData = route.ToDictionary(pair => pair.Key, pair => pair.Value?.ToString() ?? ""),
        Query = WithoutCredentials(request.Query),
        Headers = WithoutCredentials(request.Headers),
        Content = await ContentAsync(request),
        Size = request.ContentLength ?? request.Body.Length,
        Files = request.HasFormContentType
            ? [.. request.Form.Files.Select(file => new HttpFileData(file.Name, file.FileName, file.ContentType, file.Length))] : [],
    };

    /// <summary>A run stores its request, and viewers can read it.</summary>
    private static Dictionary<string, string> WithoutCredentials(
        IEnumerable<KeyValuePair<string, StringValues>> pairs) => pairs
        .Where(pair => !CredentialName().IsMatch(pair.Key) && !QuotesCredential(pair.Value.ToString()))
        .ToDictionary(pair => pair.Key, pair => pair.Value.ToString());

    /// <summary>Proxies repeat the address with its query, in headers such as X-Original-URI.</summary>
    private static bool QuotesCredential(string value) =>
        value.Split('?', '&').Skip(1).Any(parameter => CredentialName().IsMatch(parameter.Split('=')[0]));

    [GeneratedRegex(
        """
        (authorization|authentication|cookie|token|secret|password|passwd|credentials?)$
        | (api|access|auth|private|secret|subscription|functions|webhook)[-_]?key$
        | (^|[-_])(auth|sig)$
        | signature | hmac | jwt
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex CredentialName();

    /// <summary>GitHub sends its whole body as one field.</summary>
    private static async Task<Dictionary<string, string>> FormAsync(HttpRequest request)
    {
        try
        {
            var options = new FormOptions { ValueLengthLimit = BodyLimit.Largest };
            var form = await request.ReadFormAsync(options, request.HttpContext.RequestAborted);
            return form.ToDictionary(pair => pair.Key, pair => pair.Value.ToString());
        }
        catch (InvalidDataException exception)
        {
            throw new RequestRefusedException(RequestRefusedException.General, $"The form cannot be read: {exception.Message}", exception);
        }
    }

    private static async Task<object?> ContentAsync(HttpRequest request)
    {
        request.EnableSmallBuffering();
        if (request.HasFormContentType)
            return await FormAsync(request);
        var text = await TextAsync(request);
        if (text.Length == 0 || !request.HasJsonContentType())
            return text.Length == 0 ? null : text;
        return await LargeBodies.ParseAsync(text.Length, () => JsonOf(text));
    }

    private static async Task<string> TextAsync(HttpRequest request)
    {
        var charset = request.GetTypedHeaders().ContentType?.Encoding;
        var encoding = charset is null or UTF8Encoding ? new UTF8Encoding(true, throwOnInvalidBytes: true) : charset;
        using var reader = new StreamReader(request.Body, encoding, bufferSize: 16 * 1024, leaveOpen: true);
        try
        {
            return await reader.ReadToEndAsync(request.HttpContext.RequestAborted);
        }
        catch (DecoderFallbackException exception)
        {
            const string Fault = "The body is not valid Unicode. Send it as UTF-8, or name its charset in Content-Type.";
            throw new RequestRefusedException(RequestRefusedException.General, Fault, exception);
        }
    }

    private static object? JsonOf(string text)
    {
        var json = Encoding.UTF8.GetBytes(text);
        JsonBody.Check(json);
        try
        {
            return RawJson.IfLarge(json) ?? (object?)JsonNode.Parse(json);
        }
        catch (JsonException exception)
        {
            throw new RequestRefusedException(RequestRefusedException.General, $"The body is not JSON: {exception.Message}", exception);
        }
    }
}
