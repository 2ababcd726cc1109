using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Artifacts;

/// <summary>Downloads a manifest or a chart's archive, and compares it with the checksum in the spec.</summary>
internal sealed class PinnedDownloads(HttpMessageHandler connection) : IDisposable
{
    private const int MostBytes = 32 << 20;

    private readonly HttpClient _http = Client(connection);

    /// <summary>A waiting step asks again every few seconds. An idle server keeps no file.</summary>
    private readonly ConcurrentDictionary<string, WeakReference<byte[]>> _recent = new(StringComparer.OrdinalIgnoreCase);

    public void Dispose() => _http.Dispose();

    /// <summary>The checksum is a SHA-256 or a SHA-512.</summary>
    internal async Task<byte[]> ReadAsync(string url, string checksum, RegistryLogin? login, CancellationToken cancellationToken)
    {
        if (_recent.TryGetValue(checksum, out var known) && known.TryGetTarget(out var content))
            return content;
        content = await DownloadAsync(url, login, cancellationToken);
        var (kind, found) = checksum.Length == 2 * SHA512.HashSizeInBytes
            ? ("SHA-512", SHA512.HashData(content))
            : ("SHA-256", SHA256.HashData(content));
        // The checksum that was found stays out of the message: a plan must not reveal anything about a file of another server.
        if (!Convert.ToHexString(found).Equals(checksum, StringComparison.OrdinalIgnoreCase))
            throw new DownloadException($"'{Shown(url)}' does not have the {kind} that the spec names. Nothing of it was applied.", false);
        _recent[checksum] = new(content);
        return content;
    }

    /// <summary>The query of a signed address is a secret, and errors leave the host in notifications.</summary>
    internal static string Shown(string url) => url.Split('?')[0];

    private static HttpClient Client(HttpMessageHandler connection)
    {
        var http = AnswerDeadline.Client("The download server", connection);
        http.MaxResponseContentBufferSize = MostBytes;
        return http;
    }

    private async Task<byte[]> DownloadAsync(string url, RegistryLogin? login, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        if (login is not null)
            request.Headers.Authorization = new("Basic", login.Encoded());
        try
        {
            using var response = await _http.SendAsync(request, cancellationToken);
            return response.IsSuccessStatusCode
                ? await response.Content.ReadAsByteArrayAsync(cancellationToken)
                : throw new DownloadException($"'{Shown(url)}' was answered with {(int)response.StatusCode}.",
                    Transience.IsTransient(response.StatusCode));
        }
        catch (Exception exception) when (exception is not MasterplanException && Transience.IsTransient(exception))
        {
            var isTooLarge = exception is HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded };
            var reason = isTooLarge ? $"It has more than {MostBytes >> 20} MiB." : exception.Message;
            throw new DownloadException($"'{Shown(url)}' could not be downloaded: {reason}", isTransient: !isTooLarge);
        }
    }
}

internal sealed class DownloadException(string message, bool isTransient) : MasterplanException(message, isTransient)
{
    private protected override Cause UsualCause => new Cause.DownloadFails();
}
