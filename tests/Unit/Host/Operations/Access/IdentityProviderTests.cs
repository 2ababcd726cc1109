using System.Net;
using System.Security.Claims;
using System.Security.Cryptography;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Masterplan.Host.Tests.Operations.Access;

/// <summary>People sign in at an identity provider, which is played here by a server of its own.</summary>
public sealed partial class IdentityProviderTests : IAsyncDisposable
{
    private readonly WebApplication provider;
    private readonly HttpClient browser = new(new HttpClientHandler { AllowAutoRedirect = false });
    private RSA key = RSA.Create(2048);
    private string keyId = "1";
    private string email = "ada@example.org";
    private string[] groups = ["staff", "platform"];
    private bool isChecked = true;
    private bool isDown;
    private string? nonce;

    public IdentityProviderTests()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        provider = builder.Build();
        provider.MapGet("/userinfo", UserInfo);
        provider.MapGet("/.well-known/openid-configuration", () => isDown ? Results.StatusCode(502) : Results.Json(new { issuer = Address, authorization_endpoint = $"{Address}/authorize", token_endpoint = $"{Address}/token", jwks_uri = $"{Address}/keys", userinfo_endpoint = $"{Address}/userinfo", scopes_supported = _offered }));
        provider.MapGet("/keys", () => Results.Json(new { keys = new[] { new { kty = "RSA", kid = keyId, n = Base64UrlEncoder.Encode(key.ExportParameters(false).Modulus), e = Base64UrlEncoder.Encode(key.ExportParameters(false).Exponent) } } }));
        provider.MapGet("/authorize", (HttpRequest request) =>
        {
            nonce = request.Query["nonce"];
            _asked = request.Query["scope"].ToString().Split(' ');
            var outcome = _asked.Except(_allowed).Any() ? "error=invalid_scope&error_description=Not+for+this+client" : "code=1";
            return Results.Redirect($"{request.Query["redirect_uri"]}?{outcome}&state={Uri.EscapeDataString(request.Query["state"].ToString())}");
        });
        provider.MapPost("/token", RedeemAsync);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static DateTime Now => TimeProvider.System.GetUtcNow().UtcDateTime;

    private string Address => provider.Urls.First();

    [Fact]
    public async Task Groups_decide_the_role_and_who_has_lost_them_is_out_at_once()
    {
        await using var server = await StartAsync();
        (await browser.GetStringAsync(new Uri(server.Address, "/login"), Token)).ShouldContain("Sign in at 127.0.0.1");
        using (var answer = await SignInAsync(server))
            (answer.StatusCode, answer.Headers.GetValues("Refresh").Single()).ShouldBe((HttpStatusCode.OK, "0;url=/runs"));
        (await StatusAsync(server)).ShouldBe(HttpStatusCode.OK);
        server.Accounts.Find(email)!.Role.ShouldBe(AccessRole.Operator);
        server.Accounts.Verify(email, "").ShouldBeNull();

        groups = ["staff"];
        using (var answer = await SignInAsync(server))
            (await TextAsync(answer, HttpStatusCode.Forbidden)).ShouldContain($"You are '{email}'. None of your groups has a role");
        (await StatusAsync(server)).ShouldBe(HttpStatusCode.Redirect);
        server.Accounts.Find(email).ShouldBeNull();
    }

