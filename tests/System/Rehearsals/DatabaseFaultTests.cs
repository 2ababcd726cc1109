using System.Net;
using System.Text.Json;
using Masterplan.Rehearsals.Harness;
using Masterplan.Services;
using Npgsql;

namespace Masterplan.Rehearsals;

/// <summary>PostgreSQL fails in each way, before a server starts and while it works.</summary>
[Trait("Length", "long")]
public sealed class DatabaseFaultTests : IAsyncLifetime
{
    private const string Password = "MarMalade";
    private const int Steps = 12;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Stage _stage = Stage.OfProcesses();
    private PostgresServer _postgres = null!;
    private SmallDisk? _disk;
    private bool _isSilent;

    public static TheoryData<string, string> Faults => new()
    {
        { "away", "does not answer" },
        { "login", "the server refused the login" },
        { "read-only", "the server accepts no writes" },
        { "connections", "the server has no free connection" },
        { "full", "no space is left on the server" },
        { "silent", "does not answer" },
    };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Database => new NpgsqlConnectionStringBuilder(_postgres.ConnectionString) { Database = "app" }.ToString();

    public async ValueTask InitializeAsync() => _postgres = await PostgresServer.StartAsync(Token);

    public async ValueTask DisposeAsync()
    {
        if (_isSilent)
            await _postgres.SignalAsync("CONT");
        await _stage.DisposeAsync();
        await _postgres.DisposeAsync();
        _disk?.Dispose();
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public async Task A_server_names_the_fault_at_its_start_and_starts_when_it_is_over(string fault, string cause)
    {
        await PrepareAsync(fault);
        await BeginAsync(fault);
        var address = $"http://127.0.0.1:{_stage.FreePort()}";
        var starting = ServingHost.StartAsync(_stage, Stage.Speed, Token, address);
        using var http = _stage.Http(new(address));

        await ShouldNameAsync(http, cause);
        starting.IsCompleted.ShouldBeFalse();
        await EndAsync(fault);

        using var host = await starting;
        host.Use(await _stage.KeyAsync("admin"));
        await PublishAsync(host, "steps", Step("WriteLine", "Line", "text", "step"));
        await UntilFinishedAsync(await StartAsync(host));
        await StopAsync(host, cause);
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public async Task A_server_names_the_fault_in_a_run_and_then_loses_and_repeats_nothing(string fault, string cause)
    {
        await PrepareAsync(fault);
        var key = await _stage.KeyAsync("admin");
        using var host = await ServingHost.StartAsync(_stage, Stage.Speed, Token);
        host.Use(key);
        await PublishAsync(host, "frequent", Step("Timer", "Timer", "interval", $"{Interval}", starts: true));
        await PublishAsync(host, "steps", [.. Enumerable.Range(1, Steps).SelectMany(number => new[]
        {
            Step("WriteLine", $"Line{number}", "text", $"step {number}"), Step("Delay", $"Delay{number}", "timeSpan", "00:00:00.5"),
        })]);
        var run = await StartAsync(host);
        await UntilAsync($"SELECT count(*) > 2 FROM activityexecutions WHERE instanceid = '{run}'");

        await BeginAsync(fault);
        await ShouldNameAsync(host.Http, cause);
        // The schedule misses three more times.
        await Task.Delay(3 * Interval, _stage.Clock, Token);
        var end = _stage.Clock.GetUtcNow();
        await EndAsync(fault);

        await host.UntilReadyAsync((code, text) => code == HttpStatusCode.OK && text.Contains("\"openIncidents\":0"), Token);
        await UntilFinishedAsync(run);
        (await CountCaughtUpAsync(end)).ShouldBe(1L);
        (await SharedServices.ExecuteAsync(Database, "SELECT count(*) FROM instances WHERE definitionid = 'steps'")).ShouldBe(1L);
        var ended = await StopAsync(host, cause);
        ended.Lines.Select(line => line.Text).Where(text => text.StartsWith("step ", StringComparison.Ordinal))
            .ShouldBe(Enumerable.Range(1, Steps).Select(number => $"step {number}"));
    }

    private static Dictionary<string, object> Step(string type, string id, string input, string value, bool starts = false) => new()
    {
        ["id"] = id,
        ["type"] = $"Elsa.{type}",
        [input] = new { expression = new { type = "Literal", value } },
        ["customProperties"] = new { canStartWorkflow = starts },
    };

    private static async Task PublishAsync(ServingHost host, string definitionId, params object[] activities)
    {
        var model = new { definitionId, name = definitionId, root = new { id = "All", type = "Elsa.Sequence", activities } };
        using var answer = await host.Http.PostAsJsonAsync("elsa/api/workflow-definitions", new { publish = true, model }, Token);
        answer.IsSuccessStatusCode.ShouldBeTrue(await answer.Content.ReadAsStringAsync(Token));
    }

    private static Task<HttpResponseMessage> DispatchAsync(HttpClient http) =>
        http.PostAsJsonAsync("elsa/api/workflow-definitions/steps/dispatch", new { }, Token);

    private static async Task<string> StartAsync(ServingHost host)
    {
        using var answer = (await DispatchAsync(host.Http)).EnsureSuccessStatusCode();
        return (await answer.Content.ReadFromJsonAsync<JsonElement>(Token)).GetProperty("workflowInstanceId").GetString()!;
    }

    private static async Task<string> TextAsync(Task<HttpResponseMessage> request)
    {
        try
        {
            using var answer = await request;
            return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync(Token)}";
        }
        catch (HttpRequestException refused)
        {
            return refused.Message;
        }
    }

    private async Task ShouldNameAsync(HttpClient http, string cause)
    {
        await _stage.UntilAsync(async () => await TextAsync(http.GetAsync("health/ready", Token)) is ['5', '0', '3', ..] text
            && text.Contains("could not be used") && text.Contains(cause));

        var refusal = await TextAsync(DispatchAsync(http));
        refusal.ShouldStartWith("503");
        refusal.ShouldContain(cause);
        refusal.ShouldNotContain(Password);
        (await TextAsync(http.GetAsync("health/live", Token))).ShouldStartWith("200");
        (await TextAsync(http.GetAsync("metrics", Token))).ShouldMatch(@"masterplan_store_available\S* 0");
    }

    private async Task<Ended> StopAsync(ServingHost host, string cause)
    {
        host.Stop();
        var ended = _stage.Note(await host.EndAsync()).ShouldExitWith(0);
        ended.Errors.Split('\n').Count(line => line.Contains(cause)).ShouldBe(1, ended.Errors);
        ended.Errors.ShouldNotContain("Exception:");
        ended.Errors.ShouldNotContain(Password);
        return ended;
    }

    /// <summary>The scheduled runs that were due before the end of the fault, and started after it.</summary>
    private async Task<object?> CountCaughtUpAsync(DateTimeOffset end)
    {
        var started = $"""
            SELECT count(DISTINCT i.id) FROM instances i JOIN journal j ON j.instanceid = i.id
            WHERE i.definitionid = 'frequent' AND i.createdat >= {end.UtcTicks} AND (j.payload::json->>'dueAt')::timestamptz
            """;
        await UntilAsync($"SELECT ({started} > '{end:O}') > 1");
        return await SharedServices.ExecuteAsync(Database, $"{started} <= '{end:O}'");
    }

    private async Task PrepareAsync(string fault)
    {
        await ExecuteAsync($"CREATE USER app PASSWORD '{Password}'");
        if (fault == "full")
        {
            _disk = SmallDisk.Mount(Path.Combine(Path.GetTempPath(), $"tablespace-{Guid.NewGuid():N}"), megabytes: 48);
            await PostgresServer.OwnAsync(_disk.Folder, Token);
            await ExecuteAsync($"CREATE TABLESPACE small LOCATION '{_disk.Folder}'");
        }

        await ExecuteAsync($"CREATE DATABASE app OWNER app TABLESPACE {(_disk is null ? "pg_default" : "small")}");
        _stage.Environment["MASTERPLAN_POSTGRES"] = $"postgres://app@127.0.0.1:{_postgres.Port}/app";
        _stage.Environment["MASTERPLAN_POSTGRES_PASSWORD"] = Password;
    }

    private Task BeginAsync(string fault) => fault switch
    {
        "away" => _postgres.StopAsync(),
        "login" => ChangeAndDisconnectAsync("ALTER USER app PASSWORD 'another'"),
        "read-only" => ChangeAndDisconnectAsync("ALTER DATABASE app SET default_transaction_read_only = on"),
        "connections" => ChangeAndDisconnectAsync("ALTER USER app CONNECTION LIMIT 0"),
        "full" => Task.Run(_disk!.Fill, Token),
        _ => SilenceAsync(isSilent: true),
    };

    private Task EndAsync(string fault) => fault switch
    {
        "away" => _postgres.BeginAsync(Token),
        "login" => ExecuteAsync($"ALTER USER app PASSWORD '{Password}'"),
        "read-only" => ExecuteAsync("ALTER DATABASE app RESET default_transaction_read_only"),
        "connections" => ExecuteAsync("ALTER USER app CONNECTION LIMIT -1"),
        "full" => Task.Run(_disk!.Free, Token),
        _ => SilenceAsync(isSilent: false),
    };

    private Task SilenceAsync(bool isSilent) => _postgres.SignalAsync((_isSilent = isSilent) ? "STOP" : "CONT");

    private async Task ChangeAndDisconnectAsync(string change)
    {
        await ExecuteAsync(change);
        await ExecuteAsync("SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'app'");
    }

    private Task<object?> ExecuteAsync(string sql) => SharedServices.ExecuteAsync(_postgres.ConnectionString, sql);

    private Task UntilFinishedAsync(string run) => UntilAsync($"SELECT status = 1 AND incidentcount = 0 FROM instances WHERE id = '{run}'");

    private Task UntilAsync(string condition) => SharedServices.UntilAsync(Database, condition, Token);
}
