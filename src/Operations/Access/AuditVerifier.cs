using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Json;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Access;

/// <summary>Checks the audit log against its own chain, its seal, and the heads that backups have taken to buckets.</summary>
internal sealed class AuditVerifier(ClusterDatabase database, AuditKey key, IReadOnlyList<CopiedHead> heads)
{
    /// <summary>The hashes of the lines that the seal and the heads name.</summary>
    private readonly Dictionary<long, string> _hashes = [];
    private DateTimeOffset? _began;

    public async Task<AuditCheck> CheckAsync(CancellationToken token)
    {
        // The first key and the first seal are stored together, perhaps between these readings.
        var hadKey = key.Read() is not null;

        // One query reads both, so that lines which are added meanwhile do not count.
        var stored = await database.Documents
            .Where(row => row.Name == AuditLog.Last)
            .Select(row => new { row.Json, Id = database.Audit.Max(line => (long?)line.Id) })
            .FirstOrDefaultAsync(token);
        var end = AuditEnd.Parse(stored?.Json);

        var check = await CheckChainAsync(end, stored?.Id ?? long.MaxValue, token);
        if (check.Fault is null)
            check = CheckSeal(check, end.Seal, hadKey);

        return check.Fault is null ? CheckHeads(check) : check;
    }

    private async Task<AuditCheck> CheckChainAsync(AuditEnd end, long last, CancellationToken token)
    {
        var named = heads.Select(copied => copied.Head.Line).Append(end.Seal?.Line ?? 0).ToHashSet();
        var (count, hash) = (0L, "");
        var rows = database.Audit.AsNoTracking().Where(row => row.Id <= last).OrderBy(row => row.Id);
        await foreach (var row in rows.AsAsyncEnumerable().WithCancellation(token))
        {
            if (row.Id != count + 1)
                return new(count, $"Line {count + 1} was removed.");

            var entry = row.Hash == AuditLog.HashOf(hash, row.Intent, row.Json) ? RuntimeJson.Deserialize<AuditEntry>(row.Json) : null;
            if (entry is null || row.Cluster != entry.Cluster)
                return new(count, $"Line {row.Id} was changed: {row.Json}");

            (count, hash) = (row.Id, row.Hash);
            _began ??= entry.At;
            if (named.Contains(count))
                _hashes[count] = hash;
        }

        return new(count, hash == end.Hash ? null : $"Lines after line {count} were removed.");
    }

    private AuditCheck CheckSeal(AuditCheck chain, AuditSeal? seal, bool hadKey)
    {
        if (seal is null)
            return hadKey ? new(0, "The log was rewritten without its key: its seal is missing.") : chain;
        if (key.Read() is not { } secret)
            return new(0, "The log's key was removed.");
        if (!seal.IsSignedWith(secret) || _hashes.GetValueOrDefault(seal.Line) != seal.Hash)
            return new(0, $"The log was rewritten without its key: lines up to line {seal.Line} were changed or removed.");

        return chain with { KeySince = seal.Since, LinesWithoutKey = seal.LinesWithoutKey + chain.Lines - seal.Line };
    }

    private AuditCheck CheckHeads(AuditCheck check)
    {
        var byMatch = heads.ToLookup(copied => _hashes.GetValueOrDefault(copied.Head.Line) == copied.Head.Hash);
        var confirmed = byMatch[true].Max(copied => (long?)copied.Head.Line);
        var differing = byMatch[false].ToLookup(copied => copied.TakenAt < _began);
        if (differing[false].MinBy(copied => copied.Head.Line) is { } proof)
        {
            var whole = byMatch[true].Select(copied => copied.Head.Line).Where(line => line < proof.Head.Line);
            return new(
                whole.DefaultIfEmpty().Max(),
                $"Lines up to line {proof.Head.Line} were changed or lost: they differ from the head in {proof.Place}.");
        }

        if (differing[true].MaxBy(copied => copied.TakenAt) is { } earlier)
        {
            var note = $"This log begins after {earlier.Place}, which has the head of an earlier log of {earlier.Head.Line} lines.";
            check = check with { Notes = [note] };
        }

        return check with { LinesInBucket = confirmed };
    }
}

/// <summary>The number of lines before the first fault. Without a fault, the audit log is complete.</summary>
internal sealed record AuditCheck(long Lines, string? Fault)
{
    /// <summary>The line at which the chain got its key. Null if it has none.</summary>
    public long? KeySince { get; init; }

    /// <summary>Later lines that were added without the key ring.</summary>
    public long LinesWithoutKey { get; init; }

    /// <summary>The newest line whose hash a bucket confirms.</summary>
    public long? LinesInBucket { get; init; }

    public IReadOnlyList<string> Notes { get; init; } = [];
}
