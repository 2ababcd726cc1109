using Masterplan.Host.Elsa.Definitions.Shipped;
using Masterplan.Runtime.Execution.Triggers;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.AspNetCore.Routing.Template;

namespace Masterplan.Host.Api;

internal sealed class HttpRoute(HttpEndpointStimulus endpoint)
{
    private readonly TemplateMatcher _matcher = new(new RouteTemplate(RoutePatternFactory.Parse(endpoint.Path.Trim('/'))), []);

    /// <summary>Null if anyone may call.</summary>
    public AccessRole? Role => WorkflowAccess.RoleOf(endpoint);

    public TimeSpan? Timeout => endpoint.RequestTimeout;

    /// <summary>Routes with fewer parameters are more specific.</summary>
    public int FreeParts => _matcher.Template.Parameters.Count;

    public RouteValueDictionary? Match(PathString path, string asked)
    {
        var values = new RouteValueDictionary();
        return endpoint.Method.Equals(asked, StringComparison.OrdinalIgnoreCase) && _matcher.TryMatch(path, values) ? values : null;
    }
}

internal sealed class HttpRoutes(IWorkflowDefinitions definitions, IHttpWaits waits, ShippedWorkflows shipped)
{
    private (long Changes, IReadOnlyList<(HttpStart Start, HttpRoute Route)> Routes)? _known;

    public async Task<(HttpStart Start, HttpRoute Route, RouteValueDictionary Values)?> FindAsync(
        PathString path, string method, CancellationToken cancellationToken)
    {
        var providing = shipped.Providing;
        var mayCome = !providing.IsCompleted;
        foreach (var (start, route) in await RoutesAsync(cancellationToken))
            if (route.Match(path, method) is { } values)
                return (start, route, values);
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

internal static class RequestReader
{
    /// <summary>These identify the caller, and inputs are stored.</summary>
    private static readonly string[] Secret = ["Authorization", "Cookie", "Proxy-Authorization"];

    public static async Task<HttpRequestData> ReadAsync(HttpRequest request, RouteValueDictionary route, string id) => new()
    {
        Id = id,
        Method = request.Method,
        Path = request.Path,
        RouteData = route.ToDictionary(pair => pair.Key, pair => pair.Value?.ToString() ?? ""),
        Query = request.Query.ToDictionary(pair => pair.Key, pair => pair.Value.ToString()),
        Headers = request.Headers.Where(header => !Secret.Contains(header.Key, StringComparer.OrdinalIgnoreCase))
            .ToDictionary(header => header.Key, header => header.Value.ToString()),
        Content = await ContentAsync(request),
        Size = request.ContentLength ?? request.Body.Length,
        Files = request.HasFormContentType
            ? [.. request.Form.Files.Select(file => new HttpFileData(file.Name, file.FileName, file.ContentType, file.Length))] : [],
    };

    private static async Task<object?> ContentAsync(HttpRequest request)
    {
        request.EnableBuffering();
        if (request.HasFormContentType)
            return (await request.ReadFormAsync(request.HttpContext.RequestAborted))
                .ToDictionary(pair => pair.Key, pair => pair.Value.ToString());
        using var content = new MemoryStream();
        await request.Body.CopyToAsync(content, request.HttpContext.RequestAborted);
        var text = SpecText.Decode(content.ToArray());
        if (text.Length == 0 || !request.HasJsonContentType())
            return text.Length == 0 ? null : text;
        JsonBody.Check(Encoding.UTF8.GetBytes(text));
        try
        {
            return JsonNode.Parse(text);
        }
        catch (JsonException exception)
        {
            throw new RequestRefusedException(RequestRefusedException.General, $"The body is not JSON: {exception.Message}", exception);
        }
    }
}
