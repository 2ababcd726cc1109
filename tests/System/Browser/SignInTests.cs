using System.Net;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Services;

namespace Masterplan.Browser;

/// <summary>Chromium signs in at npm's oidc-provider, through the nginx of the manual.</summary>
public sealed class SignInTests(Chromium chromium) : IAsyncDisposable
{
    private const string Secret = "a secret+with:signs";

    private readonly int _port = ServerProcess.FreePort();
    private readonly ServerLog _log = new();
    private TestServer _server = null!;
    private Nginx _nginx = null!;
    private ServerProcess? _provider;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private OidcOptions Working => new(_port, Secret, $"{_nginx.Address}login/callback");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Length", "long")]
    public async Task Member_gets_in_also_after_a_new_key_and_each_refusal_names_its_cause(bool pushes)
    {
        await StartAsync();
        await UseAsync(Working with { Pushes = pushes });
        (await SignInAsync("ada")).ShouldBeNull();
        _server.Accounts.Find("ada@example.org").ShouldNotBeNull().Role.ShouldBe(AccessRole.Admin);

        (await SignInAsync("eve", "sign-in-refused")).ShouldStartWith("You are 'eve@example.org'. None of your groups has a role");
        _log.Lines.Last().ShouldMatch("Groups: staff. Claims: the ID token has .*; userinfo has .*groups");

        await UseAsync(Working with { Pushes = pushes });
        (await SignInAsync("ada")).ShouldBeNull();

        await UseAsync(Working with { Pushes = pushes, Secret = "another" });
        (await SignInAsync("ada", "sign-in-wrong-secret")).ShouldNotBeNull().ShouldMatch("invalid_client.*MASTERPLAN_OIDC_CLIENT_SECRET");
        _log.Lines.ShouldAllBe(line => !line.Contains("eyJ") && !line.Contains(Secret));
    }

    [Fact]
    public async Task Wrong_redirect_address_is_named_and_the_right_one_lets_a_member_in()
    {
        await StartAsync();
        await UseAsync(Working with { Redirect = "https://masterplan.example.org/login/callback" });
        (await SignInAsync("ada")).ShouldNotBeNull().ShouldMatch($"redirect_uri.*{Working.Redirect}");

        await UseAsync(Working);
        (await SignInAsync("ada")).ShouldBeNull();
    }

    [Theory]
    [InlineData("/realms/none", false, "has no usable OpenID configuration.*answers 404. Check MASTERPLAN_OIDC_ISSUER")]
    [InlineData("", true, "has no trusted certificate.*SSL_CERT_FILE")]
    [Trait("Length", "long")]
    public async Task Wrong_issuer_and_untrusted_certificate_are_named(string path, bool hasTls, string cause)
    {
        await using var front = await Nginx.OfManualAsync(new($"http://127.0.0.1:{_port}"));
        await StartAsync(hasTls ? $"{front.Address}" : $"http://localhost:{_port}{path}");
        await UseAsync(Working);
        (await SignInAsync("ada")).ShouldNotBeNull().ShouldMatch(cause);
    }

    [Theory]
    [InlineData("away", "cannot be reached")]
    [InlineData("refuses", "invalid_client")]
    [InlineData("busy", "answers 503")]
    [InlineData("silent", "was silent for 10 s")]
    [Trait("Length", "long")]
    public async Task Fault_at_the_start_and_in_the_middle_is_named_stops_nothing_else_and_ends_by_itself(string fault, string cause)
    {
        OidcOptions? Broken(OidcOptions working) => fault switch
        {
            "away" => null,
            "refuses" => working with { Secret = "another" },
            _ => working with { Fault = fault },
        };

        await UseAsync(Broken(new(_port, Secret, "https://masterplan.example.org/login/callback")));
        await StartAsync();
        await UntilProbeSaysAsync(cause);
        await ShouldOutliveAsync(cause);
        (await SignInAsync("ada")).ShouldBeNull();

        await UseAsync(Broken(Working));
        if (fault != "refuses")
            await UntilProbeSaysAsync(cause);
        await ShouldOutliveAsync(cause);
    }

    public async ValueTask DisposeAsync()
    {
        await UseAsync(null);
        await _nginx.DisposeAsync();
        await _server.DisposeAsync();
    }

    private async Task ShouldOutliveAsync(string cause)
    {
        (await SignInAsync("ada")).ShouldNotBeNull().ShouldContain(cause);
        await UntilProbeSaysAsync(cause);
        _log.Lines.ShouldContain(line => line.Contains(cause));
        using var runs = await _server.SendAsync(HttpMethod.Get, "/api/runs", token: await _server.TokenAsync(AccessRole.Viewer));
        runs.StatusCode.ShouldBe(HttpStatusCode.OK);

        await UseAsync(Working);
        // Only a sign-in tries a refused secret again, because providers limit failed logins.
        if (cause == "invalid_client")
            (await SignInAsync("ada")).ShouldBeNull();
        await UntilProbeSaysAsync("\"ready\"");
    }

    /// <summary>Any other status than 200 throws.</summary>
    private async Task UntilProbeSaysAsync(string text)
    {
        using var limit = new CancellationTokenSource(TestServer.Guard, TimeProvider.System);
        while (!(await _server.Client.GetStringAsync("/health/ready", Token)).Contains(text, StringComparison.Ordinal))
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, limit.Token);
    }

    private async Task StartAsync(string? issuer = null)
    {
        Settings.Use(new Dictionary<string, string?>
        {
            ["MASTERPLAN_OIDC_ISSUER"] = issuer ?? $"http://localhost:{_port}",
            ["MASTERPLAN_OIDC_CLIENT_ID"] = "masterplan",
            ["MASTERPLAN_OIDC_CLIENT_SECRET"] = Secret,
            ["MASTERPLAN_OIDC_ADMINS"] = "platform",
        });
        _server = await TestServer.StartAsync(_log.AddTo);
        _nginx = await Nginx.OfManualAsync(_server.Address);
    }

    private async Task UseAsync(OidcOptions? options)
    {
        if (_provider is not null)
            await _provider.DisposeAsync();
        _provider = options is null ? null : await OidcServer.StartAsync(options, Token);
    }

    /// <summary>Returns the refusal that the page shows, or null for the console.</summary>
    private async Task<string?> SignInAsync(string person, string? picture = null)
    {
        await using var window = await Window.OpenAsync(chromium, _nginx.Address, 1000, 700);
        var page = window.Page;
        await page.GotoAsync("/");
        await page.ClickAsync("text=Sign in at");
        await page.WaitForSelectorAsync("[name=person], main .error");
        if (await page.IsVisibleAsync("[name=person]"))
        {
            await page.FillAsync("[name=person]", person);
            await page.ClickAsync("button");
        }

        await page.WaitForSelectorAsync("h1:has-text('Clusters'), main .error");
        if (picture is not null)
            await window.ShootAsync(picture);
        return await page.IsVisibleAsync("main .error") ? await page.InnerTextAsync("main .error") : null;
    }
}
