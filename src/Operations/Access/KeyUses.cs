using Masterplan.Activities.Clusters.Records;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Access;

/// <summary>The last use of each API key, exact to a minute. It stays out of the keys' records, which buckets keep.</summary>
internal sealed class KeyUses(IDbContextFactory<ClusterDatabase> databases, AccessStore access, TimeProvider clock)
{
    private const string Document = "key-uses";

    private static readonly TimeSpan Precision = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _noted = new(StringComparer.Ordinal);

    /// <summary>By the hashes of the keys.</summary>
    public async Task<Dictionary<string, DateTimeOffset>> ReadAsync(CancellationToken cancellationToken) =>
        await databases.FindDocumentAsync<Dictionary<string, DateTimeOffset>>(Document, cancellationToken) ?? [];

    /// <summary>Never fails: a key must still read the metrics of a host whose disk is full.</summary>
    public async Task NoteAsync(ApiKey key)
    {
        var now = clock.GetUtcNow();
        if (_noted.TryGetValue(key.Hash, out var last) && now - last < Precision)
            return;

        _noted[key.Hash] = now;
        await Task.Run(() => StoreAsync(key, now)).WaitAsync(Patience, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task StoreAsync(ApiKey key, DateTimeOffset now)
    {
        var others = access.Read().Keys.Select(one => one.Hash).Except([key.Hash]).ToHashSet();
        await databases.ChangeDocumentAsync<Dictionary<string, DateTimeOffset>>(
            Document,
            uses => (uses ?? []).Where(use => others.Contains(use.Key)).Append(new(key.Hash, now)).ToDictionary(),
            CancellationToken.None);
    }
}
