using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Masterplan.Rehearsals.Harness;
using Npgsql;

namespace Masterplan.Rehearsals;

/// <summary>Two hosts on one PostgreSQL and RabbitMQ: either may be lost at any time, and so may, for a while, what they share.</summary>
public sealed class ManyHostsTests(SharedServices services, ITestOutputHelper output) : IClassFixture<SharedServices>
{
    private const string Speed = "60";

    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(30);

    private const string Unfinished = """
        SELECT 'runs ' || (SELECT json_agg(i) FROM (SELECT id, definitionid, substatus, isrunnable, leaseowner, leaseuntil, updatedat FROM instances WHERE status = 0) i)
          || ' sessions ' || (SELECT json_agg(s) FROM (SELECT state, wait_event, xact_start, query FROM pg_stat_activity WHERE datname = current_database()) s)
        """;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    /// <summary>Libraries send their requests through the proxy of the environment.</summary>
    [Fact]
    public async Task Server_calls_nobody_unasked_from_its_start_to_its_end()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        await using var stage = Stage.OfProcesses();
        await services.ConnectAsync(stage);
        stage.Environment["https_proxy"] = stage.Environment["http_proxy"] = $"http://{proxy.LocalEndpoint}";
        stage.Environment["no_proxy"] = "127.0.0.1,localhost";

        using var host = await ServingHost.StartAsync(stage, Speed, Cancelled);
        host.Stop();
        (await host.EndAsync()).ShouldSucceed();

