using System.Net;
using System.Text.Json;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Rehearsals.Harness;
using Masterplan.Services;
using Npgsql;

namespace Masterplan.Rehearsals;

/// <summary>Hosts on PostgreSQL find out about their own failures.</summary>
[Trait("Length", "long")]
public sealed class OutageTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_idle_host_is_not_ready_while_its_database_is_read_only()
    {
        await using var postgres = await PostgresServer.StartAsync(Token);
        await SharedServices.ExecuteAsync(postgres.ConnectionString, "CREATE DATABASE frozen");
        await using var stage = Stage.OfProcesses();
        stage.Environment["MASTERPLAN_POSTGRES"] = $"{new NpgsqlConnectionStringBuilder(postgres.ConnectionString) { Database = "frozen" }}";
        using var host = await ServingHost.StartAsync(stage, Stage.Speed, Token);
        host.Use(await stage.KeyAsync("viewer"));

        await SharedServices.ExecuteAsync(postgres.ConnectionString, "ALTER DATABASE frozen SET default_transaction_read_only = on");
        await SharedServices.ExecuteAsync(
            postgres.ConnectionString, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'frozen'");
        await host.UntilReadyAsync((code, text) => code == HttpStatusCode.ServiceUnavailable && text.Contains("accepts no writes"), Token);
        (await host.Http.GetStringAsync("metrics", Token)).ShouldMatch(@"masterplan_store_available\S* 0");

        await SharedServices.ExecuteAsync(postgres.ConnectionString, "ALTER DATABASE frozen RESET default_transaction_read_only");
        await host.UntilReadyAsync((code, _) => code == HttpStatusCode.OK, Token);
        (await host.Http.GetStringAsync("metrics", Token)).ShouldMatch(@"masterplan_store_available\S* 1");
        (await stage.RunAsync("keys", "add", "later", "--role", "viewer")).ShouldSucceed();
    }

    [Fact]
    public async Task Two_hosts_record_one_outage()
    {
        await using var postgres = await PostgresServer.StartAsync(Token);
        await using var stage = Stage.OfProcesses();
        var database = stage.Environment["MASTERPLAN_POSTGRES"] = postgres.ConnectionString;
        (await stage.RunAsync("runs")).ShouldSucceed();
        var before = JsonSerializer.Serialize(new Presence(TimeProvider.System.GetUtcNow().AddHours(-3), []));
        await SharedServices.ExecuteAsync(database, $"INSERT INTO Documents (Name, Json) VALUES ('{Presence.Document}', '{before}')");

        using var one = await ServingHost.StartAsync(stage, Stage.Speed, Token);
        using var other = await ServingHost.StartAsync(stage, Stage.Speed, Token);

        const string Unreported = $"SELECT json_array_length(Json::json->'Unreported') FROM Documents WHERE Name = '{Presence.Document}'";
        await SharedServices.UntilAsync(database, $"SELECT ({Unreported}) = 1", Token);
        await SharedServices.UntilAsync(database, $"SELECT ({Unreported}) = 0", Token);
    }
}
