using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Runtime.Store.Migrations;
using Masterplan.Runtime.Tests.Hosts;
using Npgsql;

namespace Masterplan.Runtime.Tests.Store.Engines.Postgres;

[Trait("Store", "PostgreSQL")]
[Trait("Needs", "system")]
public sealed class PostgresEngineTests(SharedDatabase database) : IClassFixture<SharedDatabase>
{
    [Fact]
    public async Task Host_that_waited_for_another_to_create_the_tables_creates_none()
    {
        var (connection, token) = (database.NewConnection(), TestContext.Current.CancellationToken);
        await using var first = new NpgsqlConnection(connection);
        await first.OpenAsync(token);
        await ExecuteAsync($"BEGIN; SELECT pg_advisory_xact_lock({PostgresAccess.LockOf("schema")})");
        var schema = new Schema([typeof(Schema).Assembly]);
        var opening = Task.Run(() => new PostgresEngine(connection).Open(schema), token);
        while (!opening.IsCompleted && await ExecuteAsync("SELECT 1 FROM pg_locks WHERE pg_backend_pid() = ANY(pg_blocking_pids(pid))") is null)
            await Task.Yield();

        await ExecuteAsync($"CREATE TABLE instances (); COMMENT ON TABLE instances IS 'Masterplan schema {schema.Version}'; COMMIT");

        await using var second = await opening;
        second.State.ShouldBe(System.Data.ConnectionState.Open);

        async Task<object?> ExecuteAsync(string sql)
        {
            await using var command = new NpgsqlCommand(sql, first);
            return await command.ExecuteScalarAsync(token);
        }
    }

    /// <summary>Plans are made while the table is small, and kept.</summary>
    [Fact]
    public async Task Lease_is_taken_by_the_key_even_of_a_table_without_statistics()
    {
        var connection = database.NewConnection();
        await using var host = await TestRuntime.StartAsync(options: SharedDatabase.Host(connection, "one"));
        await using var postgres = new NpgsqlConnection(connection);
        await postgres.OpenAsync(TestContext.Current.CancellationToken);
        await using var command = postgres.CreateCommand();
        command.CommandText = $"EXPLAIN {new PostgresEngine(connection).Acquire.Replace("@p0", "'a'").Replace("@p1", "'one'").Replace("@p2", "2").Replace("@p3", "1")}";
        var plan = new List<string>();
        await using var lines = await command.ExecuteReaderAsync(TestContext.Current.CancellationToken);
        while (await lines.ReadAsync(TestContext.Current.CancellationToken))
            plan.Add(lines.GetString(0));
        string.Join('\n', plan).ShouldNotContain("ix_instances_running", Case.Insensitive);
    }
}
