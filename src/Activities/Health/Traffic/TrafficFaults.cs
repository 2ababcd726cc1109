using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;
using static Masterplan.Activities.Health.Traffic.TrafficParts;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>The command that restarts one pod of kube-system on a node, by its id. Null if no such pod is known to run.</summary>
internal delegate string? PodRestart(string node, string pod);

/// <summary>The cause and the remedies of each fault that traffic shows.</summary>
internal sealed class TrafficFaults(ClusterPlan plan, TrafficReading reading, PodRestart restart)
{
    /// <summary>The case of a remedy that applies if the earlier ones have not helped.</summary>
    public const string StillFails = Remedy.StillFails;

    private const int MostNames = 4;

    private readonly int _usualMtu = Usual(reading, node => node.Mtu);
    private readonly int _usualRoutes = Usual(reading, node => node.Routes);

    private string Bootstrap => $"bootstrap {plan.Name}";

    public static string? NetworkRestartOf(ClusterPlan plan, string node, PodRestart restart) =>
        plan.Spec.Network.IsFlannel() ? $"ssh {plan.Name} {node} -- sudo systemctl restart flanneld" : restart(node, "cilium");

    public static Condition NoAdmission(TrafficPath path)
    {
        const string Work = "Repair or delete the admission webhook or policy that refuses pods.";
        return (SubjectOf(path) with { Webhook = Refusals.WebhookIn(path.Detail) })
            .Fails("New pods are refused", $"The admission of a new pod in '{path.To}' fails: {path.Detail.TrimEnd('.')}.")
            .Advise(Work, Remedy.Work(Remedy.WebhookDown, Work));
    }

    /// <summary>Null if the node's own state explains nothing. The paths are its failing ones to and from other nodes.</summary>
    public Condition? FromEvidence(string node, List<TrafficPath> paths)
    {
        var facts = reading.Nodes[node];
        if (facts.NotForwarding.Count > 0 && (plan.Spec.Network.IsFlannel() || paths.Count > 0))
            return NoForwarding(node, facts.NotForwarding);
        if (facts.IsConntrackFull())
            return FullConntrack(node, facts);
        if (facts.LacksSourcePorts)
            return NoSourcePorts(node);
        if (paths.Count == 0)
            return null;

        var fault = Between(node, paths);
        if (facts.IsSilent)
            return reading.IsReached(node) ? null : Silent(fault);
        if (facts.DroppingRules.Count > 0)
            return Firewall(fault, facts.DroppingRules);
        if (facts.RejectingRoutes.Count > 0)
            return Rejected(fault, facts.RejectingRoutes);
        if (fault.Part == PodNetwork && plan.Spec.Network.IsFlannel() && facts.Routes < Math.Max(1, _usualRoutes))
            return Try(Because(fault, "The node lacks routes of flanneld."), RestartNetwork(node));
        if (!(facts.Mtu < _usualMtu) || !paths.Exists(path => path.Kind == PathKinds.FullSize && IsOnlyOfSize(path)))
            return null;

        var small = Between(node, paths.FindAll(path => path.Kind == PathKinds.FullSize));
        var cause = $"The MTU of its interface {facts.Link} is {facts.Mtu}, and that of other nodes is {_usualMtu}.";
        return Try(Because(small, cause), On(node, $"ip link set {facts.Link} mtu {_usualMtu}"));

        bool IsOnlyOfSize(TrafficPath large) =>
            !paths.Exists(path => path.Kind == PathKinds.Pod && path.From == large.From && path.To == large.To);
    }

    /// <summary>Without a node, the pattern fits no single one.</summary>
    public Condition CutOff(string? node, List<TrafficPath> paths)
    {
        var fault = Between(node, paths);
        var filtered = Because(fault, "A security group or a firewall may drop the packets.");
        if (node is null)
            return Try(filtered, Bootstrap);
        if (fault.Part == NodeToNode)
            return Try(filtered, Bootstrap, Reboot(node));

        // The nodes of a role share their security group.
        var peers = plan.FindNode(node)?.Role == NodeRole.Master ? plan.Masters : plan.Workers;
        return peers.Any(peer => reading.IsReached(peer.Name, PathKinds.Pod))
            ? Try(fault, RestartNetwork(node), Bootstrap, Reboot(node))
            : Try(filtered, Bootstrap, RestartNetwork(node));
    }

