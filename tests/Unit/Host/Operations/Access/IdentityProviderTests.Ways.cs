using System.Net;
using System.Security.Cryptography;
using System.Text;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Server.SignIn;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.IdentityModel.Tokens;

namespace Masterplan.Host.Tests.Operations.Access;

/// <summary>The ways in which providers hand out groups, and in which they fail.</summary>
public sealed partial class IdentityProviderTests
{
    private const string Secret = "a secret+with:signs";

    private readonly Dictionary<string, string?> _settings = [];
    private readonly ServerLog _log = new();
    private string[] _offered = [];
    private string[] _allowed = ["openid", "profile", "email", "groups"];
    private string[] _asked = [];
    private string? _basicSecret;
    private string? _retryAfter;
    private int _logins;
    private Action<SecurityTokenDescriptor>? _idToken;
    private Func<string> _accessToken = () => "none";
    private Func<IResult> _userInfo = Results.Unauthorized;

    [Fact]
    public async Task Scope_for_groups_is_asked_for_where_it_is_offered_and_allowed()
    {
        await using var server = await StartAsync();
        await ShouldSignInAsync(server);
        _asked.ShouldBe(["openid", "profile", "email"]);

        _offered = ["openid", "groups", "offline_access"];
        await ShouldSignInAsync(server);
        _asked.ShouldBe(["openid", "profile", "email", "groups"]);

        _allowed = ["openid", "profile", "email"];
        await ShouldSignInAsync(server);
        _asked.ShouldBe(_allowed);

        _allowed = ["openid"];
        using var answer = await SignInAsync(server);
        var page = await TextAsync(answer, HttpStatusCode.Forbidden);
        page.ShouldContain("invalid_scope: Not for this client. Allow the scope for the client at the provider, or change MASTERPLAN_OIDC_SCOPES");
    }

    [Fact]
    public async Task Groups_come_from_userinfo_or_the_access_token_but_only_about_the_same_person()
    {
        await using var server = await StartAsync();
        _idToken = token => token.Claims = new Dictionary<string, object> { ["sub"] = "subject-1", ["nonce"] = nonce! };
        _userInfo = () => Results.Json(new { sub = "subject-1", email, groups });
        await ShouldSignInAsync(server);
        (await StatusAsync(server, IdToken(_idToken))).ShouldBe(HttpStatusCode.OK);

        _userInfo = () => Results.Text(IdToken(), "application/jwt");
        await ShouldSignInAsync(server);

        _userInfo = () => Results.StatusCode(503);
        using (var answer = await SignInAsync(server))
            (await TextAsync(answer, HttpStatusCode.ServiceUnavailable)).ShouldContain("/userinfo answers 503");
        (await StatusAsync(server)).ShouldBe(HttpStatusCode.OK);

        _userInfo = () => Results.Json(new { sub = "subject-1", email });
        _accessToken = () => IdToken(token => token.Audience = "account");
        await ShouldSignInAsync(server);

        _userInfo = () => Results.Json(new { sub = "subject-2", email, groups });
        _accessToken = () => IdToken(token => token.SigningCredentials = null);
        using var refused = await SignInAsync(server);
        (await TextAsync(refused, HttpStatusCode.Forbidden)).ShouldContain("has named no groups in the claim 'groups'");
        _log.Lines.Last().ShouldEndWith("Groups: none. Claims: the ID token has aud, iss, exp, iat, sub, nonce.");
        _log.Lines.ShouldAllBe(line => !line.Contains("eyJ"));
    }

    [Fact]
    public async Task Secret_is_sent_in_the_way_that_the_provider_takes_and_a_wrong_one_is_named()
    {
        (_settings["MASTERPLAN_OIDC_CLIENT_SECRET"], _basicSecret) = (Secret, Secret);
        await using var server = await StartAsync();
        var client = server.Services.GetRequiredService<ProviderClient>();
        await ShouldSignInAsync(server);

        _basicSecret = "another";
        for (var attempt = 0; attempt < 2; attempt++)
        {
            using var answer = await SignInAsync(server);
            (await TextAsync(answer, HttpStatusCode.ServiceUnavailable))
                .ShouldContain("invalid_client: '***' is wrong. Check MASTERPLAN_OIDC_CLIENT_ID and MASTERPLAN_OIDC_CLIENT_SECRET");
        }

        var logins = _logins;
        await client.CheckAsync(triesSecret: false, Token);
        _logins.ShouldBe(logins);
        (await server.Client.GetStringAsync("/health/ready", Token)).ShouldMatch("degraded.*invalid_client");
        _log.Lines.ShouldHaveSingleItem().ShouldContain("invalid_client: '***' is wrong");

        _basicSecret = Secret;
        await ShouldSignInAsync(server);
        (await server.Client.GetStringAsync("/health/ready", Token)).ShouldContain("\"ready\"");
    }

