using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Runtime.Tests.Hosts;
using Masterplan.Services;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Masterplan.Runtime.Tests.Store.Engines.Postgres;

/// <summary>What is wrong with a connection is told in one message, without the password; what may heal is waited for.</summary>
[Trait("Store", "PostgreSQL")]
[Trait("Needs", "system")]
public sealed class PostgresAccessTests(SharedDatabase database) : IClassFixture<SharedDatabase>
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Nonsense=1", "is invalid")]
    [InlineData("Database=masterplan", "has no host")]
    public async Task Connection_string_that_makes_no_sense_is_refused_with_one_that_does(string connection, string said) =>
        (await FaultAsync(connection)).Message.ShouldSatisfyAllConditions(message => message.ShouldContain(said), message => message.ShouldContain("Host=db;Database=masterplan"));

    [Fact]
    public async Task Wrong_password_and_unknown_database_are_refused_at_once_and_without_the_password()
    {
        var wrong = await FaultAsync(With(settings => settings.Password = "not-the-one"));
        wrong.Fault.ShouldBe(StoreFault.Refused);
        wrong.Message.ShouldContain("Check user and password");
        wrong.Message.ShouldNotContain("not-the-one");
        var unknown = await FaultAsync(With(settings => settings.Database = "nowhere"));
        unknown.Fault.ShouldBe(StoreFault.Refused);
        unknown.Message.ShouldContain("has no such database");
        unknown.Message.ShouldNotContain(PostgresServer.Password);
    }

    [Fact]
    public async Task Server_that_is_not_there_yet_is_waited_for_and_the_wait_is_told_once()
    {
        await using var late = await PostgresServer.StartAsync(Cancelled);
        await late.StopAsync();
        var told = new List<string>();
        var time = new WatchedClock(DateTimeOffset.UnixEpoch);
        var waiting = PostgresAccess.WaitAsync(late.ConnectionString, Timeout.InfiniteTimeSpan, told.Add, time, Cancelled);
        for (var attempt = 0; attempt < 2; attempt++)
            await time.PassAsync(TimeSpan.FromSeconds(1));
        waiting.IsCompleted.ShouldBeFalse();
        await late.BeginAsync(Cancelled);
        await Task.WhenAny(waiting, time.PassAsync(TimeSpan.FromSeconds(1)));
        await waiting;
        told.Single().ShouldContain("does not answer");

        await late.StopAsync();
        (await FaultAsync(late.ConnectionString)).Fault.ShouldBe(StoreFault.Away);
    }

    [Theory]
    [InlineData("unsupported startup parameter: options", StoreFault.Refused)]
    [InlineData("unsupported startup parameter in options: idle_in_transaction_session_timeout", StoreFault.Refused)]
    [InlineData("server login has been failing, try again later (server_login_retry)", StoreFault.Away)]
    public void A_pooler_that_refuses_the_settings_is_not_waited_for(string text, StoreFault fault)
    {
        var refusal = new PostgresException(text, "FATAL", "FATAL", PostgresErrorCodes.ProtocolViolation);
        var known = PostgresErrors.Translate(refusal, "db");

        (known.Fault, PostgresErrors.Describe(refusal).MayPass).ShouldBe((fault, fault == StoreFault.Away));
        known.Message.Contains("direct address").ShouldBe(fault == StoreFault.Refused);
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("-c idle_in_transaction_session_timeout=1min", 0)]
    [InlineData("-c idle_in_transaction_session_timeout=0", 1)]
    public async Task A_connection_without_the_timeout_of_locks_gets_a_warning(string options, int warnings)
    {
        var reported = new List<string>();
        var connection = With(settings => settings.Options = options);

        await PostgresAccess.WaitAsync(connection, TimeSpan.Zero, reported.Add, TimeProvider.System, Cancelled);

        reported.Count(text => text.Contains("a frozen host can block")).ShouldBe(warnings);
    }

    [Theory]
    [InlineData("transaction", PgBouncerServer.IgnoresOptions, "", "shares the server's sessions")]
    [InlineData("transaction", $"{PgBouncerServer.IgnoresOptions}\nserver_round_robin = 1\nmin_pool_size = 5", "", "shares the server's")]
    [InlineData("transaction", $"{PgBouncerServer.IgnoresOptions}\ndefault_pool_size = 1", "", "shares the server's sessions")]
    [InlineData("statement", PgBouncerServer.IgnoresOptions, "", "shares the server's sessions")]
    [InlineData("transaction", "", "", "a connection pooler refused")]
    [InlineData("session", "", "", "a connection pooler refused")]
    [InlineData("session", PgBouncerServer.IgnoresOptions, "?options=-csearch_path%3Dother", "pooler has dropped the options")]
    [InlineData("session", PgBouncerServer.IgnoresOptions, "?password=wrong", "refused the login")]
    public async Task A_pooler_that_breaks_sessions_is_refused(string mode, string setting, string query, string said)
    {
        await using var pooler = await PgBouncerServer.StartAsync(database.Server, mode, [setting], Cancelled);

        var fault = await FaultAsync(pooler.Address + query);

        fault.Message.ShouldContain(said);
        fault.Fault.ShouldBe(StoreFault.Refused);
    }

    [Fact]
    public async Task Behind_a_pooler_in_session_mode_runs_work_and_locks_keep_their_timeout()
    {
        await using var pooler = await PgBouncerServer.StartAsync(database.Server, "session", [PgBouncerServer.IgnoresOptions], Cancelled);
        var address = $"{pooler.Address}?dbname={new NpgsqlConnectionStringBuilder(database.NewConnection()).Database}";
        var reported = new List<string>();

        await PostgresAccess.WaitAsync(address, TimeSpan.Zero, reported.Add, TimeProvider.System, Cancelled);

        reported.ShouldHaveSingleItem().ShouldContain("pooler in session mode");
        await using var host = await TestRuntime.StartAsync(options: SharedDatabase.Host(address, "one"));
        await host.WaitAsync(await host.StartRunAsync(Flow.Definition("pooled", Flow.Sequence(Flow.Write("W", "done")))));
        host.Lines.ShouldBe(["done"]);

        const string Timeout = "SHOW idle_in_transaction_session_timeout";
        var store = host.Services.GetRequiredService<RuntimeStore>();
        (await store.WriteAsync(session => session.Scalar(Timeout))).ShouldBe("10s");
        await using var held = await store.Engine.ExcludeAsync("key", Cancelled);
        await using var command = new NpgsqlCommand(Timeout, (NpgsqlConnection)held);
        (await command.ExecuteScalarAsync(Cancelled)).ShouldBe("10s");
    }

    [Theory]
    [InlineData("postgres://MarMalade:x@127.0.0.1:{port}/postgres")]
    [InlineData("postgres://postgres%3AMarMalade@127.0.0.1:{port}/postgres?password=x")]
    [InlineData("postgres://postgres:{password}@127.0.0.1:{port}/MarMalade")]
    [InlineData("postgres://postgres:{password}@127.0.0.1:{port}/x%22MarMalade%22x")]
    [InlineData("postgres://postgres:{password}@127.0.0.1:{port}/postgres?options=MarMalade")]
    [InlineData("postgres://postgres:{password}@127.0.0.1:{port}/postgres?options=-cMarMalade")]
    [InlineData("postgres://postgres:{password}@127.0.0.1:{port}/postgres?options=--MarMalade")]
    [InlineData("postgres://postgres:{password}@127.0.0.1:{port}/postgres?options=-cMarMalade%3D1")]
    [InlineData("postgres://postgres:{password}@127.0.0.1:{port}/postgres?options=-cwork_mem%3DMarMalade")]
    [InlineData("Host=127.0.0.1;Port={port};Username=postgres Password=MarMalade")]
    [InlineData("Host=127.0.0.1;Port={port};Username=postgres;Password={password};Database=postgres Password=MarMalade")]
    [InlineData("Host=127.0.0.1;Port={port};Username=postgres;Password={password};Encoding=MarMalade")]
    [InlineData("Host=127.0.0.1;Port={port};Username=postgres;Password={password};Timezone=MarMalade")]
    [InlineData("host={folder}/MarMalade")]
    [InlineData("host={folder}/MarMalade/{password}/{password}/{password}/{password}/{password}/{password}/{password}")]
    public async Task A_password_in_another_place_is_not_repeated_from_the_servers_answer(string setting)
    {
        var fault = await FaultAsync(setting.Replace("{port}", $"{database.Server.Port}").Replace("{password}", PostgresServer.Password)
            .Replace("{folder}", database.Server.Folder));

        fault.ToString().ShouldNotContain("marmalade", Case.Insensitive);
        fault.Message.ShouldContain("MASTERPLAN_POSTGRES");
    }

    [Fact]
    public async Task Database_of_a_newer_program_is_refused_unchanged()
    {
        var connection = database.NewConnection();
        await using (await TestRuntime.StartAsync(options: SharedDatabase.Host(connection, "one"), works: true))
        {
        }

        await using (var raw = new NpgsqlConnection(connection))
        {
            await raw.OpenAsync(Cancelled);
            await using var command = new NpgsqlCommand("COMMENT ON TABLE instances IS 'Masterplan schema 99'", raw);
            await command.ExecuteNonQueryAsync(Cancelled);
        }

        var fault = await Should.ThrowAsync<StoreException>(async () => await TestRuntime.StartAsync(options: SharedDatabase.Host(connection, "one")));
        fault.Fault.ShouldBe(StoreFault.Newer);
        fault.Message.ShouldContain("its tables have version 99");
    }

    private static Task<StoreException> FaultAsync(string connection) =>
        Should.ThrowAsync<StoreException>(PostgresAccess.WaitAsync(connection, TimeSpan.Zero, _ => { }, TimeProvider.System, Cancelled));

    private string With(Action<NpgsqlConnectionStringBuilder> change)
    {
        var settings = new NpgsqlConnectionStringBuilder(database.Server.ConnectionString);
        change(settings);
        return settings.ToString();
    }
}