    /// <summary>The probe's pods reach each other, but these paths to other pods fail.</summary>
    public Condition MissedPods(string node, List<TrafficPath> paths)
    {
        var cause = $"The pod network fails on '{node}' for some pods. {paths[0].Detail}";
        var fault = Subject(PodNetwork, node).Fails("Some pods are cut off", cause);
        var facts = reading.Nodes.GetValueOrDefault(node) ?? new();
        if (facts.RejectingRoutes.Count > 0)
            return Rejected(fault, facts.RejectingRoutes);
        if (facts.DroppingRules.Count > 0)
            return Firewall(fault, facts.DroppingRules);
        if (paths[0].To != node)
            return Try(fault, RestartNetwork(node), Reboot(node));

        const string Work = "Delete the pod with `kubectl delete pod`, so that its successor gets a new network.";
        var replace = Remedy.Work(Remedy.Always, Work);
        if (Reboot(node) is not { } reboot)
            return fault.Advise(Work, replace);

        return fault.Advise($"{Work} If that does not help, try {Hint.Of(reboot)}.", replace, Remedy.Run(StillFails, reboot));
    }

    /// <summary>Without a node, the path fails everywhere.</summary>
    public Condition NoService(string? node, TrafficPath path)
    {
        var (title, symptom) = path.Kind switch
        {
            PathKinds.Service => ("Services do not answer", "The rules of kube-proxy do not lead to Services"),
            PathKinds.NewEndpoint => ("Services miss new pods", "The rules of kube-proxy do not lead to a new pod"),
            PathKinds.Hairpin => ("Pods do not reach themselves", "A pod does not reach itself through its Service"),
            PathKinds.Api => ("Pods do not reach the API", "Pods do not reach the Kubernetes API"),
            PathKinds.Dns => ("DNS fails", "The DNS Service of CoreDNS does not resolve names"),
            PathKinds.Ingress => ("Ingress fails", "The ingress controller does not answer at port 80"),
            _ => ("DNS fails", $"The DNS Service does not answer on the path '{NetworkMatrix.Find(path.Kind)?.Label}'"),
        };
        var place = node is null ? "any node" : $"'{node}'";
        var fault = Subject(PartOf(path), node).Fails(title, $"{symptom} on {place}: {path.Detail}.");
        if (node is null)
            return Try(fault, Bootstrap);

        var facts = reading.Nodes.GetValueOrDefault(node) ?? new();
        if (facts.DroppingRules.Count > 0)
            return Firewall(fault, facts.DroppingRules);
        if (facts.LacksKubeProxy)
            return Try(Because(fault, "kube-proxy does not run there."), Bootstrap);

        if (path.Kind == PathKinds.Hairpin && facts.WithoutHairpin.Count > 0)
            return NoHairpin(fault, facts.WithoutHairpin);

        // The kubelet starts it again. It keeps an empty chain of an endpoint, which a reboot removes.
        var restartProxy = restart(node, StaticPods.KubeProxy);
        return fault.Part switch
        {
            Api => Try(fault, RestartNetwork(node), Bootstrap),
            // A restart of haproxy refuses requests, and the fault may be behind it.
            TrafficParts.Ingress => Try(fault, Bootstrap, restart(node, StaticPods.Haproxy), restartProxy),
            _ => Try(fault, restartProxy, Bootstrap, Reboot(node)),
        };
    }

    /// <summary>Null unless rules of the fault's node have dropped packets during the tests.</summary>
    public Condition? OfFirewall(Condition fault)
    {
        var rules = reading.Nodes.GetValueOrDefault(fault.Node ?? "")?.DroppingRules ?? [];
        return rules.Count > 0 ? Firewall(fault, rules) : null;
    }

    public Condition DnsServers(List<TrafficPath> paths)
    {
        var name = $"kubernetes.default.svc.{plan.Spec.Kubernetes.ClusterDomain}";
        var pods = Names(paths.Select(path => $"'{path.To}'"));
        var fault = Subject(Dns, node: null).Fails("DNS fails", $"CoreDNS does not resolve {name} in {pods}: {paths[0].Detail}.");
        if (reading.Paths.Any(path => path is { Kind: PathKinds.DnsServer, Result: TrafficPath.Works }))
            return Try(fault, restart(paths[0].From, paths[0].To), Bootstrap);

        return Try(Because(fault, "Its Corefile may be wrong. CoreDNS loads a corrected one within two minutes."), Bootstrap);
    }

