using Microsoft.Data.Sqlite;

namespace Masterplan.Runtime.Store.Engines;

internal static class SqliteCopy
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Copies the committed state. The copy is complete and on the disk before it gets its name.</summary>
    public static void Write(string database, string copy)
    {
        var part = $"{copy}.part";
        try
        {
            Delete(part);
            new FileStream(part, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly })
                .Dispose();
            using (var source = Open(database))
            using (var target = Open(part))
                source.BackupDatabase(target);
            File.Move(part, copy, overwrite: true);
        }
        finally
        {
            Delete(part);
        }
    }

    /// <summary>SQLite would apply the journal of an interrupted copy to the next one.</summary>
    private static void Delete(string path)
    {
        foreach (var suffix in new[] { "-journal", "-wal", "-shm", "" })
            File.Delete(path + suffix);
    }

    private static SqliteConnection Open(string path)
    {
        var settings = new SqliteConnectionStringBuilder { DataSource = path, Mode = SqliteOpenMode.ReadWrite, Pooling = false };
        var connection = new SqliteConnection(settings.ToString());
        connection.Open();
        return connection;
    }
}
