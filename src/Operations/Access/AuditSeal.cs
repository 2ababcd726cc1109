using Masterplan.Runtime.Store;

namespace Masterplan.Operations.Access;

/// <summary>
/// An HMAC of one line's hash, and so of all lines up to it. Each new line moves it forward.
/// A host without the key ring can still add lines, because a teardown must work without it. The seal counts them.
/// </summary>
internal sealed record AuditSeal(long Line, string Hash, long Since, long LinesWithoutKey, string Mac = "")
{
    public static AuditSeal First(long line, string hash, byte[] key) => new AuditSeal(line, hash, line, 0).Signed(key);

    public bool IsSignedWith(byte[] key) => CryptographicOperations.FixedTimeEquals(
        Encoding.ASCII.GetBytes(Mac), Encoding.ASCII.GetBytes(Signed(key).Mac));

    /// <summary>A seal that does not fit the log stays as it is, so that a later line does not cover up a change.</summary>
    public AuditSeal MoveTo(long line, string hash, string hashBefore, byte[] key, IWriteSession session)
    {
        var skipped = line - 1 - Line;
        if (skipped < 0 || !IsSignedWith(key))
            return this;

        var reached = skipped == 0 ? Hash : HashBefore(line, session);
        return reached == hashBefore ? new AuditSeal(line, hash, Since, LinesWithoutKey + skipped).Signed(key) : this;
    }

    private string HashBefore(long line, IWriteSession session)
    {
        var later = session.Rows(
            "SELECT Intent, Json FROM Audit WHERE Id > @p0 AND Id < @p1 ORDER BY Id",
            row => (Intent: row.IsDBNull(0) ? (long?)null : row.GetInt64(0), Json: row.GetString(1)),
            Line,
            line);
        return later.Aggregate(Hash, (before, row) => AuditLog.HashOf(before, row.Intent, row.Json));
    }

    private AuditSeal Signed(byte[] key)
    {
        var content = Encoding.ASCII.GetBytes($"{Line} {Hash} {Since} {LinesWithoutKey}");
        return this with { Mac = Convert.ToHexStringLower(HMACSHA256.HashData(key, content)) };
    }
}

/// <summary>The hash of the last line, and the seal. Releases up to 0.5.0 stored only the hash.</summary>
internal sealed record AuditEnd(string Hash, AuditSeal? Seal)
{
    public static AuditEnd Parse(string? text)
    {
        var words = (text ?? "").Split(' ');
        if (words is [_, var line, var hash, var since, var count, var mac]
            && long.TryParse(line, out var sealedLine)
            && long.TryParse(since, out var firstLine)
            && long.TryParse(count, out var withoutKey))
            return new(words[0], new(sealedLine, hash, firstLine, withoutKey, mac));

        return new(words[0], Seal: null);
    }

    public override string ToString() =>
        Seal is null ? Hash : $"{Hash} {Seal.Line} {Seal.Hash} {Seal.Since} {Seal.LinesWithoutKey} {Seal.Mac}";
}