    [Theory]
    [InlineData("3600", "degraded")]
    [InlineData("0", "\"ready\"")]
    public async Task No_check_follows_a_429_which_ends_with_its_time(string retryAfter, string health)
    {
        await using var server = await StartAsync();
        _retryAfter = retryAfter;
        using (var answer = await SignInAsync(server))
            (await TextAsync(answer, HttpStatusCode.ServiceUnavailable)).ShouldContain("429");
        var logins = _logins;

        await server.Services.GetRequiredService<ProviderClient>().CheckAsync(triesSecret: false, Token);

        _logins.ShouldBe(logins);
        (await server.Client.GetStringAsync("/health/ready", Token)).ShouldContain(health);
    }

    [Fact]
    public async Task The_subject_identifies_a_person_whose_address_changes_or_is_reused()
    {
        await using var server = await StartAsync();
        await ShouldSignInAsync(server);
        var first = email;

        (await server.Accounts.SignInAsync(first, "a stranger", role: null)).ShouldBeNull();
        server.Accounts.Find(first).ShouldNotBeNull();

        await server.Accounts.RemoveUserAsync(first);
        email = "lovelace@example.org";
        (await server.SendAsync(HttpMethod.Post, "/api/approvals/none/approve", "{}", IdToken())).Dispose();
        await server.Accounts.SignInAsync("bob@example.org", "bob", AccessRole.Operator);

        server.Accounts.List.AreOnePerson(first, email).ShouldBeTrue();
        server.Accounts.List.AreOnePerson(first, "bob@example.org").ShouldBeFalse();
    }

    [Fact]
    public async Task Key_that_is_replaced_during_a_sign_in_costs_none()
    {
        await using var server = await StartAsync();
        foreach (var next in new[] { "2", "2" })
        {
            _accessToken = () =>
            {
                key.Dispose();
                (key, keyId) = (RSA.Create(2048), next);
                return "none";
            };
            await ShouldSignInAsync(server);
        }
    }

    [Fact]
    public async Task Changed_settings_and_a_removal_reach_open_sessions()
    {
        groups = ["heads", "platform"];
        await using var server = await StartAsync();
        await ShouldSignInAsync(server);
        var session = Principals.Of(server.Accounts.Find(email)!, "test");
        var settings = server.Services.GetRequiredService<IdentityProvider>();

        await server.Accounts.ApplyRolesAsync(settings with { Groups = Enumerable.Repeat("platform", 1).ToLookup(_ => AccessRole.Viewer) });
        session.User(server.Accounts.List).ShouldNotBeNull().Role.ShouldBe(AccessRole.Viewer);

        await server.Services.GetServices<IHostedService>().OfType<ProviderRoles>().Single().StartAsync(Token);
        session.User(server.Accounts.List).ShouldNotBeNull().Role.ShouldBe(AccessRole.Admin);

        await server.Accounts.ApplyRolesAsync(settings with { Groups = Enumerable.Repeat("others", 1).ToLookup(_ => AccessRole.Admin) });
        (await StatusAsync(server)).ShouldBe(HttpStatusCode.Redirect);
        server.Accounts.Find("Admin").ShouldNotBeNull();

        await ShouldSignInAsync(server);
        session.User(server.Accounts.List).ShouldBeNull();
    }

    private static async Task<string> TextAsync(HttpResponseMessage answer, HttpStatusCode status)
    {
        var text = WebUtility.HtmlDecode(await answer.Content.ReadAsStringAsync(Token));
        answer.StatusCode.ShouldBe(status, text);
        return text;
    }

    private async Task ShouldSignInAsync(TestServer server)
    {
        using var answer = await SignInAsync(server);
        await TextAsync(answer, HttpStatusCode.OK);
        server.Accounts.Find(email).ShouldNotBeNull();
    }

    private IResult UserInfo() => _userInfo();

    private async Task<IResult> RedeemAsync(HttpRequest request)
    {
        Interlocked.Increment(ref _logins);
        request.HttpContext.Response.Headers.RetryAfter = _retryAfter;
        if (_retryAfter is not null)
            return Results.StatusCode(StatusCodes.Status429TooManyRequests);

        var form = await request.ReadFormAsync();
        var expected = "Basic " + Convert.ToBase64String(Encoding.ASCII.GetBytes($"masterplan:{Uri.EscapeDataString(_basicSecret ?? "")}"));
        if (_basicSecret is not null && (request.Headers.Authorization != expected || form.ContainsKey("client_secret")))
            return Results.Json(new { error = "invalid_client", error_description = $"'{Secret}' is wrong." }, statusCode: 401);

        return form["code"] == "1"
            ? Results.Json(new { token_type = "Bearer", access_token = _accessToken(), id_token = IdToken(_idToken) })
            : Results.BadRequest(new { error = "invalid_grant" });
    }
}
