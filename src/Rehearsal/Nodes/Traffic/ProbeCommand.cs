using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Commands;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Traffic;

/// <summary>Answers the script of the traffic probe. A Service fails if any of its backends does.</summary>
internal sealed class ProbeCommand(SimulatedMachine machine, string podUid, string dnsName)
{
    private static readonly string[] ToEnterPod = ["grep", "nsenter", "ip"];
    private static readonly string[] Unreachable = ["192.0.2.", "198.51.100.", "203.0.113."];

    private NetworkStack Stack => machine.Network;

    private Registry? Objects => Stack.Cluster?.Objects;

    private bool IsInPod => machine.Containers.Find(podUid) is not null && !ToEnterPod.Any(machine.Programs.Lacks);

    private bool CanSend => !IsInPod || !Stack.NotForwarding.Any();

    private JsonObject? DnsSettings => Objects?.Find("configmaps", "kube-system", "coredns");

    public CommandResult Run(IEnumerable<string> tests)
    {
        Strike();
        var results = tests.Select(test => $"{test} {ResultOf(test.Split(','))}");
        return Ok(string.Join('\n', Facts().Concat(results)));
    }

    private string ResultOf(string[] test)
    {
        if (ProgramsOf(test[0]).FirstOrDefault(machine.Programs.Lacks) is { } missing)
            return $"3 {missing}";

        if (Stack.LacksSourcePorts && test[0] is "service" or "webhook" or "new-endpoint")
            return "2 socat 1 E connect(5, AF=2, 16): Cannot assign requested address";
        if (Stack.LacksSourcePorts && test[0] is "node" or "ingress" or "route" or "dns-server")
            return "1";
        if (test is ["route", var worker, _])
            return Route(worker);
        if (test is ["pod-source", ..])
            return Stack.Has(NetworkFault.MasqueradedPods) ? "1\ndrops nat POSTROUTING -j MASQUERADE" : "0";
        if (Stack.Discards(test[1]))
            return $"1\nrejects blackhole {Stack.Blackhole}";

        return Passes(test) ? "0" : "1";
    }

    private string Route(string worker)
    {
        if (Stack.GivesAwayPort(80))
            return "1 status 404";

        var request = new IngressRequest(machine, "probe.masterplan.invalid");
        var answer = request.Send(new($"http://{worker}/health"));
        return answer.ExitCode switch
        {
            0 => "0",
            22 => $"1 status {answer.Error.Trim()[^3..]}",
            _ => "1",
        };
    }

    private string[] ProgramsOf(string kind)
    {
        var toEnter = podUid.Length > 0 ? ToEnterPod : [];
        return kind switch
        {
            "node" or "ingress" or "ingress-address" or "route" => ["curl"],
            "pod" => [.. toEnter, "ping", "socat"],
            "real-pod" => [.. toEnter, "ping"],
            "pod-udp" or "loopback" or "hairpin" => [.. toEnter, "socat"],
            "pod-source" => [.. toEnter, "socat", "conntrack"],
            "own-pod" => ["ping"],
            "full-size" => [.. toEnter, "ip", "ping"],
            "api" or "outbound" or "pod-node" => [.. toEnter, "curl"],
            "dns" or "dns-tcp" or "each-dns" => [.. toEnter, "dig"],
            "dns-server" or "node-dns" or "node-dns-tcp" or "outside-name" => ["dig"],
            _ => ["socat"],
        };
    }

    private IEnumerable<string> Facts()
    {
        foreach (var program in machine.Programs.Missing)
            yield return InstalledPrograms.LineOf(program);
        if (!machine.Programs.Lacks("ip"))
        {
            yield return "link eth0";
            yield return Stack.Has(NetworkFault.SmallMtu) ? "mtu 1300" : $"mtu {NetworkStack.UsualMtu}";
            yield return Stack.HasRoutes ? "routes 1" : "routes 0";
        }

        yield return "connections 500\nmost-connections 131072";
        if (IsInPod)
            yield return $"pod {podUid}";
        if (!Stack.Runs("kube-proxy") && !machine.Programs.Lacks("socat"))
            yield return "kube-proxy stopped";
        if (Stack.Has(NetworkFault.DroppedVxlan))
            yield return $"drops raw PREROUTING -p udp -m udp --dport {Stack.VxlanPort} -j DROP";
        if (Stack.Has(NetworkFault.NoHairpin))
            yield return "no-hairpin veth0";
        foreach (var link in Stack.NotForwarding)
            yield return $"no-forwarding {link}";
    }

