using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Masterplan.Services;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Browser;

public sealed class ProxyTests(Chromium chromium)
{
    private const string Start = "/workflows/slow";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Text_of_the_manual_passes_large_bodies_and_logins()
    {
        await using var server = await TestServer.StartAsync();
        await using var nginx = await Nginx.OfManualAsync(server.Address);
        using var http = nginx.Client(await server.TokenAsync(AccessRole.Admin));
        var content = string.Concat(Enumerable.Range(0, 300_000).Select(number => $"{number:0000000} "));

        await PostAsync(http, "/elsa/api/workflow-definitions", Save("large", null, Activity("Elsa.WriteLine", "write", ("text", Literal(content)))));

        (await http.GetStringAsync("/elsa/api/workflow-definitions/large/export", Token)).Contains(content, StringComparison.Ordinal).ShouldBeTrue();
        await using var window = await Window.OpenAsync(chromium, nginx.Address, "Viewer", TestServer.Password);
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Slow_answer_outlasts_all_redirects_of_nginx_and_a_command_asks_again()
    {
        await using var server = await TestServer.StartAsync(services => services.AddSingleton(new ProxyPatience(TimeSpan.FromMilliseconds(1))));
        await using var nginx = await Nginx.PlainAsync(server.Address);
        using var http = nginx.Client(await server.TokenAsync(AccessRole.Admin));
        await PublishAsync(http, Activity("Elsa.Delay", "pause", ("timeSpan", Literal("00:00:01"))));

        await ShouldBeAnsweredAsync(http.PostAsync(Start, Json($"\"{new string('x', 500_000)}\""), Token));

        (await CommandAsync(server, nginx, "runs")).ShouldContain("slow");
        using var lost = await http.GetAsync($"{Start}?{SlowAnswers.Ticket}=unknown", Token);
        lost.StatusCode.ShouldBe(HttpStatusCode.BadGateway);
        nginx.Errors.ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Caller_who_leaves_after_a_redirect_frees_its_place()
    {
        await using var server = await TestServer.StartAsync(services => services.AddSingleton(new ProxyPatience(TimeSpan.FromMilliseconds(1))));
        await using var nginx = await Nginx.PlainAsync(server.Address);
        using var http = nginx.Client(await server.TokenAsync(AccessRole.Admin));
        await PublishAsync(http, Pause());
        var callers = server.Services.GetRequiredService<WaitingCallers>();

        var call = http.PostAsync(Start, Json("{}"), Token);
        await UntilAsync(() => Task.FromResult(callers.Count == 1));
        http.CancelPendingRequests();

        await Should.ThrowAsync<OperationCanceledException>(call);
        await UntilAsync(() => Task.FromResult(callers.Count == 0));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Length", "long")]
    public async Task Everybody_who_waits_sees_the_end_of_a_run_that_is_quiet_for_longer_than_nginx_waits(bool isOfManual)
    {
        await using var server = await TestServer.StartAsync();
        await using var nginx = await (isOfManual ? Nginx.OfManualAsync(server.Address) : Nginx.PlainAsync(server.Address));
        var token = await server.TokenAsync(AccessRole.Admin);
        using var http = nginx.Client(token);
        using var patient = nginx.Client(token);
        patient.DefaultRequestHeaders.Add("Prefer", "wait=600");
        await PublishAsync(http, Pause());

        var caller = http.PostAsync(Start, Json("{}"), Token);
        var run = await PausedRunAsync(http);
        var (result, events) = (patient.GetAsync($"/api/runs/{run}/result", Token), http.GetStringAsync($"/api/runs/{run}/events", Token));
        await using var studio = await Window.OpenAsync(chromium, nginx.Address, "Viewer", TestServer.Password);
        await using var console = await Window.OpenAsync(chromium, nginx.Address, "Viewer", TestServer.Password);
        await console.Page.GotoAsync($"/runs/{run}");
        await studio.Page.GotoAsync($"/studio/workflows/instances/{run}/view");
        await studio.Page.WaitForSelectorAsync(".x6-node .activity-label");

        // The silence is what is tested.
        await Task.Delay(TimeSpan.FromSeconds(75), TimeProvider.System, Token);
        await server.Services.GetRequiredService<IWorkflowRuntime>().PublishEventAsync("go", cancellationToken: Token);

        await ShouldBeAnsweredAsync(caller);
        using var late = await result;
        (await late.Content.ReadAsStringAsync(Token)).ShouldMatch("succeeded.*rolled back");
        (await events).ShouldContain("event: end");
        await console.Page.WaitForSelectorAsync("#head .state:has-text('succeeded')");
        await studio.Page.WaitForSelectorAsync(".x6-node[data-cell-id='out'] .mud-badge", new() { State = WaitForSelectorState.Attached });
        console.Errors.ShouldBeEmpty();
        studio.Errors.Where(error => isOfManual || !error.Contains("WebSocket", StringComparison.Ordinal)).ShouldBeEmpty();
        nginx.Errors.ShouldNotContain("timed out");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Length", "long")]
    public async Task On_PostgreSQL_only_a_host_that_is_alone_lets_the_proxy_ask_again(bool hasSecondHost)
    {
        await using var postgres = await PostgresServer.StartAsync(Token);
        await using var server = await TestServer.StartSharedAsync(postgres.ConnectionString);
        await using var second = hasSecondHost ? await TestServer.StartSharedAsync(postgres.ConnectionString) : null;
        var http = server.Client;
        http.DefaultRequestHeaders.Authorization = new("Bearer", await server.TokenAsync(AccessRole.Admin));
        http.DefaultRequestHeaders.ConnectionClose = true;
        http.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.1");
        await PublishAsync(http, Activity("Elsa.Delay", "pause", ("timeSpan", Literal("00:01:00"))));

        using var answer = await http.PostAsync(Start, Json("{}"), Token);

        (answer.StatusCode, answer.Headers.Contains("X-Accel-Redirect"))
            .ShouldBe(hasSecondHost ? (HttpStatusCode.Conflict, false) : (HttpStatusCode.ServiceUnavailable, true));
    }

    private static JsonObject Pause() => Activity("Elsa.Event", "pause", ("eventName", Literal("go")));

    private static StringContent Json(string text) => new(text, Encoding.UTF8, "application/json");

    private static async Task PostAsync(HttpClient http, string path, string body)
    {
        using var answer = await http.PostAsync(path, Json(body), Token);
        answer.IsSuccessStatusCode.ShouldBeTrue(await answer.Content.ReadAsStringAsync(Token));
    }

    private static Task PublishAsync(HttpClient http, JsonObject pause) => PostAsync(http, "/elsa/api/workflow-definitions", Save("slow", null,
        Endpoint("in", "slow", starts: true, ("authorize", Literal(true)), ("requestTimeout", Literal("10m"))),
        pause,
        Activity("Elsa.WriteHttpResponse", "out", ("statusCode", Literal("Conflict")), ("content", Literal("rolled back")))));

    private static async Task ShouldBeAnsweredAsync(Task<HttpResponseMessage> call)
    {
        using var answer = await call;
        (answer.StatusCode, await answer.Content.ReadAsStringAsync(Token)).ShouldBe((HttpStatusCode.Conflict, "rolled back"));
        answer.Headers.Contains("X-Workflow-Instance-ID").ShouldBeTrue();
    }

    private static async Task<string> PausedRunAsync(HttpClient http)
    {
        JsonArray runs = [];
        await UntilAsync(async () =>
        {
            runs = JsonNode.Parse(await http.GetStringAsync("/elsa/api/workflow-instances?subStatus=Suspended", Token))!["items"]!.AsArray();
            return runs.Count > 0;
        });
        return (string)runs[0]!["id"]!;
    }

    private static async Task UntilAsync(Func<Task<bool>> holds)
    {
        using var limit = new CancellationTokenSource(TestServer.Guard, TimeProvider.System);
        while (!await holds())
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, limit.Token);
    }

    private static async Task<string> CommandAsync(TestServer server, Nginx nginx, string command)
    {
        using var made = await server.SendAsync(HttpMethod.Post, "/api/keys/cli", """{"role": "Viewer"}""", await server.TokenAsync(AccessRole.Admin));
        var key = (string)JsonNode.Parse(await made.Content.ReadAsStringAsync(Token))!["key"]!;
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "masterplan"), [command, "--server", $"{nginx.Address}"])
        {
            RedirectStandardOutput = true,
            Environment = { ["MASTERPLAN_API_KEY"] = key },
        };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync(Token);
        await process.WaitForExitAsync(Token);
        process.ExitCode.ShouldBe(0);
        return output;
    }
}
