using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Server.SignIn;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class AccessTests
{
    private const string Model = """{"model":{"definitionId":"d","name":"D"}}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Viewer", "GET", "/workflow-definitions", 200)]
    [InlineData("Viewer", "POST", "/events/Rain/trigger", 403)]
    [InlineData("Viewer", "POST", "/workflow-definitions", 403)]
    [InlineData("Operator", "POST", "/events/Rain/trigger", 200)]
    [InlineData("Operator", "POST", "/workflow-definitions", 403)]
    [InlineData("Operator", "DELETE", "/workflow-instances/x", 403)]
    [InlineData("Admin", "POST", "/workflow-definitions", 200)]
    [InlineData("Admin", "DELETE", "/workflow-instances/x", 404)]
    public async Task A_role_may_do_what_the_ones_below_it_may_and_no_more(string role, string method, string path, int status)
    {
        await using var server = await TestServer.StartAsync();
        using var answer = await server.SendAsync(new HttpMethod(method), "/elsa/api" + path, method == "POST" ? Model : null, await server.TokenAsync(Enum.Parse<AccessRole>(role)));
        ((int)answer.StatusCode).ShouldBe(status);
    }

    [Fact]
    public async Task Studio_is_told_by_links_that_a_viewer_may_not_publish()
    {
        await using var server = await TestServer.StartAsync();
        await server.SendAsync(HttpMethod.Post, "/elsa/api/workflow-definitions", Model, await server.TokenAsync(AccessRole.Admin));
        using var answer = await server.SendAsync(HttpMethod.Get, "/elsa/api/workflow-definitions/by-definition-id/d", token: await server.TokenAsync(AccessRole.Viewer));
        var links = JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))!["links"]!.AsArray().Select(link => (string?)link!["rel"]).ToList();
        links.ShouldContain("export");
        links.ShouldNotContain("publish");
    }

    [Fact]
    public async Task An_API_key_counts_until_it_is_removed()
    {
        await using var server = await TestServer.StartAsync();
        var key = await server.Accounts.AddKeyAsync("robot", AccessRole.Viewer);
        (await server.SendAsync(HttpMethod.Get, "/elsa/api/package/version", token: key, scheme: "ApiKey")).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await server.SendAsync(HttpMethod.Get, "/elsa/api/package/version", token: key + "x", scheme: "ApiKey")).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
        (await server.Accounts.RemoveKeyAsync("robot")).ShouldBeTrue();
        (await server.SendAsync(HttpMethod.Get, "/elsa/api/package/version", token: key, scheme: "ApiKey")).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task A_logout_ends_the_cookie_itself_and_no_other_login_of_the_user()
    {
        await using var server = await TestServer.StartAsync();
        var (left, kept) = (await CookieAsync(server), await CookieAsync(server));
        (await StatusAsync(server, HttpMethod.Get, "/runs", left)).ShouldBe(HttpStatusCode.OK);
        (await StatusAsync(server, HttpMethod.Post, "/logout", left)).ShouldBe(HttpStatusCode.Redirect);
        (await StatusAsync(server, HttpMethod.Get, "/runs", left)).ShouldBe(HttpStatusCode.Redirect);
        (await StatusAsync(server, HttpMethod.Get, "/runs", kept)).ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task An_event_stream_ends_when_its_API_key_is_removed()
    {
        await using var server = await TestServer.StartAsync();
        var key = await server.Accounts.AddKeyAsync("robot", AccessRole.Viewer);
        using var request = new HttpRequestMessage(HttpMethod.Get, "/runs/live");
        request.Headers.Authorization = new("ApiKey", key);
        using var answer = await server.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
        using var reader = new StreamReader(await answer.Content.ReadAsStreamAsync(Token));
        (await reader.ReadLineAsync(Token)).ShouldNotBeNull();
        await server.Accounts.RemoveKeyAsync("robot");
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        limit.CancelAfter(TestServer.Guard);
        (await reader.ReadToEndAsync(limit.Token)).ShouldNotContain("still here");
    }

    [Fact]
    public async Task A_new_password_ends_the_tokens_made_before()
    {
        await using var server = await TestServer.StartAsync();
        var token = await server.TokenAsync(AccessRole.Operator);
        (await server.Accounts.SetPasswordAsync(nameof(AccessRole.Operator), "another password")).ShouldBeTrue();
        (await server.SendAsync(HttpMethod.Get, "/elsa/api/package/version", token: token)).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task A_refresh_token_gives_new_tokens_and_an_access_token_does_not()
    {
        await using var server = await TestServer.StartAsync();
        using var login = await server.SendAsync(HttpMethod.Post, "/elsa/api/identity/login", $$"""{"username":"admin","password":"{{TestServer.Password}}"}""");
        var tokens = JsonNode.Parse(await login.Content.ReadAsStringAsync(Token))!;
        (await server.SendAsync(HttpMethod.Post, "/elsa/api/identity/refresh-token", "{}", (string)tokens["refreshToken"]!)).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await server.SendAsync(HttpMethod.Post, "/elsa/api/identity/refresh-token", "{}", (string)tokens["accessToken"]!)).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task Whoever_fails_too_often_has_to_wait_even_with_the_right_password()
    {
        await using var server = await TestServer.StartAsync();
        for (var i = 0; i < 10; i++)
            (await server.SendAsync(HttpMethod.Post, "/elsa/api/identity/login", """{"username":"admin","password":"guess"}""")).StatusCode.ShouldBe(HttpStatusCode.OK);
        using var answer = await server.SendAsync(HttpMethod.Post, "/elsa/api/identity/login", $$"""{"username":"admin","password":"{{TestServer.Password}}"}""");
        answer.StatusCode.ShouldBe(HttpStatusCode.TooManyRequests);
        answer.Headers.RetryAfter.ShouldNotBeNull();
    }

    [Fact]
    public async Task Of_many_tries_at_once_no_more_are_verified_than_one_after_the_other()
    {
        await using var server = await TestServer.StartAsync();
        var answers = await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => server.SendAsync(HttpMethod.Post, "/elsa/api/identity/login", """{"username":"admin","password":"guess"}""")));
        answers.Count(answer => answer.StatusCode == HttpStatusCode.OK).ShouldBe(10);
    }

    [Fact]
    public async Task Names_and_bodies_that_nobody_needs_to_log_in_are_not_kept()
    {
        await using var server = await TestServer.StartAsync();
        (await server.SendAsync(HttpMethod.Post, "/elsa/api/identity/login", $$"""{"username":"{{new string('x', 300)}}","password":"guess"}""")).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await server.SendAsync(HttpMethod.Post, "/elsa/api/identity/login", $$"""{"username":"{{new string('x', 30_000)}}","password":"guess"}""")).StatusCode.ShouldBe(HttpStatusCode.RequestEntityTooLarge);
        (await server.Services.GetRequiredService<AuditLog>().ReadAsync(null, 0, 100, Token)).ShouldNotContain(entry => entry.Who.Length > 200);
    }

    private static async Task<string> CookieAsync(TestServer server)
    {
        using var form = new FormUrlEncodedContent(new Dictionary<string, string> { ["name"] = "Viewer", ["password"] = TestServer.Password });
        using var login = await server.Client.PostAsync("/login", form, Token);
        return login.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }

    private static async Task<HttpStatusCode> StatusAsync(TestServer server, HttpMethod method, string path, string cookie)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Headers.Add("Cookie", cookie);
        using var answer = await server.Client.SendAsync(request, Token);
        return answer.StatusCode;
    }

    [Fact]
    public void A_name_is_locked_for_the_address_that_guessed_and_for_no_other()
    {
        var failures = new FailedLogins(TimeProvider.System);
        for (var i = 0; i < 10; i++)
            failures.Begin("admin", "192.0.2.1").ShouldBeNull();
        failures.Begin("admin", "192.0.2.1").ShouldNotBeNull();
        failures.Begin("admin", "192.0.2.2").ShouldBeNull();
    }
}
