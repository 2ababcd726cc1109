using System.Net;
using System.Text.RegularExpressions;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Routing;

namespace Masterplan.Host.Tests.Server.Pages;

/// <summary>Every page and form, as a browser asks for it. A new route joins by itself.</summary>
public sealed class RefusedPagesTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private static readonly string[] OfPrograms = ["api", "elsa", "health", "metrics", "workflows", "diagnostics"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private List<(HttpMethod Method, string Path, AccessRole Role)> Routes =>
    [
        .. from route in shared.Server.Endpoints.OfType<RouteEndpoint>()
           let path = "/" + Regex.Replace(route.RoutePattern.RawText!.Trim('/'), "{[^}]*}", "x")
           let policies = route.Metadata.GetOrderedMetadata<IAuthorizeData>().Select(demand => demand.Policy)
           let roles = Enum.GetValues<AccessRole>().Where(role => policies.Contains($"{role}")).ToList()
           where roles.Count > 0 && !OfPrograms.Contains(path.Split('/')[1]) && !path.EndsWith("/live")
           from method in route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? []
           where method is "GET" or "POST"
           select (new HttpMethod(method), path, roles.Max()),
    ];

    [Fact]
    public async Task After_the_sign_in_has_ended_the_login_returns_to_the_page_and_says_that_a_form_did_nothing()
    {
        var ended = await LogInAsync(AccessRole.Admin);
        await BrowseAsync(HttpMethod.Post, "/logout", ended);

        foreach (var (method, path, _) in Routes)
        {
            var refused = await BrowseAsync(method, path, ended);
            refused.Location.ShouldNotBeNull($"{method} {path}");
            var login = await BrowseAsync(HttpMethod.Get, refused.Location, cookie: null);

            var isForm = method == HttpMethod.Post;
            login.Page.ShouldContain($"value=\"{(isForm ? "/runs?page=2" : path)}\"", customMessage: $"{method} {path}");
            login.Page.Contains("nothing was done").ShouldBe(isForm, $"{method} {path}");
        }

        Routes.Count(route => route.Method == HttpMethod.Post).ShouldBeGreaterThan(30);
    }

    [Theory]
    [InlineData("Viewer")]
    [InlineData("Operator")]
    public async Task Role_that_is_too_low_gets_a_page_of_ours_that_names_the_needed_one(string name)
    {
        var role = Enum.Parse<AccessRole>(name);
        var cookie = await LogInAsync(role);
        var above = Routes.Where(route => route.Role > role).ToList();

        foreach (var (method, path, needed) in above)
        {
            var answer = await BrowseAsync(method, path, cookie);

            answer.Status.ShouldBe(HttpStatusCode.Forbidden, $"{method} {path}");
            answer.Page.Text().ShouldMatch($"(?i)Not allowed .*{needed}.* Nothing was done", $"{method} {path}");
        }

        above.ShouldNotBeEmpty();
    }

    [Fact]
    public async Task Unknown_subject_and_a_reloaded_address_of_a_form_get_a_page_of_ours()
    {
        var cookie = await LogInAsync(AccessRole.Admin);

        foreach (var path in Routes.Select(route => route.Path).Append("/nothing/here").Distinct())
        {
            var answer = await BrowseAsync(HttpMethod.Get, path, cookie);

            answer.Status.ShouldNotBe(HttpStatusCode.InternalServerError, path);
            if (answer.Status >= HttpStatusCode.BadRequest)
                answer.Page.ShouldContain("– Masterplan</title>", customMessage: path);
        }
    }

    private async Task<string> LogInAsync(AccessRole role)
    {
        var form = $"name={role}&password={TestServer.Password}";
        using var login = await shared.Server.SendAsync(HttpMethod.Post, "/login", form, type: "application/x-www-form-urlencoded");
        return login.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }

    private async Task<(HttpStatusCode Status, string? Location, string Page)> BrowseAsync(HttpMethod method, string path, string? cookie)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Headers.Add("Accept", "text/html");
        request.Headers.Referrer = new(shared.Server.Address, "/runs?page=2");
        if (cookie is not null)
            request.Headers.Add("Cookie", cookie);
        if (method == HttpMethod.Post)
        {
            request.Headers.Add("Origin", shared.Server.Address.GetLeftPart(UriPartial.Authority));
            request.Content = new FormUrlEncodedContent([]);
        }

        using var answer = await shared.Server.Client.SendAsync(request, Token);
        return (answer.StatusCode, answer.Headers.Location?.OriginalString, await answer.Content.ReadAsStringAsync(Token));
    }
}
