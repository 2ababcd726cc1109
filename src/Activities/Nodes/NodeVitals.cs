using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Nodes;

/// <summary>Faults of a node that its kubelet does not report. vitals.sh is the other half.</summary>
internal sealed record NodeVitals(IReadOnlyList<(string Kind, string Subject)> Faults)
{
    public const string Name = "masterplan-vitals";
    public const string End = "read";

    private static readonly string[] Folders =
    [
        "/var/lib/kubelet", "/var/lib/containerd", "/var/lib/cni", "/var/log/pods", "/run",
        .. EtcdCluster.All.Select(cluster => cluster.DataFolder),
    ];

    public static string Script { get; } = ReadScript();

    public static async Task<NodeVitals> ReadAsync(INode node, CancellationToken token)
    {
        var result = await node.RunAsync(new(["bash", "-s", Name, .. Folders], Script), token);
        return Parse(result.Output)
            ?? throw new NodeException($"its script ended with code {result.ExitCode}", isTransient: true);
    }

    /// <summary>Null unless the script has reached its end.</summary>
    public static NodeVitals? Parse(string output)
    {
        if (output.Split('\n', StringSplitOptions.RemoveEmptyEntries) is not [.. var lines, End])
            return null;

        return new([.. lines.Select(line => line.Split(' ', 2)).Select(words => (words[0], words[^1]))]);
    }

    private static string ReadScript()
    {
        using var reader =
            new StreamReader(typeof(NodeVitals).Assembly.GetManifestResourceStream("Nodes/vitals.sh")!);
        return reader.ReadToEnd();
    }
}
