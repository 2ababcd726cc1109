using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>Who has stored a spec, and in which run. Both are null for a spec from an earlier release or from a bucket.</summary>
internal sealed record Author(string? Name, string? Run)
{
    public static Author Unknown { get; } = new(null, null);
}

/// <summary>A spec as it was stored. The time is null if the author is unknown.</summary>
internal sealed record Revision(int Number, DateTimeOffset? At, Author Author, string Yaml, string? Resolved, string Version)
{
    /// <summary>Since the revision before.</summary>
    public IReadOnlyList<FieldChange> Changes { get; init; } = [];

    /// <summary>The last change of each field that has had one. So a plan reads only the newest revision.</summary>
    public IReadOnlyDictionary<string, LastChange> LastChanges { get; init; } = new Dictionary<string, LastChange>();

    /// <summary>Returns the last revision itself if the row has the same text and values.</summary>
    public static Revision After(Revision? last, ClusterRow row, Author author, DateTimeOffset? at)
    {
        var next = new Revision((last?.Number ?? 0) + 1, at, author, row.SpecYaml, row.Resolved, row.Version);
        if (last is null)
            return next;
        if ((last.Yaml, last.Resolved, last.Version) == (next.Yaml, next.Resolved, next.Version))
            return last;

        var changes = last.ChangesTo(next, row.Name);
        if (changes.Count == 0 && last.Read(row.Name).ToYaml() == next.Read(row.Name).ToYaml())
            return last;

        var lastChanges = last.LastChanges.ToDictionary();
        foreach (var change in changes)
            lastChanges[change.Path] = new(next.Number, author.Name, at, change.From);
        return next with { Changes = changes, LastChanges = lastChanges };
    }

    public StoredSpec Read(string cluster) => new(cluster, Yaml, Resolved, Version);

    public List<FieldChange> ChangesTo(Revision other, string cluster)
    {
        List<FieldChange> changes = Version == other.Version ? [] : [new(SpecField.Kubernetes, Version, other.Version)];
        if (Read(cluster).LastKnown is { } before && other.Read(cluster).LastKnown is { } after)
            changes.AddRange(SpecChanges.Fields(before, after));

        return changes;
    }
}

internal sealed record LastChange(int Revision, string? Author, DateTimeOffset? At, string? From);

internal sealed class RevisionRow
{
    public required string Cluster { get; init; }

    public required int Number { get; init; }

    /// <summary>The <see cref="Revision"/>.</summary>
    public required string Json { get; init; }
}
