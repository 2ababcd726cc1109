using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Drills;

/// <summary>Only the master reaches the copy's network, so curl asks there. One call carries many requests over one connection.</summary>
internal sealed class CopyApi(Sandbox sandbox, long size, CancellationToken cancellationToken)
{
    /// <summary>The stored bytes that one call should read or send.</summary>
    public const long PageBytes = 8 << 20;

    private const long LargestObject = 3 << 19;
    private const int MostRequests = 200;
    private const char Separator = '\u001e';

    /// <summary>curl before 8.2 refuses longer lines in its configuration.</summary>
    private const int LongestLine = 100_000;

    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 1000 };

    /// <summary>Names are short, so only the copy's memory limits their pages. That memory grows with the snapshot.</summary>
    public long PageBytesOfNames => Math.Max(PageBytes, size / 16);

    /// <summary>The bytes that objects of a kind with so many keys have at most, on average.</summary>
    public long WeightOf(int keys) => Math.Clamp(size / Math.Max(1, keys), 1, LargestObject);

    /// <summary>Null while nothing listens.</summary>
    public async Task<string[]?> FailingChecksAsync()
    {
        var (status, text) = (await CallAsync([new("/readyz")]))[0];
        if (status == 0)
            return null;
        string[] failing = [.. text.Split('\n').Where(line => line is ['[', '-', ']', ..]).Select(line => line[3..].Split(' ')[0])];
        return status == 200 || failing.Length > 0 ? failing : null;
    }

    /// <summary>The answers come in the order of the requests. Only one call's answers are in memory at a time.</summary>
    public async IAsyncEnumerable<CopyAnswer> SendAsync(IEnumerable<CopyRequest> requests)
    {
        foreach (var batch in Batches(requests))
        {
            foreach (var (status, text) in await CallAsync(batch))
                yield return status == 0 ? throw new CopyEndedException() : new(status, Parse(text));
        }
    }

    private static JsonObject Parse(string text) => text is ['{', ..]
        ? JsonNode.Parse(text, documentOptions: Deep)!.AsObject()
        : new() { ["message"] = text.Trim() };

    private static string Quoted(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private IEnumerable<List<CopyRequest>> Batches(IEnumerable<CopyRequest> requests)
    {
        var (batch, weight) = (new List<CopyRequest>(), 0L);
        foreach (var request in requests)
        {
            // All reads of a small snapshot fit into one call, whatever their estimates add up to.
            var own = request.Body?.Length ?? (size <= PageBytes * 2 ? 0 : request.Weight);
            if (batch.Count == MostRequests || (batch.Count > 0 && weight + own > PageBytes))
            {
                yield return batch;
                (batch, weight) = ([], 0);
            }

            batch.Add(request);
            weight += own;
        }

        if (batch.Count > 0)
            yield return batch;
    }

    /// <summary>The status is 0 for a request without a complete answer.</summary>
    private async Task<List<(int Status, string Text)>> CallAsync(List<CopyRequest> batch)
    {
        var files = new List<NodeFile>();
        var configuration = string.Join("next\n", batch.Select(request => Configuration(request, files)));
        if (files.Count > 0)
            await sandbox.Node.UploadAsync(files, cancellationToken);
        var result = await sandbox.EnterAsync(["curl", "--silent", "--config", "-"], configuration);
        var pieces = result.Output.Split(Separator);
        if (pieces.Length != (2 * batch.Count) + 1)
            throw new NodeException($"The copy on '{sandbox.Node.Name}' cannot be asked: {result.Error.Trim()}", isTransient: true);
        return [.. batch.Select((_, index) => (StatusOf(pieces[(2 * index) + 1]), pieces[2 * index]))];

        static int StatusOf(string trailer) =>
            trailer.Split(' ') is [var status, "0"] ? int.Parse(status, CultureInfo.InvariantCulture) : 0;
    }

    private static string Configuration(CopyRequest request, List<NodeFile> files)
    {
        // The API server indents its answers for the user agent curl.
        var lines = $$"""
            url = {{Quoted(CopyFlags.ApiUrl + request.Path)}}
            cacert = "{{CopyFlags.Authority}}"
            cert = "{{CopyFlags.ClientCertificate}}"
            key = "{{CopyFlags.ClientKey}}"
            noproxy = "*"
            user-agent = "masterplan"
            header = "Accept: {{request.Accept}}"
            write-out = "{{Separator}}%{http_code} %{exitcode}{{Separator}}"

            """;
        if (request.Body is not { } body)
            return lines;
        var data = Quoted(body);
        if (data.Length > LongestLine)
        {
            files.Add(TextFile.Secret($"{Sandbox.Keys}/body-{files.Count}", body));
            data = Quoted($"@{files[^1].Path}");
        }

        return $"{lines}header = \"Content-Type: application/json\"\ndata-binary = {data}\n";
    }
}

/// <summary>A request with a body is a POST. The weight estimates the bytes of the answer.</summary>
internal sealed record CopyRequest(string Path, string? Body = null, long Weight = 0, string Accept = "application/json");

internal sealed record CopyAnswer(int Status, JsonObject Body)
{
    public bool IsSuccess => Status is >= 200 and < 300;

    public string Message => ErrorLines.Clean($"{Body["message"]}");
}

/// <summary>The copy's API server no longer answers.</summary>
internal sealed class CopyEndedException() : MasterplanException("The copy's API server has ended.", isTransient: true);
