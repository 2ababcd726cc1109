using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Masterplan.Activities.Nodes.Programs;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>The result of one round of test traffic.</summary>
internal sealed record TrafficReading(IReadOnlyList<TrafficPath> Paths)
{
    /// <summary>By name, the nodes that were asked.</summary>
    public IReadOnlyDictionary<string, NodeNetwork> Nodes { get; init; } = ImmutableDictionary<string, NodeNetwork>.Empty;

    /// <summary>The requests that nodes have sent as visitors would.</summary>
    public IReadOnlyList<TrafficPath> Visits { get; init; } = [];

    /// <summary>If set, the other nodes were asked only for comparison.</summary>
    public string? Focus { get; init; }

    /// <summary>A test that ran out of time proves nothing if one of its nodes was busy. The other nodes are those on its way.</summary>
    public TrafficPath UnlessBusy(TrafficPath path, params IEnumerable<string> others)
    {
        if (!path.HasTimedOut)
            return path;

        var involved = others.Prepend(path.To).Prepend(path.From).Where(Nodes.ContainsKey).ToList();
        if (involved.Exists(node => Nodes[node].HasEvidence) || involved.Find(IsBusy) is not { } busy)
            return path;

        return path.Unknown($"The test ran out of time while '{busy}' was busy.") with { SlowNode = busy };
    }

    public bool IsReached(string node, string kind = PathKinds.Node) =>
        Paths.Any(path => path.Kind == kind && path.Result == TrafficPath.Works && path.Touches(node));

    /// <summary>A silent node that nobody reaches is away, and not busy.</summary>
    private bool IsBusy(string node) => Nodes[node].IsSlow || (Nodes[node].IsSilent && IsReached(node));
}

/// <param name="From">A node. Empty for a request of this host.</param>
/// <param name="To">A node, a pod or a Service.</param>
/// <param name="Kind">One of <see cref="PathKinds"/> or <see cref="UsageKinds"/>.</param>
/// <param name="Result">Works, fails, or not tested.</param>
/// <param name="Detail">The error, or why the path was not tested.</param>
internal sealed record TrafficPath(string From, string To, string Kind, string Result, string Detail = "")
{
    public const string Works = "works";
    public const string Fails = "fails";
    public const string NotTested = "not tested";

    private static readonly string[] WordsOfTimeouts = ["no answer", "timed out", "timeout"];

    /// <summary>The path was not tested, although nothing excuses that.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>The test itself did not work, so it proves nothing about the path.</summary>
    [JsonIgnore]
    public bool IsUntestable { get; private init; }

    /// <summary>The program whose control has failed.</summary>
    [JsonIgnore]
    public ProgramFault? Fault { get; private init; }

    /// <summary>The node at fault, if controls have shown it.</summary>
    [JsonIgnore]
    public string? Culprit { get; init; }

    /// <summary>The node that was too slow for the test to prove anything.</summary>
    [JsonIgnore]
    public string? SlowNode { get; init; }

    /// <summary>The programs that send the tests report this only in words.</summary>
    [JsonIgnore]
    public bool HasTimedOut =>
        Result == Fails && WordsOfTimeouts.Any(words => Detail.Contains(words, StringComparison.OrdinalIgnoreCase));

    /// <summary>The path was not tested for a known reason, which the status prints.</summary>
    [JsonIgnore]
    public bool IsSkipped => Result == NotTested && !IsUnknown;

    public bool Touches(string node) => From == node || To == node;

    public TrafficPath Skipped(string reason) => new(From, To, Kind, NotTested, reason);

    public TrafficPath Unknown(string reason) => Skipped(reason) with { IsUnknown = true };

    public TrafficPath Untestable(string cause) => Unknown(cause) with { IsUntestable = true };

    public TrafficPath Lacking(ProgramFault fault) => Untestable(fault.Describe(From)) with { Fault = fault };

    public TrafficPath Failed(string error) => this with { Result = Fails, Detail = error };
}

