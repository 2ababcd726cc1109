using System.Collections.Concurrent;
using System.Net;
using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes.Artifacts;

internal sealed class UpstreamArtifacts(HttpClient http) : IArtifactSource
{
    private static readonly Regex Md5Line = new(@"# MD5 HASH\s+([0-9a-fA-F]{32})");
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private readonly ConcurrentDictionary<string, ResumedDownload> _downloads = new(StringComparer.Ordinal);

    public Task<string> Sha512Async(string url, CancellationToken cancellationToken = default) =>
        CopyAsync(url, Stream.Null, cancellationToken);

    /// <summary>Returns the SHA-512 of what was copied.</summary>
    public async Task<string> CopyAsync(string url, Stream target, CancellationToken cancellationToken = default)
    {
        using var sha512 = IncrementalHash.CreateHash(HashAlgorithmName.SHA512);
        using var sha256 = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var download = _downloads[url] = new(http, url, TimeProvider.System);
        await download.ReadAsync(part =>
        {
            sha512.AppendData(part.Span);
            sha256.AppendData(part.Span);
            return target.WriteAsync(part, cancellationToken);
        }, cancellationToken);
        var result = Convert.ToHexStringLower(sha512.GetHashAndReset());
        await CompareAsync(url, result, Convert.ToHexStringLower(sha256.GetHashAndReset()), cancellationToken);
        return result;
    }

    public string? ProgressOf(string url) => _downloads.GetValueOrDefault(url)?.Progress;

    public async Task<bool> IsPublishedAsync(string url, CancellationToken cancellationToken = default)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            using var answer = await http.GetAsync($"{url}.sha512", HttpCompletionOption.ResponseHeadersRead, patience.Token);
            return answer.StatusCode != HttpStatusCode.NotFound;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException
            && !cancellationToken.IsCancellationRequested)
        {
            return true;
        }
    }

    public async Task<PublishedFile?> FindAsync(string url, CancellationToken cancellationToken = default)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            using var answer = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, patience.Token);
            // A bucket that may not be listed answers 403 for a missing file.
            return answer.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Forbidden
                ? null
                : new(answer.EnsureSuccessStatusCode().Content.Headers.LastModified);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException
            && !cancellationToken.IsCancellationRequested)
        {
            var why = exception is HttpRequestException ? exception.Message.TrimEnd('.') : $"no answer in {Patience.TotalSeconds} s";
            throw new HttpRequestException($"'{new Uri(url).Authority}' could not be asked: {why}.", exception);
        }
    }

    public async Task<string> ImageMd5Async(string url, CancellationToken cancellationToken = default)
    {
        var digests = await http.GetStringAsync($"{url}.DIGESTS", cancellationToken);
        var match = Md5Line.Match(digests);
        return match.Success
            ? match.Groups[1].Value.ToLowerInvariant()
            : throw new NodeException($"'{url}.DIGESTS' names no MD5. Write operatingSystem.imageMd5 into the spec.", isTransient: false);
    }

    /// <summary>dl.k8s.io and the CNI plugins have URL.sha512, etcd has SHA256SUMS, Helm has URL.sha256sum, flannel has none.</summary>
    private async Task CompareAsync(string url, string sha512, string sha256, CancellationToken cancellationToken)
    {
        var (name, folder) = (url[(url.LastIndexOf('/') + 1)..], url[..url.LastIndexOf('/')]);
        if (name.Contains("flannel", StringComparison.Ordinal))
            return;
        var (checksums, actual) = name.StartsWith("etcd-", StringComparison.Ordinal) ? ($"{folder}/SHA256SUMS", sha256)
            : name.StartsWith("helm-", StringComparison.Ordinal) ? ($"{url}.sha256sum", sha256)
            : ($"{url}.sha512", sha512);
        using var response = await http.GetAsync(checksums, cancellationToken);
        if (!response.IsSuccessStatusCode)
            throw new NodeException(
                $"'{checksums}' was answered with {(int)response.StatusCode}, so '{url}' cannot be checked. Nothing was installed.",
                isTransient: true);
        var lines = (await response.Content.ReadAsStringAsync(cancellationToken)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var line = lines.FirstOrDefault(text => text.EndsWith(name, StringComparison.Ordinal)) ?? lines.FirstOrDefault() ?? "";
        if (!line.StartsWith(actual, StringComparison.OrdinalIgnoreCase))
            throw new NodeException(
                $"'{url}' does not have the checksum in '{checksums}': expected '{line}', found '{actual}'. Nothing was installed.",
                isTransient: false);
    }
}