    public Condition NoSandbox(TrafficPath path)
    {
        var cause = $"The CNI plugins on '{path.From}' give new pods no network: {path.Detail}.";

        // A file that a bootstrap would restore has a finding of its own. flanneld writes the others when it starts.
        return Try(SubjectOf(path).Fails("New pods do not start", cause), RestartNetwork(path.From), Bootstrap);
    }

    public Condition NoAddresses(string node)
    {
        // Each file names the sandbox that has the address.
        const string Release = "pods=$(sudo crictl pods -q) && "
            + "sudo grep -rLF \"$pods\" --exclude=l* /var/lib/cni/networks/cbr0 | sudo xargs -r rm";
        var release = new Hint("ssh", plan.Name, node, "--", Release);
        return Subject(Cni, node)
            .Fails("New pods do not start", $"All pod addresses of '{node}' are reserved.")
            .Advise($"{release} releases those of pods that no longer exist.", new Remedy(Remedy.Always, null, [release.Arguments]));
    }

    /// <summary>The median.</summary>
    private static int Usual(TrafficReading reading, Func<NodeNetwork, int?> value)
    {
        var values = reading.Nodes.Values.Select(value).OfType<int>().Order().ToList();
        return values.ElementAtOrDefault(values.Count / 2);
    }

    /// <summary>The lowest layer that fails names the part.</summary>
    private static Condition Between(string? node, List<TrafficPath> paths)
    {
        var part = new[] { NodeToNode, PodNetwork, Mtu }.First(paths.Select(PartOf).Contains);
        var (title, symptom) = part switch
        {
            NodeToNode => ("Nodes do not reach each other", "The node network fails"),
            PodNetwork => ("Pods are cut off", "The pod network fails"),
            _ => ("Large packets are lost", "Packets of the full MTU are lost"),
        };
        var others = paths.SelectMany(path => new[] { path.From, path.To }).Except([node]).ToList();
        var ends = (node, others.Count) switch
        {
            (null, _) => "between " + Names(others.Select(name => $"'{name}'")),
            (_, 0) => $"on '{node}'",
            (_, 1) => $"between '{node}' and one other node",
            _ => $"between '{node}' and {others.Count} other nodes",
        };
        var fault = Subject(part, node).Fails(title, $"{symptom} {ends}.");
        var cells = paths.Select(path => NetworkMatrix.Find(path.Kind)).OfType<NetworkCell>().Distinct().ToList();
        if (cells.Count == 0 || cells.Exists(cell => cell.IsOfGate))
            return fault;

        var labels = Names(cells.Select(cell => $"'{cell.Label}'"));
        return Because(fault, $"Only these paths fail: {labels}.");
    }

    private static Condition Silent(Condition fault) => Because(fault, "The node does not answer over SSH either.")
        .Advise("Check its instance in Exoscale's portal, and start it if it is stopped.", Remedy.StartMachine);

    private static string Names(IEnumerable<string> names)
    {
        var all = names.Order(StringComparer.Ordinal).ToList();
        var first = string.Join(", ", all.Take(MostNames));
        return all.Count > MostNames ? $"{first} and {all.Count - MostNames} more" : first;
    }

    private static Condition Because(Condition fault, string evidence) => fault with { Cause = $"{fault.Cause} {evidence}" };

    private static Condition NoSourcePorts(string node)
    {
        const string Work = "Check the node's sysctls net.ipv4.ip_local_port_range and net.ipv4.ip_local_reserved_ports. "
            + "If they leave enough ports, `ss -tanp` there shows which program holds them.";
        var cause = $"Programs on '{node}' get no source port for new connections: {NodeNetwork.NoSourcePort}.";
        return Subject(SourcePorts, node).Fails("A node has no free ports", cause).Advise(Work, Remedy.Work(Remedy.Always, Work));
    }

