using Masterplan.Activities.Clusters.Records;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Activities.Backups;

/// <summary>
/// Each object is encrypted for its own name. A stolen key can hide or overwrite an object, but not forge it.
/// </summary>
internal sealed class EncryptedBucket(Bucket bucket, IDataProtector protector)
{
    private const int MostNotes = 10;

    private readonly List<string> _notes = [];

    public Bucket Plain => bucket;

    /// <summary>Sentences about the objects and versions that were passed over.</summary>
    public IReadOnlyList<string> Skipped
    {
        get
        {
            var notes = _notes.Distinct().ToList();
            if (notes.Count <= MostNotes)
                return notes;

            var rest = $"Bucket '{bucket}' has {notes.Count - MostNotes} more such cases.";
            return [.. notes.Take(MostNotes), rest];
        }
    }

    public void Note(string sentence) => _notes.Add(sentence);

    /// <summary>Includes the names behind delete markers, if the key may list versions.</summary>
    public async Task<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken token)
    {
        var live = await bucket.ListAsync(prefix, token);
        var versions = await bucket.VersionsAsync(prefix, token) ?? [];
        return [.. live.Union(versions.Select(version => version.Name)).Order(StringComparer.Ordinal)];
    }

    /// <summary>The newest version that decrypts. Null if none exists. Throws if none decrypts.</summary>
    public async Task<byte[]?> FindAsync(string name, CancellationToken token)
    {
        var live = await bucket.FindAsync(name, version: null, token);
        if (Decrypt(name, live) is { } content)
            return content;

        var listed = await bucket.VersionsAsync(name, token) ?? [];
        var versions = listed.FindAll(version => version.Name == name);
        foreach (var version in versions)
        {
            if (Decrypt(name, await bucket.FindAsync(name, version.Id, token)) is not { } older)
                continue;

            var fate = live is null ? "was deleted" : "does not decrypt";
            Note($"'{name}' in bucket '{bucket}' {fate}, so an older version was read.");
            return older;
        }

        return live is null && versions.Count == 0 ? null : throw Undecryptable(name);
    }

    public async Task<byte[]> ReadAsync(string name, CancellationToken token) =>
        await FindAsync(name, token)
        ?? throw new SecretException($"'{name}' is missing in bucket '{bucket}'.");

    /// <summary>Ignores older versions. Null if it is missing. Throws if it does not decrypt.</summary>
    public async Task<byte[]?> FindLiveAsync(string name, CancellationToken token)
    {
        if (await bucket.FindAsync(name, version: null, token) is not { } live)
            return null;

        return Decrypt(name, live) ?? throw Undecryptable(name);
    }

    /// <summary>Such an object must be neither replaced nor deleted.</summary>
    public async Task<bool> IsForeignAsync(string name, CancellationToken token) =>
        await bucket.FindAsync(name, version: null, token) is { } live && Decrypt(name, live) is null;

    public Task WriteAsync(string name, byte[] content, CancellationToken token) =>
        bucket.WriteAsync(name, protector.CreateProtector(name).Protect(content), token);

    public override string ToString() => bucket.ToString();

    private byte[]? Decrypt(string name, byte[]? content)
    {
        try
        {
            return content is null ? null : protector.CreateProtector(name).Unprotect(content);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private SecretException Undecryptable(string name) => new(
        $"'{name}' in bucket '{bucket}' could not be decrypted. "
        + "It is damaged, or it needs another key ring than this machine's (MASTERPLAN_KEYS). "
        + "`masterplan key-ring restore` takes a recovery code.");
}

internal sealed record ObjectVersion(string Name, string? Id);
