using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Server.Pages;
using Masterplan.Server.Pages.Admin;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Pages;

public sealed partial class EveryPageTests(SharedServer shared) : IClassFixture<SharedServer>
{
    /// <summary>The routes for programs, Studio with its redirects, and the references, which change only with the release.</summary>
    private static readonly string[] Others = ["api", "elsa", "health", "metrics", "studio", "workflows", "diagnostics", "docs"];

    private static readonly string[] Forms =
    [
        "/login", "/login/sign-in", "/clusters/new", "/clusters/{name}/unlock", "/clusters/{name}/workflows/{id}",
        "/shipped-workflows/{id}", "/account",
        .. Operation.All.Select(operation => $"/clusters/{{name}}/{operation.Page}"),
        .. AdminPages.All.SelectMany(list => list.Actions.Select(action => $"{list.Path}/{action.Route}")),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The roles that each GET route demands.</summary>
    private Dictionary<string, string> Routes => (
        from route in shared.Server.Endpoints.OfType<RouteEndpoint>()
        let path = "/" + route.RoutePattern.RawText!.Trim('/')
        where route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains("GET") == true
        where !Others.Contains(path.Split('/')[1])
        select (path, string.Join(' ', route.Metadata.GetOrderedMetadata<IAuthorizeData>().Select(demand => demand.Policy)))
    ).ToDictionary();

    [Fact]
    public void Every_page_is_a_form_or_has_a_stream_of_updates_for_the_same_role()
    {
        var routes = Routes;

        var still = routes.Keys.Where(path => !path.EndsWith(LivePage.Suffix) && routes.GetValueOrDefault(StreamOf(path)) != routes[path]);

        still.ShouldBe(Forms, ignoreOrder: true);
    }

    /// <summary>The page of a run is in <see cref="LivePageTests"/>.</summary>
    [Fact]
    public async Task Every_page_with_a_stream_follows_it_and_has_the_section_that_it_sends()
    {
        await using var server = await TestServer.StartWithCloudAsync();
        await server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("demo", "", Token);
        var routes = Routes;
        var pages = routes.Keys.Where(path => routes.ContainsKey(StreamOf(path)) && path != "/runs/{id}").ToList();

        foreach (var path in pages.Select(page => page.Replace("{name}", "demo").Replace("{node}", "demo-master-1")))
        {
            using var answer = await server.SendAsync(HttpMethod.Get, path, token: await server.TokenAsync(AccessRole.Admin));
            var html = await answer.Content.ReadAsStringAsync(Token);
            html.ShouldContain($"data-live=\"{StreamOf(path)}\"", customMessage: path);
            html.ShouldContain($"<div id=\"{await FirstSectionAsync(server, StreamOf(path))}\"", customMessage: path);
            FoldWithoutId().IsMatch(html).ShouldBeFalse($"An update would close a fold of {path}.");
        }

        pages.ShouldContain("/approvals");
    }

    private static string StreamOf(string path) => path.TrimEnd('/') + LivePage.Suffix;

    private static async Task<string> FirstSectionAsync(TestServer server, string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.Authorization = new("Bearer", await server.TokenAsync(AccessRole.Admin));
        using var answer = await server.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
        answer.StatusCode.ShouldBe(HttpStatusCode.OK, path);

        using var reader = new StreamReader(await answer.Content.ReadAsStreamAsync(Token));
        var line = await reader.ReadLineAsync(Token);
        while (line?.StartsWith("data: ", StringComparison.Ordinal) == false && !line.StartsWith(':'))
            line = await reader.ReadLineAsync(Token);
        line.ShouldStartWith("data: ", customMessage: $"{path} sends no section.");
        return $"{JsonNode.Parse(line![6..])!["id"]}";
    }

    [GeneratedRegex("<details(?![^>]* id=)")]
    private static partial Regex FoldWithoutId();
}