    [Fact]
    public async Task The_limit_of_a_group_holds_at_once_for_sessions_and_tokens()
    {
        await using var server = await StartAsync();
        (await SignInAsync(server)).Dispose();
        var group = server.Accounts.Find(email)!.Groups.ShouldHaveSingleItem();
        const string Losses = "/api/clusters/prod/upgrade-check";
        (await StatusAsync(server, IdToken(), Losses)).ShouldNotBe(HttpStatusCode.Forbidden);

        await server.Accounts.LimitGroupAsync(group, new(["staging"], known: ["staging"]));

        (await StatusAsync(server, IdToken(), Losses)).ShouldBe(HttpStatusCode.Forbidden);
        using var ofSession = await browser.GetAsync(new Uri(server.Address, Losses), Token);
        ofSession.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        (await StatusAsync(server)).ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task A_user_with_a_password_is_not_taken_over()
    {
        await using var server = await StartAsync();
        email = "Admin";
        using var answer = await SignInAsync(server);
        answer.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        server.Accounts.Verify("Admin", TestServer.Password).ShouldNotBeNull().Role.ShouldBe(AccessRole.Admin);
    }

    [Theory]
    [InlineData("ada@example.org", false)]
    [InlineData("key deploy", true)]
    public async Task An_unchecked_address_or_the_name_of_a_key_names_nobody(string address, bool isVerified)
    {
        await using var server = await StartAsync();
        (email, isChecked) = (address, isVerified);
        using var answer = await SignInAsync(server);
        answer.StatusCode.ShouldBe(HttpStatusCode.OK);
        server.Accounts.Find(email).ShouldBeNull();
        server.Accounts.Find("subject-1").ShouldNotBeNull();
    }

    [Fact]
    public async Task Each_token_has_the_role_of_its_groups_and_changes_no_user()
    {
        await using var server = await StartAsync();
        var old = IdToken(token => token.Claims["groups"] = "heads");
        (await StatusAsync(server, IdToken())).ShouldBe(HttpStatusCode.OK);
        server.Accounts.Find(email).ShouldBeNull();

        (await SignInAsync(server)).Dispose();
        (await StatusAsync(server, old, "/api/users")).ShouldBe(HttpStatusCode.OK);
        (await StatusAsync(server, IdToken(token => token.Claims[ClaimTypes.Role] = "Admin"), "/api/users")).ShouldBe(HttpStatusCode.Forbidden);
        server.Accounts.Find(email)!.Role.ShouldBe(AccessRole.Operator);
    }

    [Fact]
    public async Task Forged_foreign_and_expired_tokens_are_refused()
    {
        await using var server = await StartAsync();
        using var other = RSA.Create(2048);
        var attacks = new Dictionary<string, string>
        {
            ["other audience"] = IdToken(token => token.Audience = "kubectl"),
            ["no audience"] = IdToken(token => token.Audience = null),
            ["other issuer"] = IdToken(token => token.Issuer = "https://id.example.org"),
            ["other key"] = IdToken(token => token.SigningCredentials = new(new RsaSecurityKey(other) { KeyId = "1" }, "RS256")),
            ["public key as secret"] = IdToken(token => token.SigningCredentials = new(new SymmetricSecurityKey(key.ExportSubjectPublicKeyInfo()) { KeyId = "1" }, "HS256")),
            ["algorithm none"] = IdToken(token => token.SigningCredentials = null),
            ["expired"] = IdToken(token => token.Expires = Now.AddMinutes(-1)),
            ["no expiry"] = IdToken(token => token.Expires = null),
            ["not yet valid"] = IdToken(token => token.NotBefore = Now.AddMinutes(4)),
            ["no group"] = IdToken(token => token.Claims.Remove("groups")),
            ["other group"] = IdToken(token => token.Claims["groups"] = "Platform"),
            ["no name"] = IdToken(token => token.Claims = new Dictionary<string, object> { ["groups"] = groups }),
            ["user with a password"] = IdToken(token => token.Claims["email"] = "aDMIN"),
            ["no JWT"] = "a.b.c",
        };
        foreach (var (attack, token) in attacks)
            (await StatusAsync(server, token)).ShouldBe(HttpStatusCode.Unauthorized, attack);
        (await StatusAsync(server, IdToken())).ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task Audit_log_names_the_holder_of_a_token()
    {
        await using var server = await StartAsync();
        groups = ["heads"];
        (await server.SendAsync(HttpMethod.Delete, "/api/users/Viewer", token: IdToken())).Dispose();
        using var audit = await server.SendAsync(HttpMethod.Get, "/api/audit", token: IdToken());
        (await audit.Content.ReadAsStringAsync(Token)).ShouldContain($"\"who\":\"{email} (token)\"");
    }

    [Fact]
    public async Task Token_cannot_be_exchanged_for_a_session()
    {
        await using var server = await StartAsync();
        (await SignInAsync(server)).Dispose();
        var stamped = IdToken(token => token.Claims["stamp"] = server.Accounts.Find(email)!.Stamp);
        using var refreshed = await server.SendAsync(HttpMethod.Post, "/elsa/api/identity/refresh-token", "{}", stamped);
        refreshed.StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
        using var page = await server.SendAsync(HttpMethod.Get, "/runs", token: stamped);
        (page.StatusCode, page.Headers.Contains("Set-Cookie")).ShouldBe((HttpStatusCode.OK, false));
    }

    [Fact]
    public async Task Access_of_open_streams_ends_with_the_token()
    {
        await using var server = await StartAsync();
        var reader = Principals.OfToken(email, new(AccessRole.Viewer), IdentityProvider.TokenScheme, Now.AddMinutes(5));
        (reader.IsCurrent(server.Accounts, Now), reader.IsCurrent(server.Accounts, Now.AddMinutes(6))).ShouldBe((true, false));
    }

    [Fact]
    public async Task Outage_of_the_provider_is_reported_until_its_keys_are_known()
    {
        isDown = true;
        await using var server = await StartAsync(hasCloud: true);
        using (var page = await browser.GetAsync(new Uri(server.Address, "/login/sign-in"), Token))
            (await page.Content.ReadAsStringAsync(Token)).ShouldContain("answers 502 Bad Gateway. Try again later");
        (await StatusAsync(server, IdToken())).ShouldBe(HttpStatusCode.ServiceUnavailable);
        using (var start = await server.SendAsync(HttpMethod.Post, "/workflows/cluster-bootstrap", "{}", IdToken()))
            (await start.Content.ReadAsStringAsync(Token)).ShouldContain("could not be read");
        (await StatusAsync(server, await server.TokenAsync(AccessRole.Viewer))).ShouldBe(HttpStatusCode.OK);

        isDown = false;
        (await StatusAsync(server, IdToken())).ShouldBe(HttpStatusCode.OK);
        isDown = true;
        (await StatusAsync(server, IdToken())).ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task Withdrawn_key_is_refused_once_its_successor_is_known()
    {
        await using var server = await StartAsync();
        using var withdrawn = key;
        var old = IdToken();
        (await StatusAsync(server, old)).ShouldBe(HttpStatusCode.OK);

        (key, keyId) = (RSA.Create(2048), "2");
        (await StatusAsync(server, IdToken())).ShouldBe(HttpStatusCode.OK);
        (await StatusAsync(server, old)).ShouldBe(HttpStatusCode.Unauthorized);
    }

    public async ValueTask DisposeAsync()
    {
        browser.Dispose();
        await provider.DisposeAsync();
        key.Dispose();
    }

    private async Task<TestServer> StartAsync(bool hasCloud = false)
    {
        await provider.StartAsync(Token);
        Settings.Use(new Dictionary<string, string?>(_settings)
        {
            ["MASTERPLAN_OIDC_ISSUER"] = Address,
            ["MASTERPLAN_OIDC_CLIENT_ID"] = "masterplan",
            ["MASTERPLAN_OIDC_OPERATORS"] = "platform, oncall",
            ["MASTERPLAN_OIDC_ADMINS"] = "heads",
        });
        return await (hasCloud ? TestServer.StartWithCloudAsync() : TestServer.StartAsync(_log.AddTo));
    }

    private async Task<HttpResponseMessage> SignInAsync(TestServer server)
    {
        var answer = await browser.GetAsync(new Uri(server.Address, "/login/sign-in?ReturnUrl=/runs"), Token);
        while (answer.Headers.Location is { } next)
        {
            answer.Dispose();
            answer = await browser.GetAsync(next, Token);
        }

        return answer;
    }

    private async Task<HttpStatusCode> StatusAsync(TestServer server)
    {
        using var answer = await browser.GetAsync(new Uri(server.Address, "/runs"), Token);
        return answer.StatusCode;
    }

    private static async Task<HttpStatusCode> StatusAsync(TestServer server, string token, string path = "/api/clusters")
    {
        using var answer = await server.SendAsync(HttpMethod.Get, path, token: token);
        return answer.StatusCode;
    }

    private string IdToken(Action<SecurityTokenDescriptor>? change = null)
    {
        var token = Descriptor();
        change?.Invoke(token);
        return new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(token);
    }

    private SecurityTokenDescriptor Descriptor() => new()
    {
        Issuer = Address,
        Audience = "masterplan",
        IssuedAt = Now,
        Expires = Now.AddMinutes(5),
        Claims = new Dictionary<string, object> { ["sub"] = "subject-1", ["email"] = email, ["email_verified"] = isChecked, ["groups"] = groups, ["nonce"] = nonce! },
        SigningCredentials = new(new RsaSecurityKey(key) { KeyId = keyId }, SecurityAlgorithms.RsaSha256),
    };
}
