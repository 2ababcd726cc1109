using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text.Json;
using Masterplan.Rehearsals.Harness;
using Masterplan.Services;
using Masterplan.Tests.Support;

namespace Masterplan.Rehearsals.Compose;

/// <summary>docker-compose.yml, proved by use: Debian's servers, two hosts and the proxy run with the commands, the environment and the secrets that it names. Only addresses and paths are put in the places of containers' names.</summary>
public sealed class ComposeTests : IAsyncDisposable
{
    private readonly ComposeFile compose = new();
    private readonly Stage stage = new();
    private readonly string folder = Directory.CreateTempSubdirectory("masterplan-compose-").FullName;
    private readonly List<Process> processes = [];
    private readonly ConcurrentQueue<string?> errors = new();
    private readonly Dictionary<string, int> autoscalers = new[] { "host-1", "host-2", "proxy" }.ToDictionary(name => name, _ => ServerProcess.FreePort());

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private string Secrets => Path.Combine(folder, "secrets");

    [Fact]
    public async Task Docker_Compose_takes_the_file_and_starts_one_profile()
    {
        (await ComposeFile.CheckAsync(Cancelled)).ShouldBe("0 ");
        (await File.ReadAllTextAsync(Repository.PathOf(".env"), Cancelled)).ShouldContain("COMPOSE_PROFILES=exoscale\n");
        compose.OfProfile("exoscale").ShouldBe(["postgres", "rabbitmq", "host-1", "host-2", "proxy"]);
        compose.OfProfile("rehearsal").ShouldBe(["rehearsal"]);
    }

    [Fact]
    public async Task The_profile_rehearsal_needs_no_account()
    {
        var port = ServerProcess.FreePort();
        StartHost("rehearsal", port, 0, 0);
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        await UntilReadyAsync(http, "ready");
        // The simulated cloud is a process of its own.
        await Begin(new ProcessStartInfo(ProgramUnderTest.Path, ["rehearsal", "stop", "--data", Path.Combine(folder, "data")]) { RedirectStandardOutput = true, RedirectStandardError = true }).WaitForExitAsync(Cancelled);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Hosts_behind_one_address_serve_on_while_either_is_lost()
    {
        await MakeSecretsAsync();
        await using var postgres = await PostgresServer.StartAsync(compose.Command("postgres").Skip(1), cancellationToken: Cancelled);
        var settings = compose.Environment("postgres");
        await SharedServices.ExecuteAsync(postgres.ConnectionString, $"CREATE ROLE {settings["POSTGRES_USER"]} LOGIN PASSWORD '{Secret("postgres_password")}'");
        await SharedServices.ExecuteAsync(postgres.ConnectionString, $"CREATE DATABASE {settings["POSTGRES_DB"]} OWNER {settings["POSTGRES_USER"]}");
        await using var rabbit = await RabbitMqServer.StartAsync(Secret("rabbitmq_user"), Cancelled);
        var ports = new Dictionary<string, int> { ["host-1"] = ServerProcess.FreePort(), ["host-2"] = ServerProcess.FreePort(), ["proxy"] = ServerProcess.FreePort() };
        var hosts = new[] { "host-1", "host-2" }.Select(name => StartHost(name, ports[name], postgres.Port, rabbit.Port)).ToList();
        StartProxy(ports);

        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports["proxy"]}") };
        await UntilReadyAsync(http, "ready");
        await UntilAutoscalersAreServedAsync();
        await UntilReadyAsync(new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports["host-2"]}") }, "ready");
        var login = await http.PostAsJsonAsync("elsa/api/identity/login", new { username = "admin", password = Secret("admin_password") }, Cancelled);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", JsonElement.Parse(await login.Content.ReadAsStringAsync(Cancelled)).GetProperty("accessToken").GetString());
        (await http.PostAsJsonAsync("elsa/api/workflow-definitions", new { publish = true, model = Greeting() }, Cancelled)).EnsureSuccessStatusCode();
        (await GreetAsync(http)).ShouldBe("hello");

        hosts[0].Kill();
        await UntilReadyAsync(http, "ready");
        (await GreetAsync(http)).ShouldBe("hello");

        await rabbit.StopAsync();
        await UntilReadyAsync(http, "degraded");
        (await GreetAsync(http)).ShouldBe("hello");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in processes)
        {
            process.Kill();
            process.Dispose();
        }

        // Shown if the test fails.
        TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', errors));
        await stage.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    private static object Greeting() => new
    {
        definitionId = "greeting",
        name = "Greeting",
        root = new
        {
            id = "Sequence1",
            type = "Elsa.Sequence",
            version = 1,
            activities = new object[]
            {
                new { id = "Start1", type = "Elsa.HttpEndpoint", version = 1, path = Literal("greeting"), authorize = Literal("false"), supportedMethods = new { typeName = "String[]", expression = new { type = "Object", value = "[\"GET\"]" } }, customProperties = new { canStartWorkflow = true } },
                new { id = "Answer1", type = "Elsa.WriteHttpResponse", version = 1, content = Literal("hello") },
            },
        },
    };