/// <summary>Checksums that the spec does not contain are pinned at first use.</summary>
internal sealed class ArtifactPins(IDbContextFactory<ClusterDatabase> databases, IArtifactSource source)
{
    private readonly SharedDownloads _downloads = new(source, TimeProvider.System);

    public async Task<IReadOnlyDictionary<string, string>> ResolveAsync(
        ClusterPlan plan, KubernetesVersion version, CancellationToken cancellationToken = default)
    {
        var (known, result) = (await KnownAsync(plan.Name, cancellationToken), new Dictionary<string, string>(StringComparer.Ordinal));
        foreach (var url in NodeArtifacts.Urls(plan.Spec, version))
            result[url] = !plan.Spec.Artifacts.Checksums.ContainsKey(url) && known.TryGetValue(url, out var checksum)
                ? checksum : await ResolveAsync(plan, url, cancellationToken);
        return result;
    }

    public async Task<string> ResolveAsync(ClusterPlan plan, string url, CancellationToken cancellationToken = default) =>
        plan.Spec.Artifacts.Checksums.TryGetValue(url, out var pinned)
            ? pinned.ToLowerInvariant()
            : await KeepAsync(plan.Name, url, () => _downloads.Sha512Async(url, cancellationToken), cancellationToken);

    public async Task<string> ImageMd5Async(ClusterPlan plan, string url, CancellationToken cancellationToken = default) =>
        plan.Spec.OperatingSystem.ImageMd5 is { Length: > 0 } pinned && url == plan.ImageUrl
            ? pinned.ToLowerInvariant()
            : await KeepAsync(plan.Name, url, () => source.ImageMd5Async(url, cancellationToken), cancellationToken);

    private async Task<string> KeepAsync(string cluster, string url, Func<Task<string>> resolve, CancellationToken cancellationToken)
    {
        if ((await KnownAsync(cluster, cancellationToken)).TryGetValue(url, out var known))
            return known;
        var checksum = await resolve();
        // If another launch pinned the artifact meanwhile, its pin holds.
        await databases.UseAsync(database => database.Database.ExecuteSqlAsync(
            $"INSERT INTO ArtifactPins (Cluster, Url, Checksum) VALUES ({cluster}, {url}, {checksum}) ON CONFLICT DO NOTHING",
            cancellationToken), cancellationToken);
        return (await KnownAsync(cluster, cancellationToken)).GetValueOrDefault(url, checksum);
    }

    private Task<Dictionary<string, string>> KnownAsync(string cluster, CancellationToken cancellationToken) => databases.UseAsync(
        async database => await RecordQueries.Of(database).Pins(database, cluster)
            .ToDictionaryAsync(row => row.Url, row => row.Checksum, StringComparer.Ordinal, cancellationToken), cancellationToken);
}

internal interface IArtifactSource
{
    /// <summary>Checked against upstream's checksum file, if there is one.</summary>
    Task<string> Sha512Async(string url, CancellationToken cancellationToken = default);

    /// <summary>How far the download for <see cref="Sha512Async"/> is, such as "12 of 56 MB". Null if that is unknown.</summary>
    string? ProgressOf(string url) => null;

    /// <summary>For a source that downloads nothing: the text that stands in for a manifest.</summary>
    string? Substitute(string url) => null;

    /// <summary>True if upstream cannot be reached.</summary>
    Task<bool> IsPublishedAsync(string url, CancellationToken cancellationToken = default);

    /// <summary>Null if the server lacks the file. Throws <see cref="HttpRequestException"/> if it cannot be asked.</summary>
    async Task<PublishedFile?> FindAsync(string url, CancellationToken cancellationToken = default) =>
        await IsPublishedAsync(url, cancellationToken) ? new(null) : null;

    Task<string> ImageMd5Async(string url, CancellationToken cancellationToken = default);
}

/// <summary>The time is null if the server does not report it.</summary>
internal sealed record PublishedFile(DateTimeOffset? ModifiedAt);
