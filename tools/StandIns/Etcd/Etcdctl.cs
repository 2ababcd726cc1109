using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.StandIns.Etcd;

/// <summary>A client of an etcd that knows its users by their certificates: etcd's JSON gateway cannot pass those on.</summary>
internal sealed class Etcdctl(ProgramFlags flags)
{
    private const string Program = "/usr/lib/etcd/etcdctl";

    private static readonly JsonSerializerOptions AsItIs =
        new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private string[] Connection =>
    [
        $"--endpoints={flags.Need("etcd-endpoints")}",
        $"--cacert={flags.Need("etcd-cafile")}",
        $"--cert={flags.Need("etcd-certfile")}",
        $"--key={flags.Need("etcd-keyfile")}",
        "--write-out=json",
    ];

    /// <summary>A word of a transaction. etcdctl 3.5 cuts off words in single quotes.</summary>
    public static string Quoted(string text) => JsonSerializer.Serialize(text, AsItIs);

    /// <exception cref="HttpRequestException">It failed.</exception>
    public async Task<JsonNode> RunAsync(string? input, params string[] words)
    {
        var (code, output, error) = await Tool.TryAsync(Program, [.. Connection, "--command-timeout=3s", .. words], input);
        return code == 0 ? JsonNode.Parse(output)! : throw new HttpRequestException(error.Trim());
    }

    /// <summary>The keys with a prefix, and the revision at which they were read.</summary>
    public async Task<(long Revision, IReadOnlyList<JsonObject> Keys)> RangeAsync(string prefix)
    {
        var answer = await RunAsync(null, "get", "--prefix", prefix);
        return (answer.Number("header", "revision")!.Value, [.. answer.Items("kvs")]);
    }

    /// <summary>What happens to the keys with a prefix, from a revision on.</summary>
    public async IAsyncEnumerable<JsonObject> WatchAsync(
        string prefix, long from, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (
            var line in Tool.FollowAsync(Program, [.. Connection, "watch", "--prefix", $"--rev={from}", prefix], cancellationToken))
            foreach (var happened in JsonNode.Parse(line).Items("Events"))
                yield return happened;
    }
}
