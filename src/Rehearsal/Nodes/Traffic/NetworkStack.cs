using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Commands;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Traffic;

/// <summary>A reboot clears each of them.</summary>
internal enum NetworkFault
{
    LostRoutes,
    DroppedVxlan,
    SmallMtu,
    LostServiceRules,
    LostMasquerading,

    /// <summary>kube-proxy has emptied an endpoint's chain, and the endpoint returns while kube-proxy restarts.</summary>
    FlappingEndpoint,

    /// <summary>A new kube-proxy has kept that chain. Further restarts keep it too.</summary>
    EmptyChain,

    /// <summary>The empty chain has another name, so the next kube-proxy writes the rule.</summary>
    RenamedChain,

    /// <summary>WireGuard's devices are gone.</summary>
    LostTunnel,

    /// <summary>The CNI plugin has lost its list of addresses, and gives new pods those of running pods.</summary>
    ForgottenAddresses,

    /// <summary>The bridge returns no packet to the pod that has sent it.</summary>
    NoHairpin,

    /// <summary>A rule gives all packets of pods the node's address, also those for other pods.</summary>
    MasqueradedPods,
}

/// <summary>One machine's part of the data plane. Unlike on a real node, routes and rules end with the program that wrote them.</summary>
internal sealed class NetworkStack(SimulatedMachine machine)
{
    internal const int UsualMtu = 1500;

    /// <summary>No probe uses this port of CoreDNS.</summary>
    internal const string Chain = "endpoint-5OJB2KTY-kube-system/kube-dns/tcp/dns-tcp__10.244.1.2/53";

    private const string PortFile = "/run/flannel/vxlan-port";

    private const string BlackholeFile = "/run/network-faults/blackhole";

    private const string LoopbackFile = "/run/loopback-address";

    private static readonly string[] Links = ["all", "eth0", "flannel.1", "cni0"];

    public WireGuard WireGuard { get; } = new(machine);

    /// <summary>False while packets of any size between its pods and other nodes are lost.</summary>
    public bool CarriesPods => HasTunnel && !NotForwarding.Any();

    public bool AcceptsIngress => machine.IsUp && machine.Ports.ListenerAt(machine.Address, 80) is not null;

    /// <summary>Whether the programs run that keep its routes and the rules of its Services up to date.</summary>
    public bool RoutesServices => machine.Containers.IsRunning && RunsPodNetwork && Runs("kube-proxy");

    /// <summary>Whether kube-proxy has started, and keeps the rules of Services up to date.</summary>
    public bool FollowsEndpoints => machine.Ports.All.Any(listener => listener.Process == "kube-proxy");

    public DateTimeOffset? KubeletStartedAt { get; private set; }

    /// <summary>The range of a route that discards packets. A reboot clears it.</summary>
    public string? Blackhole
    {
        get => machine.Disk.ReadText(BlackholeFile) is { Length: > 0 } range ? range : null;
        set => machine.Disk.WriteText(BlackholeFile, value ?? "");
    }

    /// <summary>The address with the label lo:ingress. Empty if there is none.</summary>
    public string LoopbackAddress
    {
        get => machine.Disk.ReadText(LoopbackFile) ?? "";
        private set => machine.Disk.WriteText(LoopbackFile, value);
    }

    internal bool LacksSourcePorts => new KernelCommands(machine).ValueOf("net.ipv4.ip_local_reserved_ports") == "32768-60999";

    private bool RunsPodNetwork => machine.Units.IsActive("flanneld.service") || Runs("cilium-agent");

    /// <summary>The cluster that its kubelet joined last.</summary>
    internal ApiCluster? Cluster { get; set; }

    internal int VxlanPort
    {
        get => int.Parse(machine.Disk.ReadText(PortFile) ?? "8472");
        set => machine.Disk.WriteText(PortFile, $"{value}");
    }

    internal bool HasRoutes => !Has(NetworkFault.LostRoutes) && RunsPodNetwork;

    internal bool HasTunnel => machine.IsUp && HasRoutes && !Has(NetworkFault.DroppedVxlan) && !HasBrokenVersion;

    internal bool HasServiceRules => Runs("kube-proxy") && !Has(NetworkFault.LostServiceRules);

    public IEnumerable<string> NotForwarding => Links.Where(link =>
        new KernelCommands(machine).ValueOf($"net.ipv4.conf.{link.Replace('.', '/')}.forwarding") == "0");

    public bool HasBrokenVersion => machine.World.VersionsThatCutOffPods.Any(version =>
        version == new FlatcarUpdates(machine.Disk).Running || version == $"v{machine.Artifacts.VersionOf("/opt/bin/kubelet")}");

    public bool Has(NetworkFault fault) => machine.Disk.IsFile(FileOf(fault));