        proxy.Pending().ShouldBeFalse();
    }

    [Trait("Length", "long")]
    [Fact]
    public async Task Hosts_killed_in_turn_while_broker_and_database_restart_build_exactly_what_is_planned()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("MASTERPLAN_SEED"), out var asked) ? asked : Random.Shared.Next(10_000);
        output.WriteLine($"MASTERPLAN_SEED={seed}");
        var random = new Random(seed);
        // The other tests of this class run meanwhile, and must keep their services.
        await using var own = new SharedServices();
        await own.InitializeAsync();
        await using var stage = Stage.OfProcesses();
        var connection = await own.ConnectAsync(stage);
        ServingHost[] hosts = [await ServingHost.StartAsync(stage, Speed, Cancelled), await ServingHost.StartAsync(stage, Speed, Cancelled)];
        var key = await KeyAsync(stage);
        var run = await BootstrapAsync(hosts[0], key, stage, masters: 3, workers: 20);
        var takeovers = new List<Task>();
        for (var kill = 0; kill < 6; kill++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(random.Next(1000, 4000)), TimeProvider.System, Cancelled);
            var victim = hosts[kill % 2];
            await victim.KillAsync();
            await ShouldLoseLeasesInTimeAsync(connection, victim.Name);
            takeovers.Add(TakeOverAsync(connection, victim.Name));
            victim.Dispose();
            await RestartInTurnAsync(own, kill);
            hosts[kill % 2] = await ServingHost.StartAsync(stage, Speed, Cancelled);
        }

        await EndAsync(connection, run);
        await Task.WhenAll(takeovers);
        await stage.ShouldHaveRunEachStepOnceAsync(run, []);
        await stage.ShouldBeAsPlannedAsync();
        foreach (var host in hosts)
            host.Dispose();
    }

    [Trait("Length", "long")]
    [Fact]
    public async Task Host_that_sleeps_past_its_lease_in_the_middle_of_a_launch_makes_no_second_instance()
    {
        await using var stage = Stage.OfProcesses();
        var connection = await services.ConnectAsync(stage);
        using var sleeper = await ServingHost.StartAsync(stage, Speed, Cancelled);
        var key = await KeyAsync(stage);
        var run = await BootstrapAsync(sleeper, key, stage, masters: 1, workers: 2);
        var launching = await StopWithinLaunchAsync(sleeper, connection);
        using var other = await ServingHost.StartAsync(stage, Speed, Cancelled);
        await UntilAsync(connection, $"SELECT leaseowner = '{other.Name}' OR status = 1 FROM instances WHERE id = '{launching}'");
        await EndAsync(connection, run);
        sleeper.Signal("CONT");
        // It has to notice, and to answer again.
        sleeper.Use(key);
        (await sleeper.Http.GetAsync($"api/runs/{run}", Cancelled)).StatusCode.ShouldBe(HttpStatusCode.OK);
        await UntilAsync(connection, $"SELECT count(*) = 0 FROM instances WHERE leaseuntil IS NOT NULL");
        await stage.ShouldHaveRunEachStepOnceAsync(run, []);
        await stage.ShouldBeAsPlannedAsync();
        await sleeper.ShouldStopWithinTenSecondsAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Of_two_people_who_act_on_one_run_through_two_hosts_one_wins()
    {
        await using var stage = Stage.OfProcesses();
        var connection = await services.ConnectAsync(stage);
        using var one = await ServingHost.StartAsync(stage, Speed, Cancelled);
        using var two = await ServingHost.StartAsync(stage, Speed, Cancelled);
        var key = await KeyAsync(stage, "admin");
        one.Use(key);
        two.Use(key);
        (await one.Http.PostAsJsonAsync("elsa/api/workflow-definitions", new { publish = true, model = Failing() }, Cancelled)).EnsureSuccessStatusCode();
        var started = await one.Http.PostAsJsonAsync("elsa/api/workflow-definitions/failing/dispatch", new { }, Cancelled);
        var run = JsonElement.Parse(await started.Content.ReadAsStringAsync(Cancelled)).GetProperty("workflowInstanceId").GetString()!;
        await UntilAsync(connection, $"SELECT incidentcount > 0 AND leaseuntil IS NULL FROM instances WHERE id = '{run}'");
        var answers = await Task.WhenAll(one.Http.PostAsync($"api/runs/{run}/skip", null, Cancelled), two.Http.PostAsync($"api/runs/{run}/skip", null, Cancelled));
        answers.Count(answer => answer.IsSuccessStatusCode).ShouldBe(1);
        var loser = answers.Single(answer => !answer.IsSuccessStatusCode);
        loser.StatusCode.ShouldBe(HttpStatusCode.Conflict);
        (await loser.Content.ReadAsStringAsync(Cancelled)).ShouldMatch("someone else|was skipped at|cannot be asked");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Folder_with_a_run_under_way_is_carried_over_and_the_run_goes_on()
    {
        await using var stage = Stage.OfProcesses();
        using (var running = stage.Start("bootstrap", "demo", "--spec", stage.Spec(), "--speed", Stage.RealTime))
        {
            await running.NextAsync(line => line.Event == "Completed" && line["activity"] == "RegisterSshKey");
            await running.KillAsync();
        }

        await services.ConnectAsync(stage);
        (await stage.RunAsync("migrate", "--from", "sqlite", "--to", "postgres")).ShouldSucceed();
        var ended = (await stage.RunAsync("bootstrap", "demo", "--speed", Speed)).ShouldSucceed();
        await stage.ShouldHaveRunEachStepOnceAsync(ended.Run, []);
        await stage.ShouldBeAsPlannedAsync();
        (await stage.RunAsync("migrate", "--from", "sqlite", "--to", "postgres")).ShouldExitWith(10).Errors.ShouldContain("Nothing was changed");
    }

    /// <summary>Stops a host that is just writing down in the ledger what it found out about an instance: it holds the lease of that run.</summary>
    /// <returns>The run that makes the instance.</returns>
    private static async Task<string> StopWithinLaunchAsync(ServingHost host, string connection)
    {
        const string Launching = "FROM instances i JOIN activityexecutions e ON e.instanceid = i.id WHERE e.activitytype LIKE '%LaunchCoreOsNode' AND e.completedat IS NULL";
        await UntilAsync(connection, $"SELECT count(*) > 0 {Launching}");
        await using var database = new NpgsqlConnection(connection + ";Pooling=false");
        await database.OpenAsync(Cancelled);
        await using var transaction = await database.BeginTransactionAsync(Cancelled);
        await using var hold = new NpgsqlCommand("LOCK TABLE ledger IN EXCLUSIVE MODE", database, transaction);
        await hold.ExecuteNonQueryAsync(Cancelled);
        var leased = $"{Launching} AND i.leaseowner = '{host.Name}' AND i.leaseuntil IS NOT NULL AND EXISTS (SELECT 1 FROM pg_locks WHERE NOT granted AND relation = 'ledger'::regclass)";
        await UntilAsync(connection, $"SELECT count(*) > 0 {leased}");
        host.Signal("STOP");
        var run = (string)(await SharedServices.ExecuteAsync(connection, $"SELECT i.id {leased} LIMIT 1"))!;
        await transaction.RollbackAsync(Cancelled);
        return run;
    }

    private static async Task RestartInTurnAsync(SharedServices own, int kill)
    {
        if (kill == 2)
        {
            await own.RabbitMq.StopAsync();
            await own.RabbitMq.BeginAsync(Cancelled);
        }

        if (kill == 3)
        {
            await own.Postgres.StopAsync();
            await own.Postgres.BeginAsync(Cancelled);
        }
    }

    private static object Failing() => new
    {
        definitionId = "failing",
        name = "Failing",
        options = new { incidentStrategyType = "Elsa.Workflows.IncidentStrategies.ContinueWithIncidentsStrategy, Elsa.Workflows.Core" },
        root = new { id = "Fault1", type = "Elsa.Fault", version = 1, message = new { typeName = "String", expression = new { type = "Literal", value = "It does." } } },
    };

    private static Task<string> KeyAsync(Stage stage, string role = "operator") => stage.KeyAsync(role);

    private static Task<string> BootstrapAsync(ServingHost host, string key, Stage stage, int masters, int workers)
    {
        host.Use(key);
        return host.BootstrapAsync(stage.Spec(masters, workers), Cancelled);
    }

    private static async Task ShouldLoseLeasesInTimeAsync(string connection, string dead)
    {
        var latest = TimeProvider.System.GetUtcNow() + Lease;
        var later = $"SELECT count(*) FROM instances WHERE leaseowner = '{dead}' AND leaseuntil > {latest.UtcTicks}";
        (await SharedServices.ExecuteAsync(connection, later)).ShouldBe(0L);
    }

    /// <summary>Waits until all that a host had leased is in other hands, or done.</summary>
    private static Task TakeOverAsync(string connection, string host) =>
        UntilAsync(connection, $"SELECT count(*) = 0 FROM instances WHERE leaseowner = '{host}' AND leaseuntil IS NOT NULL");

    private static async Task EndAsync(string connection, string run)
    {
        try
        {
            await UntilAsync(connection, $"SELECT status = 1 FROM instances WHERE id = '{run}'");
        }
        catch (OperationCanceledException) when (!Cancelled.IsCancellationRequested)
        {
            throw new TimeoutException($"The run did not end: {await SharedServices.ExecuteAsync(connection, Unfinished)}");
        }
    }

    private static Task UntilAsync(string connection, string condition) => SharedServices.UntilAsync(connection, condition, Cancelled);
}
