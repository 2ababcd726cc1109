namespace Masterplan.Activities.Backups.Drills;

/// <summary>What one API server made of a snapshot.</summary>
internal sealed class Reading(string version)
{
    public string Version => version;

    /// <summary>Why the API server did not get through the data.</summary>
    public string? Failure { get; set; }

    /// <summary>By their keys in etcd.</summary>
    public Dictionary<string, StoredObject> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys for which it has no API.</summary>
    public HashSet<string> Unserved { get; } = new(StringComparer.Ordinal);

    /// <summary>All that it serves, as "apps/v1 Deployment".</summary>
    public HashSet<string> Kinds { get; } = new(StringComparer.Ordinal);

    /// <summary>Each kind that it serves, in the version in which it was read.</summary>
    public List<ApiResource> Resources { get; } = [];

    /// <summary>The API versions that pods serve.</summary>
    public HashSet<string> Aggregated { get; } = new(StringComparer.Ordinal);

    /// <summary>The kinds in each deployed Helm release, by NAMESPACE/NAME.</summary>
    public Dictionary<string, string[]> Releases { get; } = new(StringComparer.Ordinal);

    public List<string> Unchecked { get; } = [];

    public int Keys => Objects.Count + Unserved.Count;

    public int Readable => Objects.Values.Count(stored => stored.Unreadable is null);

    public IEnumerable<string> Faults()
    {
        if (Failure is not null)
            yield return Failure;
        else if (Objects.Count == 0)
            yield return "The snapshot holds no Kubernetes objects.";
        foreach (var kind in Objects.Values.GroupBy(stored => stored.Resource.Name))
        {
            if (kind.Where(stored => stored.Unreadable is not null && !stored.NeedsWebhook).ToList() is not [var first, ..] bad)
                continue;
            var cause = kind.Key == "secrets" ? " Either the cluster's encryption keys are not those of this data, or it is damaged." : "";
            yield return $"etcd has {kind.Count()} {kind.Key}, but the API server {Version} reads only {kind.Count() - bad.Count}.{cause} "
                + $"{first}: {first.Unreadable}";
        }
    }
}

/// <summary>The id is NAMESPACE/NAME, or NAME.</summary>
internal sealed class StoredObject(ApiResource resource, string id)
{
    public ApiResource Resource => resource;

    public string Id => id;

    /// <summary>The API server's error.</summary>
    public string? Unreadable { get; init; }

    public bool NeedsWebhook => Unreadable is not null && resource.HasConversionWebhook;

    /// <summary>One path a line.</summary>
    public string? Fields { get; set; }

    /// <summary>Why it cannot be created.</summary>
    public Refusal? Refusal { get; set; }

    /// <summary>Why the pod of its template cannot be created.</summary>
    public Refusal? PodRefusal { get; set; }

    public override string ToString() => $"{resource.Kind} '{id}'";
}

/// <summary>The fields are those that validation refuses. Their messages differ between versions.</summary>
internal sealed record Refusal(string Message, IReadOnlyList<string> Fields)
{
    public static Refusal Of(CopyAnswer answer)
    {
        var causes = answer.Status == 422 ? answer.Body["details"]?["causes"] as JsonArray : null;
        return new(answer.Message, [.. (causes ?? []).Select(cause => $"{cause?["field"]}")]);
    }

    public bool IsWorseThan(Refusal? before) => before is null || Fields.Except(before.Fields).Any();
}

/// <summary>Two readings of one snapshot. Faults that both have are no differences.</summary>
internal sealed record ReadingPair(Reading Current, Reading Other)
{
    private const int MostExamples = 3;

    public IEnumerable<string> Differences() => Other.Failure is { } failure
        ? [failure]
        : Current.Releases.SelectMany(RemovedApis).Concat(Current.Objects.SelectMany(stored => Differences(stored.Key, stored.Value)));

    public IEnumerable<string> Unchecked()
    {
        var refused = Current.Objects.Where(stored => IsRefusedByBoth(stored.Key, stored.Value)).Select(stored => stored.Value).ToList();
        foreach (var stored in refused.Take(MostExamples))
            yield return $"{stored}, because {Current.Version} refuses it too: {(stored.Refusal ?? stored.PodRefusal)!.Message}";
        if (refused.Count > MostExamples)
            yield return $"{refused.Count - MostExamples} more objects that {Current.Version} would not create either.";
        foreach (var (release, kinds) in Current.Releases)
        {
            foreach (var kind in kinds.Where(kind => !Current.Kinds.Contains(kind) && !Current.Aggregated.Contains(kind.Split(' ')[0])))
                yield return $"Helm release '{release}' holds {kind}, which {Current.Version} does not serve either.";
        }

        foreach (var line in Current.Faults().Concat(Current.Unchecked))
            yield return line;
    }

    private bool IsRefusedByBoth(string key, StoredObject before) =>
        (before.Refusal ?? before.PodRefusal) is not null && Other.Objects.GetValueOrDefault(key) is { } after
        && (after.Refusal ?? after.PodRefusal) is not null && !Differences(key, before).Any();

    private IEnumerable<string> RemovedApis(KeyValuePair<string, string[]> release) =>
        from kind in release.Value
        where Current.Kinds.Contains(kind) && !Other.Kinds.Contains(kind)
        select $"Helm release '{release.Key}' holds {kind}, which {Other.Version} does not serve. Upgrade the release first.";

    private IEnumerable<string> Differences(string key, StoredObject before)
    {
        if (before.Unreadable is not null || before.Resource.IsFleeting)
            yield break;
        if (Other.Unserved.Contains(key))
            yield return $"{before} cannot be read, because {Other.Version} does not serve {before.Resource.TypeName}.";
        if (!Other.Objects.TryGetValue(key, out var after))
            yield break;

        if (after.Unreadable is not null)
            yield return $"{before} cannot be read by {Other.Version}: {after.Unreadable}";
        else if (after.Refusal?.IsWorseThan(before.Refusal) == true)
            yield return $"{before} cannot be created in {Other.Version}: {after.Refusal.Message}";
        else if (after.PodRefusal?.IsWorseThan(before.PodRefusal) == true)
            yield return $"The pods of {before} cannot be created in {Other.Version}: {after.PodRefusal.Message}";

        var isComparable = before.Fields is not null && after.Fields is not null && before.Resource.Version == after.Resource.Version;
        if (isComparable && ObjectFields.Lost(before.Fields!, after.Fields!) is { Count: > 0 } lost)
            yield return $"{before} loses {string.Join(", ", lost)}, which {Other.Version} does not know.";
    }
}
