using DbUp;
using DbUp.Helpers;
using DbUp.Sqlite.Helpers;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.Data.Sqlite;

namespace Masterplan.Activities.Migrations;

/// <summary>A SQLite file with the tables of <see cref="ClusterDatabase"/> alone, as the module for Elsa servers keeps one.</summary>
internal static class ClusterFile
{
    private const string Folder = "Migrations/Sqlite/";

    /// <summary>0.1.0 created its tables without a version.</summary>
    private const string ReadVersion = """
        SELECT max(user_version, (SELECT count(*) FROM sqlite_master WHERE name = 'Clusters')) FROM pragma_user_version
        """;

    /// <summary>Creates the tables, or migrates them in one transaction after a copy of the file.</summary>
    public static void Migrate(string path)
    {
        var newest = typeof(ClusterFile).Assembly.GetManifestResourceNames().Max(NumberOf);
        using var connection = Open(path);
        using var transaction = connection.BeginTransaction();
        var found = Convert.ToInt32(Execute(connection, ReadVersion), CultureInfo.InvariantCulture);
        if (found == newest)
            return;
        if (found > newest)
            throw new ConfigurationException($"The database '{path}'", "",
                $"A newer Masterplan wrote it: its tables have version {found}, and this module supports version {newest}.");
        if (found > 0)
            Copy(path, $"{path}.schema-{found}");

        RunScripts(connection, path, found, ClusterFormat11.Number);
        if (found < ClusterFormat11.Number)
            ClusterFormat11.Migrate(new(connection));
        RunScripts(connection, path, Math.Max(found, ClusterFormat11.Number), newest);
        Execute(connection, $"PRAGMA user_version={newest}");
        transaction.Commit();
    }

    private static void RunScripts(SqliteConnection connection, string path, int from, int to)
    {
        var result = DeployChanges.To.SqliteDatabase(new SharedConnection(connection))
            .WithScriptsEmbeddedInAssembly(typeof(ClusterFile).Assembly, IsDue)
            .WithVariablesDisabled().JournalTo(new NullJournal()).LogToNowhere().Build().PerformUpgrade();
        if (!result.Successful)
            throw new InvalidOperationException($"The database '{path}' was not migrated: {result.Error.Message}", result.Error);

        bool IsDue(string resource) => NumberOf(resource) > from && NumberOf(resource) <= to && !ReadsRuns(resource);
    }

    /// <summary>An Elsa server keeps its runs elsewhere.</summary>
    private static bool ReadsRuns(string resource) =>
        resource.EndsWith("-of-runs.sql", StringComparison.Ordinal);

    private static int NumberOf(string resource) => resource.StartsWith(Folder, StringComparison.Ordinal)
        ? int.Parse(resource[Folder.Length..].Split('-')[0], CultureInfo.InvariantCulture)
        : 0;

    private static void Copy(string path, string copy)
    {
        using var source = Open(path);
        using var target = Open(copy);
        source.BackupDatabase(target);
    }

    private static SqliteConnection Open(string path)
    {
        var connection = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = path, Pooling = false }.ToString());
        connection.Open();
        return connection;
    }

    private static object? Execute(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
#pragma warning disable CA2100 // Texts of this program.
        command.CommandText = sql;
#pragma warning restore CA2100
        return command.ExecuteScalar();
    }
}