    private static object Literal(string value) => new { typeName = "String", expression = new { type = "Literal", value } };

    /// <summary>A host that has just gone may have had the request.</summary>
    private static async Task<string> GreetAsync(HttpClient http)
    {
        var answer = await http.GetAsync("workflows/greeting", Cancelled);
        return await answer.Content.ReadAsStringAsync(Cancelled);
    }

    private static Task UntilReadyAsync(HttpClient http, string status) => UntilAsync(async stop => await StatusAsync(http, stop) == status);

    /// <summary>A host shows its certificate, and refuses whoever has none of a cluster's.</summary>
    private async Task UntilAutoscalersAreServedAsync()
    {
        var isServed = false;
        using var handler = new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, certificate, _, _) => isServed = certificate is not null };
        using var http = new HttpClient(handler) { BaseAddress = new Uri($"https://127.0.0.1:{autoscalers["proxy"]}") };
        await UntilAsync(async stop => await StatusAsync(http, stop) is null && isServed);
    }

    private static async Task UntilAsync(Func<CancellationToken, Task<bool>> condition)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        limit.CancelAfter(ProgramUnderTest.Guard);
        while (!await condition(limit.Token))
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, limit.Token);
    }

    private static async Task<string?> StatusAsync(HttpClient http, CancellationToken cancellationToken)
    {
        try
        {
            var text = await http.GetStringAsync("health/ready", cancellationToken);
            return JsonElement.Parse(text).GetProperty("status").GetString();
        }
        catch (Exception exception) when (exception is HttpRequestException or JsonException)
        {
            return null;
        }
    }

    private Process StartHost(string name, int port, int postgres, int rabbit)
    {
        var start = new ProcessStartInfo(ProgramUnderTest.Path, compose.Command(name).Select(argument => argument == "8443" ? $"{autoscalers[name]}" : argument.Replace("0.0.0.0:8080", $"127.0.0.1:{port}", StringComparison.Ordinal))) { RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var (variable, value) in compose.Environment(name))
            start.Environment[variable] = value
                .Replace("Host=postgres;", $"Host=127.0.0.1;Port={postgres};", StringComparison.Ordinal)
                .Replace("rabbitmq:5672", $"127.0.0.1:{rabbit}", StringComparison.Ordinal)
                .Replace("/run/secrets", Secrets, StringComparison.Ordinal);
        if (name != "rehearsal")
        {
            start.Environment["EXOSCALE_API_KEY"] = "EXOtest";
            // Without an endpoint, a call of the cloud would reach the real Exoscale.
            start.Environment["EXOSCALE_API_ENDPOINT"] = $"http://127.0.0.1:{ServerProcess.FreePort()}/v2";
        }

        // The image's own, and the volumes.
        start.Environment["MASTERPLAN_DATA"] = Path.Combine(folder, "data");
        start.Environment["MASTERPLAN_KEYS"] = Path.Combine(folder, "keys");
        return Begin(start);
    }

    private void StartProxy(Dictionary<string, int> ports)
    {
        var path = Path.Combine(folder, "haproxy.cfg");
        File.WriteAllText(path, File.ReadAllText(Repository.PathOf("ops", "haproxy.cfg"))
            .Replace("bind :8080", $"bind 127.0.0.1:{ports["proxy"]}", StringComparison.Ordinal)
            .Replace("host-1:8080", $"127.0.0.1:{ports["host-1"]}", StringComparison.Ordinal)
            .Replace("host-2:8080", $"127.0.0.1:{ports["host-2"]}", StringComparison.Ordinal)
            .Replace("bind :8443", $"bind 127.0.0.1:{autoscalers["proxy"]}", StringComparison.Ordinal)
            .Replace("host-1:8443", $"127.0.0.1:{autoscalers["host-1"]}", StringComparison.Ordinal)
            .Replace("host-2:8443", $"127.0.0.1:{autoscalers["host-2"]}", StringComparison.Ordinal));
        Begin(new ProcessStartInfo("/usr/sbin/haproxy", ["-db", "-f", path]) { RedirectStandardOutput = true, RedirectStandardError = true });
    }

    private Process Begin(ProcessStartInfo start)
    {
        var process = Process.Start(start)!;
        process.OutputDataReceived += (_, _) => { };
        process.ErrorDataReceived += (_, line) => errors.Enqueue(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        processes.Add(process);
        return process;
    }

    private string Secret(string name) => File.ReadAllText(Path.Combine(Secrets, name));

    /// <summary>With the script, in a copy of its place.</summary>
    private async Task MakeSecretsAsync()
    {
        var script = Path.Combine(Directory.CreateDirectory(Path.Combine(folder, "ops")).FullName, "make-secrets");
        File.Copy(Repository.PathOf("ops", "make-secrets"), script);
        var start = new ProcessStartInfo("sh", [script]) { RedirectStandardOutput = true };
        start.Environment["EXOSCALE_API_SECRET"] = "a-secret-of-tests";
        using var process = Process.Start(start)!;
        await process.WaitForExitAsync(Cancelled);
        process.ExitCode.ShouldBe(0);
    }
}