    private bool Passes(string[] test) => test switch
    {
        ["node", var address, _] => machine.World.Network.At(address) is { IsUp: true } other && Admits(machine, other, "tcp", 10250),
        ["pod" or "pod-udp" or "real-pod", var address, var node] => CanSend && ReachesPod(node, address),
        ["own-pod" or "local-pod" or "loopback" or "pod-node", ..] => true,
        ["each-dns", var address, var node] => CanSend && ReachesPod(node, address) && Resolves(),
        ["full-size", _, var node] => CanSend && ReachesPodsOn(node) && HaveFullMtu(machine, MachineOf(node)!),
        ["webhook" or "node-pod" or "node-pod-udp", _, var node] => ReachesPodsOn(node),
        ["service" or "new-endpoint", ..] => Stack.HasServiceRules,
        ["hairpin", ..] => CanSend && Stack.HasServiceRules && !Stack.Has(NetworkFault.NoHairpin),
        ["api", ..] => CanSend && Stack.HasServiceRules,
        ["outbound", var address, var node] =>
            CanSend && !Stack.Has(NetworkFault.LostMasquerading) && Passes(["node", address, node]),
        ["node-dns" or "node-dns-tcp", ..] => ReachesService("kube-system", "kube-dns") && Resolves(),
        ["dns" or "dns-tcp", ..] => CanSend && ReachesService("kube-system", "kube-dns") && Resolves(),
        ["dns-server", ..] => Stack.Runs("coredns") && Resolves(),
        ["outside-name", ..] => Stack.Runs("coredns") && Forwards(),
        ["ingress", ..] => Stack.Runs("haproxy") && (Stack.Runs("traefik") || ReachesService("nginx-ingress", "nginx-ingress")),
        ["ingress-address", var url, _] => Behind(new(url)).Any(IngressRequest.Listens),
        ["load-balancer", var address, var service] =>
            Behind(new($"tcp://{address}")).Any() && Passes(["backend", address, service]),
        ["backend" or "node-port" or "pod-port", _, var id] when id.Split('/') is [var scope, var name] =>
            Objects?.Find("pods", scope, name) is not null || ReachesService(scope, name),
        _ => throw new ArgumentException($"a simulated node does not know the test '{test[0]}'"),
    };

    private static bool HaveFullMtu(params SimulatedMachine[] ends) => !ends.Any(end => end.Network.Has(NetworkFault.SmallMtu));

    private IEnumerable<SimulatedMachine> Behind(Uri url) => IngressRequest.MachinesAt(machine, url);

    private bool ReachesPod(string? node, string? address) =>
        ReachesPodsOn(node) && !Stack.Discards(address) && (node == machine.Name || !MachineOf(node)!.Network.Discards(address));

    private bool ReachesPodsOn(string? node)
    {
        if (node == machine.Name)
            return true;

        var ofCilium = Objects?.Find("configmaps", "kube-system", "cilium-config").Text("data", "tunnel-port");
        var port = ofCilium is null ? Stack.VxlanPort : int.Parse(ofCilium);
        return MachineOf(node) is { Network.CarriesPods: true } other && Stack.HasTunnel && Stack.AgreesWith(other)
            && Passes(machine, other) && Passes(other, machine);

        bool Passes(SimulatedMachine from, SimulatedMachine to) => !from.Network.WireGuard.SendsPlainText || Admits(from, to, "udp", port);
    }

    private bool ReachesService(string scope, string name)
    {
        if (!Stack.HasServiceRules || Objects?.Find("services", scope, name) is not { } service)
            return false;

        var backends = Objects.Find("endpointslices", scope, service.Name()).Items("endpoints")
            .Where(endpoint => endpoint.Flag("conditions", "ready"))
            .ToList();
        return backends.Count > 0
            && backends.TrueForAll(endpoint => ReachesPod(endpoint.Text("nodeName"), endpoint.Texts("addresses").FirstOrDefault()));
    }

    private bool Resolves() =>
        DnsSettings.Text("data", "Corefile")?.Contains($"kubernetes {dnsName.Split(".svc.", 2)[1]} ", StringComparison.Ordinal) == true;

    /// <summary>The node's resolver always answers. Other resolvers do so unless their address is reserved for documentation.</summary>
    private bool Forwards()
    {
        var rule = (DnsSettings.Text("data", "Corefile") ?? "").Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .FirstOrDefault(words => words is ["forward", ".", _, ..]);
        var resolvers = rule?.Skip(2).TakeWhile(word => word != "{") ?? [];
        return !Stack.NotForwarding.Any() && !Stack.Has(NetworkFault.LostMasquerading)
            && resolvers.Any(resolver => !Unreachable.Any(block => resolver.StartsWith(block, StringComparison.Ordinal)));
    }

    /// <summary>Security groups do not apply in a private network.</summary>
    private bool Admits(SimulatedMachine from, SimulatedMachine to, string protocol, int port) =>
        AddressOf(to.Name) != to.Address || to.Hardware.PrivateAddresses.Contains(to.Address)
        || machine.World.Network.Admits(from.Id, to.Id, protocol, port);

    private string AddressOf(string? node) => Objects?.Find("nodes", "", node ?? "").Items("status", "addresses")
        .FirstOrDefault(address => address.Text("type") == "InternalIP").Text("address") ?? "";

    private SimulatedMachine? MachineOf(string? node) => machine.World.Network.At(AddressOf(node));

    /// <summary>Each fault strikes once when it is switched on, so that its remedy helps.</summary>
    private void Strike()
    {
        var faults = machine.World.Faults;
        if (faults.IsOn(FaultNames.LostRoutes))
        {
            var last = MachineOf(Objects?.List("nodes").Select(node => node.Name()).Max(StringComparer.Ordinal));
            if (last is not null && faults.Strikes(FaultNames.LostRoutes, "", chance: 1, atMost: 1))
                last.Network.Set(NetworkFault.LostRoutes);
        }

        if (DnsSettings is { } settings && faults.Strikes(FaultNames.DnsTypo, "", chance: 1, atMost: 1))
        {
            var wrong = settings.Text("data", "Corefile")?.Replace("kubernetes ", "kubernetes x", StringComparison.Ordinal);
            Objects!.Change("configmaps", settings, value => value.Make("data")["Corefile"] = wrong);
        }
    }
}
