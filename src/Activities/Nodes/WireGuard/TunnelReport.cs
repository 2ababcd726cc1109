using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes.WireGuard;

/// <summary>The state of WireGuard on one node. `wireguard.sh report` is the other half.</summary>
internal sealed record TunnelReport
{
    /// <summary>Keepalives renew a handshake after at most 205 seconds.</summary>
    private const int OldestHandshake = 240;

    /// <summary>A key becomes part of the settings of all nodes, so one node must not be able to add lines to them.</summary>
    private static readonly Regex PublicKey = new(@"^[A-Za-z0-9+/]{43}=\z");

    /// <summary>Of a node that does not have the script.</summary>
    public static TunnelReport Empty { get; } = new();

    /// <summary>The digest of the settings that were applied in this boot.</summary>
    public string Applied { get; private init; } = "";

    public int Sending { get; private init; }

    public bool IsRequired { get; private init; }

    /// <summary>The node's own public keys, by tunnel.</summary>
    public IReadOnlyDictionary<int, string> Keys { get; private init; } = new Dictionary<int, string>();

    /// <summary>The seconds since each peer's last handshake, or -1.</summary>
    private Dictionary<(int Tunnel, string Key), long> Handshakes { get; init; } = [];

    public static async Task<TunnelReport> ReadAsync(INode node, CancellationToken token)
    {
        var result = await node.RunAsync(new(TunnelFiles.Program, "report"), token);
        return Parse(result.Output) ?? Empty;
    }

    /// <summary>Null unless the script has reached its end.</summary>
    public static TunnelReport? Parse(string output)
    {
        if (output.Split('\n', StringSplitOptions.RemoveEmptyEntries) is not [.. var lines, "end"])
            return null;

        var keys = new Dictionary<int, string>();
        var report = new TunnelReport { Keys = keys };
        foreach (var words in lines.Select(line => line.Split(' ')))
        {
            var tunnel = int.TryParse(words.ElementAtOrDefault(1), CultureInfo.InvariantCulture, out var number) ? number : 0;
            switch (words)
            {
                case ["applied", var digest]:
                    report = report with { Applied = digest };
                    break;
                case ["send", _]:
                    report = report with { Sending = tunnel };
                    break;
                case ["require"]:
                    report = report with { IsRequired = true };
                    break;
                case ["key", _, var key] when PublicKey.IsMatch(key):
                    keys[tunnel] = key;
                    break;
                case ["peer", _, var key, var age] when long.TryParse(age, CultureInfo.InvariantCulture, out var seconds):
                    report.Handshakes[(tunnel, key)] = seconds;
                    break;
            }
        }

        return report;
    }

    public bool Knows(int tunnel, string key) => Handshakes.ContainsKey((tunnel, key));

    /// <summary>The keys of the peers that run.</summary>
    public IEnumerable<string> LiveKeys(int tunnel) =>
        Handshakes.Keys.Where(peer => peer.Tunnel == tunnel && HasHandshake(tunnel, peer.Key)).Select(peer => peer.Key);

    public bool HasHandshake(int tunnel, string key) => Handshakes.GetValueOrDefault((tunnel, key), -1) is >= 0 and <= OldestHandshake;
}
