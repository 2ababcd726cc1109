using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Microsoft.AspNetCore.Routing;

namespace Masterplan.Host.Tests.Surface;

/// <summary>The routes of the APIs, and for our own its parameters and the fields of requests and answers.</summary>
internal static partial class HttpSurface
{
    public static async Task<IEnumerable<string>> LinesAsync(TestServer server)
    {
        var routes = from endpoint in server.Endpoints.OfType<RouteEndpoint>()
                     from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["ANY"]
                     where IsForPrograms().IsMatch(endpoint.RoutePattern.RawText!)
                     select Route(method, endpoint.RoutePattern.RawText!);
        using var answer = await server.SendAsync(HttpMethod.Get, "/api/openapi.json", token: await server.TokenAsync(AccessRole.Admin));
        var document = JsonNode.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken))!;
        var described = from path in Members(document["paths"])
                        from operation in Members(path.Value)
                        let route = Route(operation.Key, path.Key)
                        from line in Details(document, operation.Value!).Select(detail => $"{route}: {detail}").Prepend(route)
                        select line;
        return routes.Concat(described);
    }

    /// <summary>Clients never see the names of a path's parameters.</summary>
    private static string Route(string method, string path) =>
        $"route {method.ToUpperInvariant()} /{Parameter().Replace(path.Trim('/'), "{}")}";

    private static IEnumerable<string> Details(JsonNode document, JsonNode operation)
    {
        var parameters = (operation["parameters"] as JsonArray ?? []).Where(parameter => $"{parameter!["in"]}" != "path")
            .Select(parameter => $"{parameter!["in"]} {parameter["name"]}");
        var request = Body(operation["requestBody"]).Select(field => $"request {field}");
        var answers = Members(operation["responses"]).Where(response => response.Key.StartsWith('2'))
            .SelectMany(response => Body(response.Value).Select(field => $"answer {field}").Prepend($"status {response.Key}"));
        return [.. parameters, .. request, .. answers];

        IEnumerable<string> Body(JsonNode? body) =>
            Members(body?["content"]).SelectMany(content => Fields(document, content.Value!["schema"], "", []));
    }

    private static IEnumerable<string> Fields(JsonNode document, JsonNode? node, string path, string[] parents)
    {
        if (node is not JsonObject schema)
            return [];
        if (schema["$ref"]?.ToString().Split('/')[^1] is { } name)
            return parents.Contains(name) ? [] : Fields(document, document["components"]!["schemas"]![name], path, [.. parents, name]);
        var choices = (schema["oneOf"] as JsonArray ?? []).SelectMany(choice => Fields(document, choice, path, parents));
        var properties = from property in Members(schema["properties"])
                         let field = $"{path}.{property.Key}".TrimStart('.')
                         from line in Fields(document, property.Value, field, parents).Prepend(field)
                         select line;
        return [.. choices, .. Fields(document, schema["items"], $"{path}[]", parents), .. properties];
    }

    private static JsonObject Members(JsonNode? node) => node as JsonObject ?? [];

    /// <summary>The pages and forms of the console may change freely.</summary>
    [GeneratedRegex(@"\A/?((api|elsa|workflows|health|metrics)(/|\z)|login/callback|clusterautoscaler)")]
    private static partial Regex IsForPrograms();

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex Parameter();
}
