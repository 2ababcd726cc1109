using Masterplan.Activities.Backups;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>Each trial touches only an object of its own.</summary>
internal sealed class BucketTrials(ClusterScope scope, string named)
{
    private static readonly byte[] Content = "A trial.\n"u8.ToArray();

    private static readonly Answer NoVersions =
        Answer.Settled("No. The bucket keeps no versions, or the key may not list them.");

    private CancellationToken Token => scope.CancellationToken;

    public Task<Answer> UploadAsync() => TryAsync("trial", async (bucket, name) =>
        (await bucket.ReadAsync(name, Token)).SequenceEqual(Content)
            ? Answer.Settled("Yes. An object was written and read.")
            : Answer.Settled("No. It returned another content."));

    public Task<Answer> ReadOldVersionAsync() => TryAsync("versions/trial", async (bucket, name) =>
    {
        if (await BuryAsync(bucket, name) is null)
            return NoVersions;

        var folders = await bucket.ChildrenAsync($"{scope.Cluster}/", withDeleted: true, Token);
        return Answer.Settled(folders.Contains("versions") ? "Yes." : "No. Its folder is not listed.");
    });

    public Task<Answer> DestroyOldVersionAsync() => TryAsync("lock/trial", async (bucket, name) =>
    {
        if (await BuryAsync(bucket, name) is not { } version)
            return NoVersions;

        await bucket.TryDeleteAsync(name, version, Token);
        return await bucket.FindAsync(name, version, Token) is null
            ? Answer.Settled("No. The key has destroyed one. Narrow its policy, or lock the bucket.")
            : Answer.Settled("Yes. The key could not delete one.");
    });

    /// <summary>Overwrites and deletes the object. Returns the version that still has its content.</summary>
    private async Task<string?> BuryAsync(Bucket bucket, string name)
    {
        await bucket.WriteAsync(name, "Another.\n"u8.ToArray(), Token);
        await bucket.TryDeleteAsync(name, Token);
        foreach (var version in await bucket.VersionsAsync(name, Token) ?? [])
        {
            if (await bucket.FindAsync(name, version.Id, Token) is { } found && found.SequenceEqual(Content))
                return version.Id;
        }

        return null;
    }

    private async Task<Answer> TryAsync(string file, Func<Bucket, string, Task<Answer>> ask)
    {
        if (BucketAddress.Parse(named) is not { } address)
            return Answer.Open("No bucket was named with --bucket.");

        var name = $"{scope.Cluster}/{file}";
        using var bucket = Bucket.Open(address, scope.Service<IServiceProvider>());
        try
        {
            await bucket.WriteAsync(name, Content, Token);
        }
        catch (BucketException refusal) when (!refusal.IsTransient)
        {
            return Answer.Settled($"No. {refusal.Message}");
        }

        try
        {
            return await ask(bucket, name);
        }
        finally
        {
            await bucket.TryDeleteAsync(name, Token);
        }
    }
}
