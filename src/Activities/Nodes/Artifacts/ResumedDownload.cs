using System.Net;
using System.Net.Http.Headers;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes.Artifacts;

/// <summary>Reads a file over HTTP. If the connection breaks or stalls, it asks for the rest.</summary>
internal sealed class ResumedDownload(HttpClient http, string url, TimeProvider clock)
{
    private const int MostFruitlessTries = 3;
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(60);
    private readonly byte[] _buffer = new byte[1 << 16];
    private (EntityTagHeaderValue? Tag, long? Length)? _file;
    private long _received;

    public string Progress => _file?.Length is { } length
        ? $"{_received / 1_000_000} of {length / 1_000_000} MB"
        : $"{_received / 1_000_000} MB";

    /// <summary>Passes on each byte once, in order.</summary>
    public async Task ReadAsync(Func<ReadOnlyMemory<byte>, ValueTask> take, CancellationToken cancellationToken)
    {
        for (var fruitless = 0; ;)
        {
            var before = _received;
            try
            {
                await ReadRestAsync(take, cancellationToken);
                return;
            }
            catch (Exception exception) when (IsBreak(exception) && !cancellationToken.IsCancellationRequested)
            {
                fruitless = _received > before ? 0 : fruitless + 1;
                if (fruitless == MostFruitlessTries)
                    throw new NodeException($"The download of '{url}' stopped after {Progress}: {exception.Message}", isTransient: true,
                        exception);
            }
        }
    }

    /// <summary>Before the first byte there is nothing to lose, so the step repeats the download after its own delay.</summary>
    private bool IsBreak(Exception exception) =>
        _file is not null && exception is IOException or OperationCanceledException or HttpRequestException { StatusCode: null };

    private async Task ReadRestAsync(Func<ReadOnlyMemory<byte>, ValueTask> take, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        if (_received > 0)
            request.Headers.Range = new(_received, null);
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        var position = StartOf(response.EnsureSuccessStatusCode());
        await using var content = await response.Content.ReadAsStreamAsync(cancellationToken);
        using var stalled = new CancellationTokenSource(Stall, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stalled.Token, cancellationToken);
        while (await content.ReadAsync(_buffer, either.Token) is > 0 and var read)
        {
            // A server without ranges sends the beginning again.
            var known = (int)Math.Clamp(_received - position, 0, read);
            await take(_buffer.AsMemory(known, read - known));
            position += read;
            _received = Math.Max(_received, position);
            stalled.CancelAfter(Stall);
        }

        if (_received < _file?.Length)
            throw new IOException("The server ended its answer early.");
    }

    private long StartOf(HttpResponseMessage response)
    {
        var range = response.StatusCode == HttpStatusCode.PartialContent ? response.Content.Headers.ContentRange : null;
        var (file, start) = ((response.Headers.ETag, range?.Length ?? response.Content.Headers.ContentLength), range?.From ?? 0);
        _file ??= file;
        if (!_file.Value.Equals(file) || start > _received)
            throw new NodeException($"'{url}' changed while it was downloaded.", isTransient: true);
        return start;
    }
}