    public void Set(NetworkFault fault, bool isOn = true)
    {
        if (isOn)
            machine.Disk.WriteText(FileOf(fault), "");
        else if (Has(fault))
            machine.Disk.Delete(FileOf(fault));
    }

    /// <summary>Whether WireGuard lets the pods of the two machines talk, with or without a tunnel.</summary>
    public bool AgreesWith(SimulatedMachine other) => other == machine
        || (WireGuard.PassageTo(other) is Passage.PlainText or Passage.Encrypted
            && other.Network.WireGuard.PassageTo(machine) is Passage.PlainText or Passage.Encrypted);

    public bool Discards(string? address) =>
        Blackhole is { } range && IPAddress.TryParse(address, out var target) && IPNetwork.Parse(range).Contains(target);

    /// <summary>The host port of a pod gets the connections before any program of the node.</summary>
    public bool GivesAwayPort(int port) => machine.Containers.Pods
        .Where(worker => !worker.Pod.Flag("spec", "hostNetwork") && worker.Containers.Any(container => container.State == "running"))
        .SelectMany(worker => worker.Pod.Items("spec", "containers"))
        .Any(container => container.Items("ports").Any(one => one.Number("hostPort") == port));

    public bool Runs(string container) =>
        machine.Containers.Pods.Any(pod => pod.Containers.Any(one => one.Name == container && one.State == "running"));

    /// <summary>A program writes its routes or rules at its start.</summary>
    internal void NoteStart(string program)
    {
        if (program is "flanneld" or "cilium-agent")
        {
            Set(NetworkFault.LostRoutes, isOn: false);
            Set(NetworkFault.LostMasquerading, isOn: false);
        }

        if (program is "kubelet")
            KubeletStartedAt = machine.World.Now;
        if (program is not "kube-proxy")
            return;

        var keepsChain = Has(NetworkFault.EmptyChain) && !Has(NetworkFault.RenamedChain) && !Has(NetworkFault.LostServiceRules);
        Set(NetworkFault.EmptyChain, keepsChain || Has(NetworkFault.FlappingEndpoint));
        Set(NetworkFault.FlappingEndpoint, isOn: false);
        Set(NetworkFault.RenamedChain, isOn: false);
        Set(NetworkFault.LostServiceRules, isOn: false);
    }

    /// <summary>The commands that change the network. Null for all others.</summary>
    internal CommandResult? Run(string[] argv)
    {
        switch (argv)
        {
            case ["/usr/bin/ip", "address", "replace", var range, "dev", "lo", "scope", "host", "label", "lo:ingress"]:
                LoopbackAddress = $"{IPNetwork.Parse(range).BaseAddress}";
                return Ok();
            case ["/usr/bin/ip", "address", "flush", "dev", "lo", "label", "lo:ingress"]:
                LoopbackAddress = "";
                return Ok();
            case ["ip", "link", "del" or "delete", "flannel.1"]:
                Set(NetworkFault.LostRoutes);
                return Ok();
            case ["ip", "link", "set", "eth0", "mtu", var size] when int.TryParse(size, out var mtu):
                Set(NetworkFault.SmallMtu, mtu < UsualMtu);
                return Ok();
            case ["ip", "link", "set", "dev", "veth0", "type", "bridge_slave", "hairpin", var mode]:
                Set(NetworkFault.NoHairpin, mode == "off");
                return Ok();
            case ["ip", "route", "add", "blackhole", var range] when IPNetwork.TryParse(range, out _):
                Blackhole = range;
                return Ok();
            case ["ip", "route", "del" or "delete", "blackhole", var range] when range == Blackhole:
                Blackhole = null;
                return Ok();
            case ["rm", "-rf", "/var/lib/cni/networks/cbr0"]:
                Set(NetworkFault.ForgottenAddresses);
                return Ok();
            case ["nft", "delete", "table", "ip", "kube-proxy"]:
                Set(NetworkFault.LostServiceRules);
                return Ok();
            case ["crictl", "exec", _, "nft", "rename", "chain", "ip", "kube-proxy", Chain, _] when Has(NetworkFault.EmptyChain):
                Set(NetworkFault.RenamedChain);
                return Ok();
            default:
                return RunIptables(argv) ?? WireGuard.Run(argv);
        }
    }

    private CommandResult? RunIptables(string[] argv)
    {
        switch (argv)
        {
            case ["iptables", "-t", "raw", "-I" or "-A" or "-D", "PREROUTING", .., var port, "-j", "DROP"] when port == $"{VxlanPort}":
                Set(NetworkFault.DroppedVxlan, !argv.Contains("-D"));
                return Ok();
            case ["iptables", "-t", "nat", "-I" or "-D", "POSTROUTING", "-j", "MASQUERADE"]:
                Set(NetworkFault.MasqueradedPods, !argv.Contains("-D"));
                return Ok();
            default:
                return null;
        }
    }

    private static string FileOf(NetworkFault fault) => $"/run/network-faults/{fault}";
}
