using System.Text.RegularExpressions;

namespace Masterplan.Activities.Nodes;

/// <summary>An endpoint's chain of nftables without a rule. Its share of the Service's connections is refused.</summary>
internal sealed partial record EmptyChain(string Container, string Name, string Service)
{
    /// <summary>Among the faults of <see cref="NodeVitals"/>.</summary>
    public const string Kind = "empty-chain";

    public static List<EmptyChain> Parse(IEnumerable<string> lines) =>
    [
        .. from line in lines
           let match = Line().Match(line)
           where match.Success
           select new EmptyChain(match.Groups["proxy"].Value, match.Groups["name"].Value, match.Groups["service"].Value),
    ];

    /// <summary>A new kube-proxy writes the chains that it does not find, and other Services keep their rules.</summary>
    public static IEnumerable<string> RemedyFor(IReadOnlyList<EmptyChain> chains) => chains
        .Select(chain => $"crictl exec {chain.Container} nft rename chain ip kube-proxy {chain.Name} {chain.Name}-empty")
        .Concat(chains.Select(chain => $"crictl stop {chain.Container}").Distinct());

    /// <summary>The text comes from the node, and must not reach a shell unless it is plain.</summary>
    [GeneratedRegex(@"\A(?<proxy>[0-9a-f]+) (?<name>endpoint-\w+-(?<service>[\w-]+/[\w-]+)/[\w./-]+)\z")]
    private static partial Regex Line();
}
