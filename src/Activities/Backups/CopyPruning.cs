using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Backups;

/// <summary>Applies the retention to a bucket, which may have copies that the database lacks.</summary>
internal sealed class CopyPruning(CopySurvey survey, BackupRetention retention)
{
    private const int MostAtOnce = 100;

    /// <summary>So many of the newest manifests are read in any case, to report their damage early.</summary>
    private const int Watched = 8;

    public IAsyncEnumerable<string> ExpiredAsync() => AllExpiredAsync().Take(MostAtOnce);

    /// <summary>False if the bucket refuses deletions.</summary>
    public async Task<bool> TryAsync()
    {
        await foreach (var id in ExpiredAsync().Concat(RemnantsAsync()).Take(MostAtOnce))
        {
            if (await survey.DecryptsAsync(id) && !await survey.TryDeleteAsync(id))
                return false;
        }

        return true;
    }

    private async IAsyncEnumerable<string> AllExpiredAsync()
    {
        foreach (var id in await SurplusAsync())
        {
            if (await survey.StateAsync(id) == CopyState.Whole && !await IsLastProvenAsync(id))
                yield return id;
        }
    }

    private async IAsyncEnumerable<string> RemnantsAsync()
    {
        var abandoned = retention.Now - EtcdBackups.Longest;
        foreach (var id in Unknown().Where(id => BackupIds.TimeOf(id) < abandoned))
        {
            if (!await survey.HasAsync(id, CopySurvey.Manifest)
                && await survey.StateAsync(id) == CopyState.Incomplete)
                yield return id;
        }
    }

    /// <summary>Only a whole copy of this cluster may push another one out.</summary>
    private async Task<List<string>> SurplusAsync()
    {
        foreach (var id in survey.Ids.OrderDescending(StringComparer.Ordinal).Take(Watched))
            await survey.StateAsync(id);

        var counted = Unknown().ToHashSet();
        while (true)
        {
            var surplus = retention.Surplus(counted);
            var before = counted.Count;
            foreach (var id in counted.Except(surplus).ToList())
            {
                if (await survey.StateAsync(id) != CopyState.Whole)
                    counted.Remove(id);
            }

            if (counted.Count == before)
                return [.. surplus.Intersect(survey.Ids)];
        }
    }

    /// <summary>The drill may have run on a host that is lost.</summary>
    private async Task<bool> IsLastProvenAsync(string id) =>
        string.CompareOrdinal(id, retention.Proven) > 0 && await survey.HasAsync(id, CopySurvey.Proof);

    private IEnumerable<string> Unknown() => survey.Ids.Except(retention.Local.Select(backup => backup.Id));
}
