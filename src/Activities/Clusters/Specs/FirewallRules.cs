using System.ComponentModel;
using System.Net;
using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record FirewallRuleSpec : SpecItem
{
    [Description("The nodes whose ports are opened: workers, masters or all.")]
    public string Nodes { get; init; } = "workers";

    [Description("tcp, udp, or icmp for ping.")]
    public string Protocol { get; init; } = "tcp";

    [Description("Ports and ranges, as in 9100 or 30000-32767. The ports of etcd and of the ingress controller stay closed.")]
    public IReadOnlyList<string> Ports { get; init; } = [];

    [Description("The networks from which the ports can be reached. 0.0.0.0/0 is everybody.")]
    public IReadOnlyList<string> Cidrs { get; init; } = [];

    [Description("Whether the rule is for outgoing traffic to these ports and networks. It restricts no other outgoing traffic.")]
    public bool Egress { get; init; }

    public override string Identity() => $"{Nodes} {Protocol} {string.Join(',', Ports)} {Peer(string.Join(',', Cidrs))}";

    internal string Peer(string network) => Egress ? $"to {network}" : $"from {network}";
}

/// <summary>Checks the spec's own firewall rules, and turns them into rules of the security groups.</summary>
internal static partial class FirewallRules
{
    private const string Path = "access.firewallRules";
    private const string Everybody = "0.0.0.0/0";

    /// <summary>Each port or range takes one rule for each network.</summary>
    private const int MostRules = 100;

    private static readonly int[] ClosedOnWorkers = [IngressRules.HttpNodePort, IngressRules.HttpsNodePort];
    private static readonly int[] ClosedOnMasters = [2379, 2380, 12379, 12380, .. ClosedOnWorkers];

    /// <summary>With its first egress rule, a group blocks all other outgoing traffic, unless it has these.</summary>
    public static IReadOnlyList<PlannedRule> OpenEgress { get; } =
    [
        new("all outgoing TCP", "tcp", 1, IPEndPoint.MaxPort, Everybody) { IsEgress = true },
        new("all outgoing UDP", "udp", 1, IPEndPoint.MaxPort, Everybody) { IsEgress = true },
        new("outgoing ping", "icmp", null, null, Everybody) { IsEgress = true },
    ];

    public static IEnumerable<ConfigurationFault> Faults(ClusterSpec spec)
    {
        var rules = spec.Access.FirewallRules;
        var count = rules.Sum(rule => (long)Math.Max(1, rule.Ports.Count) * rule.Cidrs.Count);
        var faults = rules.SelectMany((rule, index) => Faults(rule, $"{Path}[{index}]"));
        return count > MostRules
            ? faults.Append(new(Path, $"The ports and networks make {count} rules together; a cluster may have {MostRules}."))
            : faults;
    }

    public static IEnumerable<PlannedRule> Plan(ClusterSpec spec, NodeRole role) =>
        from rule in spec.Access.FirewallRules
        where rule.Nodes == "all" || rule.Nodes == $"{ClusterPlan.Word(role)}s"
        from cidr in rule.Cidrs
        from planned in Plan(rule, role, cidr)
        select planned with { IsEgress = rule.Egress };

    private static IEnumerable<PlannedRule> Plan(FirewallRuleSpec rule, NodeRole role, string cidr)
    {
        if (rule.Protocol == "icmp")
            return [new($"ping {rule.Peer(cidr)}", "icmp", null, null, Network: cidr)];
        return
            from text in rule.Ports
            from range in OpenRanges(text, rule, role)
            let ports = range.First == range.Last ? $"{range.First}" : $"{range.First}-{range.Last}"
            let description = $"{rule.Protocol.ToUpperInvariant()} {ports} {rule.Peer(cidr)}"
            select new PlannedRule(description, rule.Protocol, range.First, range.Last, cidr);
    }

    private static IEnumerable<ConfigurationFault> Faults(FirewallRuleSpec rule, string path)
    {
        if (rule.Nodes is not ("workers" or "masters" or "all"))
            yield return new($"{path}.nodes", $"'{rule.Nodes}' is not known; use workers, masters or all.");
        if (rule.Protocol is not ("tcp" or "udp" or "icmp"))
            yield return new($"{path}.protocol", $"'{rule.Protocol}' is not known; use tcp, udp or icmp.");
        else if (rule.Protocol == "icmp" && rule.Ports.Count > 0)
            yield return new($"{path}.ports", "ICMP has no ports. Leave them out.");
        else if (rule.Protocol != "icmp" && rule.Ports.Count == 0)
            yield return new($"{path}.ports", "Name a port or a range, as in 9100 or 30000-32767.");
        if (rule.Cidrs.Count == 0)
            yield return new($"{path}.cidrs", "Name the networks that may connect. 0.0.0.0/0 is everybody.");
        foreach (var (index, cidr) in rule.Cidrs.Index().Where(item => !NetworkRules.IsNetwork(item.Item)))
        {
            yield return new($"{path}.cidrs[{index}]",
                $"'{cidr}' is not an IPv4 network; write its first address and prefix length, as in 203.0.113.0/24.");
        }

        var role = rule.Nodes == "workers" ? NodeRole.Worker : NodeRole.Master;
        foreach (var (index, text) in rule.Ports.Index())
        {
            if (Range(text) is null)
                yield return new($"{path}.ports[{index}]", $"'{text}' is no port from 1 to 65535, and no range such as 30000-32767.");
            else if (!OpenRanges(text, rule, role).Any())
                yield return new($"{path}.ports[{index}]", $"'{text}' belongs to etcd or the ingress controller, and stays closed.");
        }
    }

    private static IEnumerable<(int First, int Last)> OpenRanges(string text, FirewallRuleSpec rule, NodeRole role)
    {
        if (Range(text) is not var (first, last))
            yield break;
        var closed = role == NodeRole.Master ? ClosedOnMasters : ClosedOnWorkers;
        var gaps = closed.Where(port => rule is { Protocol: "tcp", Egress: false } && port >= first && port <= last).ToList();
        foreach (var next in gaps.Append(last + 1))
        {
            if (first < next)
                yield return (first, next - 1);
            first = next + 1;
        }
    }

    private static (int First, int Last)? Range(string text)
    {
        if (RangePattern().Match(text) is not { Success: true } match)
            return null;
        var ports = match.Groups["port"].Captures.Select(port => int.Parse(port.Value, CultureInfo.InvariantCulture)).ToList();
        return ports[0] <= ports[^1] && ports[^1] <= IPEndPoint.MaxPort ? (ports[0], ports[^1]) : null;
    }

    /// <summary>Editors turn the hyphen into a dash.</summary>
    [GeneratedRegex(@"\A *(?<port>[1-9][0-9]{0,4})( ?[-–] ?(?<port>[1-9][0-9]{0,4}))? *\z")]
    private static partial Regex RangePattern();
}
