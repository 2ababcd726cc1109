using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Drills;

/// <summary>The result of a drill or a dress rehearsal.</summary>
internal sealed record DrillReport(string Run, DateTimeOffset At)
{
    private const int MostLines = 50;

    /// <summary>Null for a fresh snapshot.</summary>
    public string? Backup { get; init; }

    /// <summary>The address of the bucket whose copy was restored. Null for the copy in Masterplan's database.</summary>
    public string? Bucket { get; init; }

    /// <summary>The Kubernetes versions whose API servers have read the data.</summary>
    public IReadOnlyList<string> Versions { get; init; } = [];

    /// <summary>The objects that the first API server has read.</summary>
    public int Objects { get; init; }

    /// <summary>The keys of etcd that hold objects.</summary>
    public int Keys { get; init; }

    public double Seconds { get; init; }

    /// <summary>The faults of a backup, or the differences between two versions.</summary>
    public IReadOnlyList<string> Findings { get; init; } = [];

    public IReadOnlyList<string> Unchecked { get; init; } = [];

    /// <summary>Why it did not get to its end.</summary>
    public string? Error { get; init; }

    public bool HasPassed => Error is null && Findings.Count == 0 && Versions.Count > 0;

    public IReadOnlyList<string> Problems() => Error is null ? Findings : [.. Findings, Error];

    internal static IReadOnlyList<string> Shorten(IEnumerable<string> lines)
    {
        var all = lines.Distinct().ToList();
        return all.Count <= MostLines ? all : [.. all.Take(MostLines), $"And {all.Count - MostLines} more."];
    }
}

internal enum DrillKind
{
    /// <summary>The last drill.</summary>
    Drill,

    /// <summary>The last drill that passed.</summary>
    Proof,

    DressRehearsal,
}

/// <summary>Keeps the last report of each kind for each cluster.</summary>
internal sealed class DrillReports(IDbContextFactory<ClusterDatabase> databases)
{
    public async Task<DrillReport?> FindAsync(string cluster, DrillKind kind, CancellationToken cancellationToken) =>
        (await ListAsync(cluster, cancellationToken)).GetValueOrDefault(kind);

    public async Task<IReadOnlyDictionary<DrillKind, DrillReport>> ListAsync(string cluster, CancellationToken cancellationToken)
    {
        var folder = FolderOf(cluster);
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var rows = await database.Documents.AsNoTracking().Where(row => row.Name.StartsWith(folder)).ToListAsync(cancellationToken);
        return rows.ToDictionary(
            row => Enum.Parse<DrillKind>(row.Name[folder.Length..]), row => JsonSerializer.Deserialize<DrillReport>(row.Json)!);
    }

    internal async Task SaveAsync(string cluster, DrillKind kind, DrillReport report, CancellationToken cancellationToken)
    {
        var (name, json) = ($"{FolderOf(cluster)}{kind}", JsonSerializer.Serialize(report));
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        // A teardown may have deleted the cluster meanwhile.
        await database.Database.ExecuteSqlAsync($"""
            INSERT INTO Documents (Name, Json) SELECT {name}, {json} FROM Clusters WHERE Name = {cluster}
            ON CONFLICT (Name) DO UPDATE SET Json = excluded.Json
            """, cancellationToken);
    }

    private static string FolderOf(string cluster) => $"{ClusterRegistry.DrillsOf(cluster)}reports/";
}

internal sealed class DrillException(string message, Exception? inner = null)
    : MasterplanException(message, isTransient: false, inner, exitCode: 15)
{
    private protected override Cause UsualCause => new Cause.RestoreTestFails();
}