    /// <summary>Advises the commands in their order. Those that are null do not apply.</summary>
    private Condition Try(Condition fault, params string?[] commands)
    {
        var known = commands.OfType<string>().DefaultIfEmpty(Bootstrap).ToList();
        var (first, later) = (known[0], known[1..]);
        fault = fault.Advise($"Run {Hint.Of(first)}.", Remedy.Run(Remedy.Always, first));
        if (later.Count == 0)
            return fault;

        var listed = HintedText.Join(", then ", later.Select(Hint.Of));
        return fault.AdviseAlso($"If that does not help, try {listed}.", later.ConvertAll(command => Remedy.Run(StillFails, command)));
    }

    private Condition NoForwarding(string node, IReadOnlyList<string> links)
    {
        // ip_forward sets all interfaces. In the name of a sysctl, a slash stands for a dot.
        List<string> names = links.Contains("all")
            ? ["net.ipv4.ip_forward"]
            : [.. links.Select(link => $"net.ipv4.conf.{link.Replace('.', '/')}.forwarding")];
        var cause = $"The pod network fails on '{node}', because forwarding is off in the sysctl {Names(names)}.";
        var assignments = string.Join(' ', names.Select(name => $"{name}=1"));
        var fault = Try(Subject(PodNetwork, node).Fails("Pods are cut off", cause), On(node, $"sysctl -q -w {assignments}"));

        var isInSpec = plan.FindNode(node)?.Pool.Sysctls.Keys.Intersect(names).Any() == true;
        if (!isInSpec)
            return fault;

        return fault.AdviseAlso("Then remove the sysctl from the spec, and apply it.");
    }

    private Condition NoHairpin(Condition fault, IReadOnlyList<string> ports)
    {
        var commands = ports.Select(port => On(fault.Node!, $"ip link set dev {port} type bridge_slave hairpin on")).ToList();
        var listed = HintedText.Join(" and ", commands.Select(Hint.Of));
        return Because(fault, "The hairpin mode of its bridge is off.").Advise($"Run {listed}.", Remedy.Run(Remedy.Always, commands));
    }

    private Condition FullConntrack(string node, NodeNetwork facts)
    {
        const long KubeProxysLeast = 131072;
        var cause = $"The conntrack table of '{node}' has {facts.Connections} of {facts.MostConnections} entries. "
            + "A full table drops new connections. The flag conntrack-min of kube-proxy sets its size.";
        var size = Math.Max(KubeProxysLeast, 2L * facts.MostConnections);
        var fault = Subject(Conntrack, node).Fails("A conntrack table is full", cause);
        return Try(fault, On(node, $"sysctl -q -w net.netfilter.nf_conntrack_max={size}"));
    }

    private Condition Firewall(Condition fault, IReadOnlyList<string> rules)
    {
        var explained = Because(fault, "During the test, iptables rules on this node dropped, untracked or translated packets.");
        var commands = rules.Select(rule => rule.Split(' ', 2)).Select(rule => On(fault.Node!, $"iptables -t {rule[0]} -D {rule[^1]}"));
        return AdviseDeletion(explained, "rules", rules, commands);
    }

    private Condition Rejected(Condition fault, IReadOnlyList<string> routes)
    {
        var explained = Because(fault, "A route on this node rejects the packets.");
        return AdviseDeletion(explained, "routes", routes, routes.Select(route => On(fault.Node!, $"ip route del {route}")));
    }

    private static Condition AdviseDeletion(Condition fault, string kind, IReadOnlyList<string> items, IEnumerable<string> commands)
    {
        // The text comes from the node, and must not reach a shell unless it is plain.
        if (!items.All(item => item.All(letter => char.IsAsciiLetterOrDigit(letter) || " -_.,:/!".Contains(letter))))
        {
            var quoted = Names(items.Select(item => $"'{item}'"));
            return fault.Advise($"Delete {quoted}.", Remedy.Work(Remedy.Always, $"Delete the node's {kind} that harm the packets."));
        }

        var listed = HintedText.Join(" and ", commands.Select(Hint.Of));
        return fault.Advise($"Unless you need these {kind}, run {listed}.", Remedy.Run(Remedy.Always, commands));
    }

    private string On(string node, string command) => $"ssh {plan.Name} {node} -- sudo {command}";

    private string? RestartNetwork(string node) => NetworkRestartOf(plan, node, restart);

    /// <summary>Null for a master, whose reboot could cost the quorum.</summary>
    private string? Reboot(string node) => plan.FindNode(node)?.Role == NodeRole.Worker ? On(node, "systemctl reboot") : null;
}
