using System.Collections.Concurrent;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Artifacts;

/// <summary>All steps that need an artifact's checksum share one download. It outlives their attempts, and ends with the host.</summary>
internal sealed class SharedDownloads(IArtifactSource source, TimeProvider clock)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private readonly ConcurrentDictionary<string, Lazy<Task<string>>> _downloads = new(StringComparer.Ordinal);

    /// <summary>Throws <see cref="NotYetException"/> with the progress of a download that takes longer.</summary>
    public async Task<string> Sha512Async(string url, CancellationToken cancellationToken)
    {
        var shared = _downloads.GetOrAdd(url, _ => new(() => source.Sha512Async(url, CancellationToken.None)));
        var download = shared.Value;
        await ((Task)download.WaitAsync(Patience, clock, cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (!download.IsCompleted)
            throw new NotYetException(
                new Cause.DownloadFails(), $"Downloading '{url}' to pin its checksum: {source.ProgressOf(url) ?? "no answer yet"}");
        // A failure stays until a step has seen it.
        if (!download.IsCompletedSuccessfully)
            _downloads.TryRemove(new(url, shared));
        return await download;
    }
}
