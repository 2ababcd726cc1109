using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Masterplan.Runtime.Store.Engines;

/// <summary>
/// SQLite reuses the pages of deleted rows, but its file never shrinks. A vacuum rewrites the file, also that of an earlier release.
/// Unlike auto_vacuum, it adds no pages to each checkpoint.
/// </summary>
internal sealed class SqliteVacuum(string path)
{
    private const long LeastGain = 4L << 20;

    /// <summary>Readers may keep the log from being emptied. A later checkpoint then does that.</summary>
    private const int PatienceMilliseconds = 1000;

    private const string Sizes = """
        SELECT page_count * page_size, freelist_count * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size
        """;

    private long _failedGain;

    /// <summary>The copy and the log each need the size of the remaining data.</summary>
    public static bool IsDue(long size, long unused, long freeOnDisk) =>
        unused >= Math.Max(LeastGain, size / 4) && freeOnDisk > 2 * (size - unused);

    /// <summary>Call this between two transactions. After a failure, the file is unchanged, and its pages are still reused.</summary>
    public void RunIfDue(WriteSession session)
    {
        long unused = 0;
        try
        {
            (var size, unused) = session.Rows(Sizes, row => (row.GetInt64(0), row.GetInt64(1)))[0];
            if (unused >= 2 * _failedGain && IsDue(size, unused, new DriveInfo(Path.GetFullPath(path)).AvailableFreeSpace))
                _failedGain = TryRun() ? 0 : unused;
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
        {
            _failedGain = unused;
        }
    }

    /// <summary>The writer's own connection would keep the copy in memory.</summary>
    private bool TryRun()
    {
        var settings = new SqliteConnectionStringBuilder { DataSource = path, Mode = SqliteOpenMode.ReadWrite, Pooling = false };
        using var connection = new SqliteConnection(settings.ToString());
        connection.Open();
        raw.sqlite3_busy_timeout(connection.Handle!, PatienceMilliseconds);
        var result = raw.sqlite3_exec(connection.Handle!, "PRAGMA temp_store=FILE; VACUUM");
        raw.sqlite3_exec(connection.Handle!, "PRAGMA wal_checkpoint(TRUNCATE)");
        return result == raw.SQLITE_OK;
    }
}
