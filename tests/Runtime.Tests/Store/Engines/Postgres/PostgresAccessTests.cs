using Masterplan.Activities.Tests;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Runtime.Tests.Hosts;
using Masterplan.Services;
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

        (known.Fault, PostgresErrors.IsAway(refusal)).ShouldBe((fault, fault == StoreFault.Away));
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
