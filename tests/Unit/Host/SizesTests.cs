using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Tests.Server.Api;
using Masterplan.Host.Tests.Server.Exports;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Webhooks;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Exports;
using Masterplan.Server.SignIn;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests;

/// <summary>The limits of requests, accounts and exports in docs/reference/sizes.md, at each limit and just past it.</summary>
public sealed class SizesTests(KnownCluster fixture) : IClassFixture<KnownCluster>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IServiceProvider Services => fixture.Server.Services;

    [Theory]
    [InlineData("login", 8 * 1024, 413)]
    [InlineData("request line", 8 * 1024, 414)]
    [InlineData("header bytes", 32 * 1024, 431)]
    [InlineData("headers", 100, 431)]
    public async Task Size_of_a_request(string what, int limit, int status)
    {
        (await StatusAsync(RequestWith(what, limit))).ShouldBe(200);
        (await StatusAsync(RequestWith(what, limit + 1))).ShouldBe(status);
    }

    [Fact]
    public async Task Levels_of_a_body()
    {
        static string Nested(int levels) => $"{{\"input\": {{}}, \"deep\": {new string('[', levels - 1)}{new string(']', levels - 1)}}}";
        const string Route = "/elsa/api/events/nobody/trigger";

        (await SendAsync(HttpMethod.Post, Route, Nested(64))).Status.ShouldBe(HttpStatusCode.OK);
        (await SendAsync(HttpMethod.Post, Route, Nested(65))).Status.ShouldBe(HttpStatusCode.BadRequest);
    }

    [Fact]
    public async Task Validity_of_a_kubeconfig()
    {
        const string Refusal = "valid for 1 to 365 days";

        (await SendAsync(HttpMethod.Get, "/api/clusters/demo/kubeconfig?days=365")).Body.ShouldNotContain(Refusal);
        (await SendAsync(HttpMethod.Get, "/api/clusters/demo/kubeconfig?days=366")).Body.ShouldContain(Refusal);
    }

    [Fact]
    public async Task Runs_of_a_bulk_dispatch()
    {
        const string Route = "/elsa/api/workflow-definitions/unknown/bulk-dispatch";

        (await SendAsync(HttpMethod.Post, Route, """{"count": 1000}""")).Status.ShouldBe(HttpStatusCode.NotFound);
        (await SendAsync(HttpMethod.Post, Route, """{"count": 1001}""")).Body.ShouldContain("from 1 to 1000");
    }

    [Theory]
    [InlineData(500, false)]
    [InlineData(501, true)]
    public async Task Output_of_a_step(int length, bool isCut)
    {
        await PublishAsync("says", new string('x', length));
        var runtime = Services.GetRequiredService<IWorkflowRuntime>();
        var run = await runtime.StartAsync(new StartRequest("says"), Token);
        await runtime.WaitAsync(run, Token);

        var shown = (await SendAsync(HttpMethod.Get, $"/api/runs/{run}")).Body;

        shown.ShouldContain($"\"{new string('x', 500)}{(isCut ? "…" : "")}\"");
    }

    [Fact]
    public async Task Names_and_passwords()
    {
        var accounts = fixture.Server.Accounts;

        await accounts.AddUserAsync(new('u', 200), AccessRole.Viewer, new('p', 8));
        await accounts.AddKeyAsync(new('k', 200), AccessRole.Viewer);

        await Should.ThrowAsync<ConfigurationException>(() => accounts.AddUserAsync(new('u', 201), AccessRole.Viewer, new('p', 8)));
        await Should.ThrowAsync<ConfigurationException>(() => accounts.AddKeyAsync(new('k', 201), AccessRole.Viewer));
        await Should.ThrowAsync<ConfigurationException>(() => accounts.AddUserAsync("short", AccessRole.Viewer, new('p', 7)));
    }

    [Fact]
    public void Failed_logins_count_for_five_minutes()
    {
        var clock = new FakeTimeProvider();
        var failures = new FailedLogins(clock);
        for (var attempt = 0; attempt < 10; attempt++)
            failures.Begin("admin", "192.0.2.1").ShouldBeNull();

        clock.Advance(TimeSpan.FromSeconds(299));
        failures.Begin("admin", "192.0.2.1").ShouldBe(TimeSpan.FromSeconds(1));
        clock.Advance(TimeSpan.FromSeconds(1));
        failures.Begin("admin", "192.0.2.1").ShouldBeNull();
    }

    [Theory]
    [InlineData("session", 12)]
    [InlineData("accessToken", 1)]
    [InlineData("refreshToken", 7 * 24)]
    public async Task Life_of_a_login(string what, int hours)
    {
        var clock = new AdjustableClock();
        await using var server = await TestServer.StartAsync(services => services.AddSingleton<TimeProvider>(clock));
        var login = what == "session" ? await CookieAsync(server) : await TokenAsync(server, what);

        clock.Ahead = TimeSpan.FromHours(hours) - TimeSpan.FromMinutes(5);
        (await IsAcceptedAsync(server, what, login)).ShouldBeTrue();
        clock.Ahead = TimeSpan.FromHours(hours) + TimeSpan.FromSeconds(1);
        (await IsAcceptedAsync(server, what, login)).ShouldBeFalse();
    }

    [Fact]
    public async Task Entries_on_a_page()
    {
        var log = Services.GetRequiredService<AuditLog>();
        var entry = new AuditEntry { At = DateTimeOffset.UnixEpoch, Who = "somebody", What = "Something", Outcome = "done" };
        await Task.WhenAll(Enumerable.Range(0, 1001).Select(_ => log.AddAsync(entry)));

        JsonNode.Parse((await SendAsync(HttpMethod.Get, "/api/audit?take=1001")).Body)!.AsArray().Count.ShouldBe(1000);
        ((int?)JsonNode.Parse((await SendAsync(HttpMethod.Get, "/api/runs?pageSize=201")).Body)!["pageSize"]).ShouldBe(200);
        Query.Page(page: 1, pageSize: 10_001).ShouldBe((10_000, 10_000));
    }

    [Fact]
    public void Address_of_a_webhook()
    {
        var address = new WebhookAddress(new());

        address.Faults("https://example.org/".PadRight(2000, 'x')).ShouldBeEmpty();
        address.Faults("https://example.org/".PadRight(2001, 'x')).ShouldHaveSingleItem();
    }

    /// <summary>Other tests reach these limits with smaller values.</summary>
    [Fact]
    public void Defaults_of_retention() => (new RetentionSettings().Most, new RetentionSettings().Days).ShouldBe((10_000, 90));

    [Fact]
    public void File_of_a_spec()
    {
        UserInput.Document(new MemoryStream(Encoding.ASCII.GetBytes(new string('#', 8 << 20)))).Length.ShouldBe(8 << 20);
        Should.Throw<IOException>(() => UserInput.Document(new MemoryStream(new byte[(8 << 20) + 1])));
    }

    [Fact]
    public void Passphrase_of_an_export()
    {
        using var folder = new TemporaryFolder();
        string Ask(int length)
        {
            var file = new FileInfo(Path.Combine(folder.Path, "passphrase"));
            File.WriteAllText(file.FullName, new string('p', length));
            return Passphrase.Ask(file, isNew: true);
        }

        Ask(12).Length.ShouldBe(12);
        Should.Throw<ConfigurationException>(() => Ask(11));
    }

    [Fact]
    public void Header_of_an_export()
    {
        static ExportHeader Read(ExportHeader header) => ExportHeader.Read(new MemoryStream(header.ToBytes()), "file").Header;
        var usual = ExportFile.Header() with { Program = "" };
        var room = (64 * 1024) - (usual.ToBytes().Length - "masterplan export\n".Length - sizeof(int));

        Read(usual with { Rounds = 60_000_000 }).Rounds.ShouldBe(60_000_000);
        Should.Throw<ExportException>(() => Read(usual with { Rounds = 60_000_001 }));
        Read(usual with { Program = new('1', room) }).Program.Length.ShouldBe(room);
        Should.Throw<ExportException>(() => Read(usual with { Program = new('1', room + 1) }));
    }

    [Theory]
    [InlineData("list", 1000)]
    [InlineData("name", 63)]
    [InlineData("value", 1_000_000_000)]
    public void Content_of_an_export(string what, int limit)
    {
        string? FaultAt(int length)
        {
            using var writer = new BinaryWriter(new MemoryStream());
            if (what == "value")
                writer.Write((byte)ValueKind.Bytes);
            writer.Write7BitEncodedInt(length);
            writer.Write(Encoding.ASCII.GetBytes(new string('a', 64)));
            writer.BaseStream.Position = 0;
            using var content = new ExportContent(writer.BaseStream, "file");
            return Record.Exception(() => what switch
            {
                "list" => content.List(() => 0),
                "name" => content.Name(),
                _ => content.Value(),
            })?.Message;
        }

        (FaultAt(limit) ?? "").ShouldNotContain("is not between");
        FaultAt(limit + 1).ShouldNotBeNull().ShouldContain($"is not between 0 and {limit}");
    }

    private static async Task<string> CookieAsync(TestServer server)
    {
        using var form = new FormUrlEncodedContent([new("name", "Viewer"), new("password", TestServer.Password)]);
        using var login = await server.Client.PostAsync("/login", form, Token);
        return login.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }

    private static async Task<string> TokenAsync(TestServer server, string kind)
    {
        var login = $$"""{"username": "Viewer", "password": "{{TestServer.Password}}"}""";
        using var answer = await server.SendAsync(HttpMethod.Post, "/elsa/api/identity/login", login);
        return (string)JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))![kind]!;
    }

    private static async Task<bool> IsAcceptedAsync(TestServer server, string kind, string login)
    {
        using var request = kind == "refreshToken"
            ? new HttpRequestMessage(HttpMethod.Post, "/elsa/api/identity/refresh-token")
            : new HttpRequestMessage(HttpMethod.Get, "/api/runs");
        request.Headers.Add(kind == "session" ? "Cookie" : "Authorization", kind == "session" ? login : $"Bearer {login}");
        using var answer = await server.Client.SendAsync(request, Token);
        var body = await answer.Content.ReadAsStringAsync(Token);
        return answer.IsSuccessStatusCode && !body.Contains("\"isAuthenticated\":false", StringComparison.Ordinal);
    }

    private static string RequestWith(string what, int size)
    {
        const string Host = "Host: localhost\r\n";
        const string Get = "GET /health/live HTTP/1.1\r\n";
        const string Login = """{"username": "nobody", "password": "wrong"}""";
        return what switch
        {
            "login" => $"POST /elsa/api/identity/login HTTP/1.1\r\n{Host}Content-Type: application/json\r\n"
                + $"Content-Length: {size}\r\n\r\n{Login.PadRight(size)}",
            "request line" => $"{"GET /health/live?x=".PadRight(size - " HTTP/1.1\r\n".Length, 'x')} HTTP/1.1\r\n{Host}\r\n",
            "header bytes" => $"{Get}{$"{Host}X: ".PadRight(size - 2, 'x')}\r\n\r\n",
            _ => $"{Get}{Host}{string.Concat(Enumerable.Range(1, size - 1).Select(number => $"X-{number}: x\r\n"))}\r\n",
        };
    }

    private async Task<int> StatusAsync(string request)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(fixture.Server.Address.Host, fixture.Server.Address.Port, Token);
        using var reader = new StreamReader(client.GetStream());
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request), Token);
        return int.Parse((await reader.ReadLineAsync(Token))!.Split(' ')[1]);
    }

    private async Task<(HttpStatusCode Status, string Body)> SendAsync(HttpMethod method, string path, string? body = null)
    {
        using var answer = await fixture.Server.SendAsync(method, path, body, await fixture.Server.TokenAsync(AccessRole.Admin));
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync(Token));
    }

    private Task<WorkflowDefinition> PublishAsync(string id, string text)
    {
        var model = JsonNode.Parse(Save(id, null, Activity("Elsa.WriteLine", "say", ("text", Literal(text)))))!["model"]!;
        return Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(model.ToJsonString(), Token);
    }
}
