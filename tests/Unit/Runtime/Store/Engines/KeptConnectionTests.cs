using Masterplan.Runtime.Store.Engines;
using Microsoft.Data.Sqlite;

namespace Masterplan.Runtime.Tests.Store.Engines;

[Trait("Store", "SQLite")]
public sealed class KeptConnectionTests : IDisposable
{
    private const string Above = "SELECT n FROM numbers WHERE n > @value ORDER BY n";
    private readonly string _folder = Directory.CreateTempSubdirectory("kept-").FullName;
    private readonly IdleConnections _idle = new();
    private readonly KeptConnection _kept;
    private readonly SqliteConnection _other;

    public KeptConnectionTests()
    {
        (_kept, _other) = (new($"Data Source={_folder}/db;Pooling=false", _idle, flushes: true), new($"Data Source={_folder}/db;Pooling=false"));
        _kept.Open();
        _kept.Handle!.enable_sqlite3_next_stmt(true);
        _other.Open();
        Read(_kept, "PRAGMA journal_mode=WAL; CREATE TABLE numbers (n); INSERT INTO numbers VALUES (1), (2), (3)");
    }

    [Fact]
    public void Repeated_query_is_prepared_once_and_takes_new_values()
    {
        Read(_kept, Above, 1).ShouldBe([2, 3]);
        _kept.Close();
        _kept.Open();
        Prepared().ShouldContain(Above);

        Read(_kept, Above, 2).ShouldBe([3]);

        Prepared().Count(sql => sql == Above).ShouldBe(1);
    }

    [Fact]
    public void Query_with_a_bound_limit_is_not_parsed_again()
    {
        const string First = "SELECT n FROM numbers ORDER BY n LIMIT @value";
        const int Reprepared = 5;
        Read(_kept, First, 1).ShouldBe([1]);
        Read(_kept, First, 2).ShouldBe([1, 2]);

        using var reader = Command(_kept, First, 3).ExecuteReader();

        SQLitePCL.raw.sqlite3_stmt_status(reader.Handle, Reprepared, resetFlg: 0).ShouldBe(0);
    }

    [Fact]
    public void Connection_in_use_at_the_end_of_the_host_closes_its_file_after_that_use()
    {
        _idle.Dispose();
        Read(_kept, Above, 2).ShouldBe([3]);

        _kept.Close();

        _kept.Handle.ShouldBeNull();
    }

    [Fact]
    public void Statement_that_failed_holds_no_lock_and_runs_again()
    {
        const string add = "INSERT INTO numbers VALUES (@value)";
        Read(_kept, "CREATE UNIQUE INDEX once ON numbers (n)");

        Should.Throw<SqliteException>(() => Read(_kept, add, 3));
        Read(_other, add, 4);
        Read(_kept, add, 5);

        Read(_other, Above, 2).ShouldBe([3, 4, 5]);
    }

    [Fact]
    public void Query_runs_while_the_same_one_is_being_read()
    {
        using var outer = Command(_kept, Above, 0).ExecuteReader();
        outer.Read();

        Read(_kept, Above, 2).ShouldBe([3]);

        outer.Read();
        outer.GetInt32(0).ShouldBe(2);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Next_user_sees_new_rows_though_a_reader_or_transaction_was_left_open(bool isTransaction)
    {
        if (isTransaction)
            _kept.BeginTransaction(deferred: true);
        Command(_kept, Above, 0).ExecuteReader().Read();
        _kept.Close();
        _kept.Open();

        Read(_other, "INSERT INTO numbers VALUES (4)");

        Read(_kept, Above, 2).ShouldBe([3, 4]);
    }

    [Fact]
    public void Neither_blobs_nor_ever_new_queries_fill_the_memory()
    {
        for (var i = 0; i < 1000; i++)
            Read(_kept, $"SELECT {i}").ShouldBe([i]);
        Read(_kept, "SELECT length(@value)", new byte[7]).ShouldBe([7]);

        Prepared().Count.ShouldBeLessThan(200);
        Prepared().ShouldNotContain("SELECT length(@value)");
    }

    public void Dispose()
    {
        _kept.Dispose();
        _other.Dispose();
        _idle.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static SqliteCommand Command(SqliteConnection connection, string sql, object? value)
    {
        var command = connection.CreateCommand();
#pragma warning disable CA2100 // Texts of these tests.
        command.CommandText = sql;
#pragma warning restore CA2100
        command.Parameters.AddWithValue("@value", value ?? DBNull.Value);
        return command;
    }

    private static List<int> Read(SqliteConnection connection, string sql, object? value = null)
    {
        using var command = Command(connection, sql, value);
        using var reader = command.ExecuteReader();
        return [.. reader.Cast<System.Data.IDataRecord>().Select(row => row[0]).OfType<long>().Select(number => (int)number)];
    }

    private List<string> Prepared()
    {
        var texts = new List<string>();
        for (var statement = Next(null); statement is not null; statement = Next(statement))
            texts.Add(SQLitePCL.raw.sqlite3_sql(statement).utf8_to_string());
        return texts;

        SQLitePCL.sqlite3_stmt? Next(SQLitePCL.sqlite3_stmt? previous) => SQLitePCL.raw.sqlite3_next_stmt(_kept.Handle, previous);
    }
}
