using System.Collections.Concurrent;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>The database of a plan. It reads the stored documents and reservations, and keeps their changes in memory.</summary>
internal sealed class UnsavedRecords(IDbContextFactory<ClusterDatabase> stored) : IDbContextFactory<ClusterDatabase>
{
    /// <summary>The JSON of the changed documents, by name.</summary>
    public ConcurrentDictionary<string, string> Documents { get; } = new(StringComparer.Ordinal);

    /// <summary>The JSON of the changed reservations. Null is one that is deleted.</summary>
    public ConcurrentDictionary<ReservationKey, string?> Reservations { get; } = new();

    public ClusterDatabase CreateDbContext() => stored.CreateDbContext();

    /// <summary>False if another step of the plan has changed the document meanwhile.</summary>
    public bool TryReplaceDocument(string name, string? before, string after) =>
        Documents.TryAdd(name, after) || (before is not null && Documents.TryUpdate(name, after, before));
}

/// <summary>A service that stores records. A plan gets its own instance, on <see cref="UnsavedRecords"/>.</summary>
internal interface IStoresRecords;