/// <summary>probe.sh has the test of each kind that sends traffic.</summary>
internal static class PathKinds
{
    public const string Node = "node";
    public const string Pod = "pod";
    public const string RealPod = "real-pod";
    public const string OwnPod = "own-pod";
    public const string FullSize = "full-size";
    public const string Webhook = "webhook";
    public const string Service = "service";
    public const string NewEndpoint = "new-endpoint";
    public const string Hairpin = "hairpin";
    public const string Api = "api";
    public const string Dns = "dns";
    public const string EachDns = "each-dns";
    public const string DnsServer = "dns-server";
    public const string Ingress = "ingress";
    public const string NewPod = "new-pod";
    public const string Admission = "admission";
}

/// <summary>The facts about a node that explain failing traffic.</summary>
internal sealed record NodeNetwork
{
    public const string NoSourcePort = "Cannot assign requested address";

    private const int AddressesPerNode = 253;

    /// <summary>The time that a test waits for its answer. An idle node runs its controls in a twentieth of it.</summary>
    private const int SlowMilliseconds = 2000;

    public bool IsSilent { get; init; }

    /// <summary>Even its tests on the loopback interface took long.</summary>
    public bool IsSlow { get; init; }

    /// <summary>The kernel had no local port for a new connection.</summary>
    public bool LacksSourcePorts { get; init; }

    /// <summary>The interface that leads to the other nodes.</summary>
    public string Link { get; init; } = "";

    /// <summary>Null if it could not be read.</summary>
    public int? Mtu { get; init; }

    /// <summary>The number of flannel's routes to other nodes. Null if they could not be read.</summary>
    public int? Routes { get; init; }

    /// <summary>The CNI plugin host-local has reserved every address of the node's subnet.</summary>
    public bool LacksPodAddresses { get; init; }

    public int Connections { get; init; }

    public int MostConnections { get; init; }

    public bool LacksKubeProxy { get; init; }

    /// <summary>The folders below net/ipv4/conf in which forwarding is off.</summary>
    public IReadOnlyList<string> NotForwarding { get; init; } = [];

    /// <summary>The iptables rules that harmed packets during failing tests, as in "raw PREROUTING -j DROP".</summary>
    public IReadOnlyList<string> DroppingRules { get; init; } = [];

    /// <summary>The routes that reject the address of a failing test, as in "blackhole 10.244.4.8/29".</summary>
    public IReadOnlyList<string> RejectingRoutes { get; init; } = [];

    /// <summary>The ports of the bridge that return no packet to the pod that has sent it.</summary>
    public IReadOnlyList<string> WithoutHairpin { get; init; } = [];

    public bool HasEvidence => DroppingRules.Count > 0 || RejectingRoutes.Count > 0;

    public static NodeNetwork Of(ILookup<string, string> lines)
    {
        return new()
        {
            Link = lines["link"].FirstOrDefault(""),
            Mtu = Number("mtu"),
            Routes = Number("routes"),
            LacksPodAddresses = Number("addresses") >= AddressesPerNode,
            Connections = Number("connections") ?? 0,
            MostConnections = Number("most-connections") ?? 0,
            LacksKubeProxy = lines.Contains("kube-proxy"),
            NotForwarding = [.. lines["no-forwarding"]],
            WithoutHairpin = [.. lines["no-hairpin"]],
            DroppingRules = [.. lines["drops"]],
            RejectingRoutes = [.. lines["rejects"].Distinct()],
            IsSlow = lines["delay"].Any(text => int.TryParse(text, out var delay) && delay >= SlowMilliseconds),
            LacksSourcePorts = lines.SelectMany(texts => texts).Any(text => text.EndsWith(NoSourcePort, StringComparison.Ordinal)),
        };

        int? Number(string key) => int.TryParse(lines[key].FirstOrDefault(), out var number) ? number : null;
    }

    public bool IsConntrackFull() => MostConnections > 0 && Connections >= 0.95 * MostConnections;
}
