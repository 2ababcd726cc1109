using System.Text.Json.Nodes;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Processes;
using Masterplan.StandIns.Etcd;

namespace Masterplan.StandIns.Network;

/// <summary>
/// Stands in for flanneld: reads the network from etcd, leases a subnet, brings up vxlan and keeps the ways to the other nodes' subnets.
/// </summary>
internal static class FlanneldStandIn
{
    private static readonly TimeSpan LeaseLength = TimeSpan.FromHours(24);

    public static async Task RunAsync(ProgramStart start, CancellationToken stop)
    {
        var flags = ProgramFlags.Parse(start);
        var etcd = new Etcdctl(flags);
        var prefix = flags["etcd-prefix"] ?? "/coreos.com/network";
        var address = flags.Need("public-ip");
        using var leased = new CancellationTokenSource();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, leased.Token);
        Lease? lease = null;
        try
        {
            await Loop.RunAsync("Couldn't fetch network config", TimeSpan.FromSeconds(1), async _ =>
            {
                lease = await TakeAsync(etcd, prefix, address);
                await leased.CancelAsync();
            }, either.Token);
        }
        catch (OperationCanceledException) when (lease is not null)
        {
            // It has its subnet.
        }

        using var health = HealthPort.Open(
            flags["healthz-ip"] ?? "0.0.0.0", int.Parse(flags["healthz-port"] ?? "0"), null, () => (200, "flanneld is running"));
        await WriteAsync(flags["subnet-file"] ?? "/run/flannel/subnet.env", lease!, flags.Is("ip-masq"));
        Notify.Ready();
        await FollowAsync(etcd, prefix, lease!, stop);
    }

    private static async Task<Lease> TakeAsync(Etcdctl etcd, string prefix, string address)
    {
        var found = await etcd.RunAsync(null, "get", $"{prefix}/config");
        var network = found.Items("kvs").Select(key => JsonNode.Parse(EtcdClient.Decode(key.Text("value")))).FirstOrDefault()
            ?? throw new HttpRequestException($"100: Key not found ({prefix}/config)");
        var mac = await Vxlan.MakeAsync(address, (int)(network.Number("Backend", "Port") ?? 8472));
        var (_, keys) = await etcd.RangeAsync($"{prefix}/subnets");
        var taken = keys.Select(key => Lease.Read(EtcdClient.Decode(key.Text("key")), EtcdClient.Decode(key.Text("value")))).ToList();
        var subnet = taken.Find(other => other.Address == address)?.Subnet ?? Free(network.Text("Network")!, taken);
        var lease = new Lease(subnet, address, mac) { Network = network.Text("Network")! };
        var granted = await etcd.RunAsync(null, "lease", "grant", $"{(long)LeaseLength.TotalSeconds}");
        var key = $"{prefix}/subnets/{subnet.Replace('/', '-')}";

        // An empty line ends the comparisons, and a second one would end the requests for their success.
        var isFree = taken.Exists(other => other.Address == address) ? "" : $"create(\"{key}\") = \"0\"\n";
        var answer = await etcd.RunAsync(
            $"{isFree}\nput {key} {Etcdctl.Quoted(lease.Value)} --lease={granted.Number("ID"):x}\n\n\n", "txn");
        if (!answer.Flag("succeeded"))
            throw new HttpRequestException($"subnet {subnet} was taken by another node at the same moment");
        await Vxlan.AddressAsync(lease);
        return lease;
    }

    private static string Free(string network, List<Lease> taken)
    {
        var octets = network.Split('.');
        return Enumerable.Range(1, 254)
            .Select(number => $"{octets[0]}.{octets[1]}.{number}.0/24")
            .First(subnet => !taken.Exists(other => other.Subnet == subnet));
    }

    private static async Task WriteAsync(string path, Lease lease, bool masquerades)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var first = lease.Subnet.Replace(".0/", ".1/", StringComparison.Ordinal);
        await File.WriteAllTextAsync(
            path + ".new",
            $"""
            FLANNEL_NETWORK={lease.Network}
            FLANNEL_SUBNET={first}
            FLANNEL_MTU={Vxlan.Mtu}
            FLANNEL_IPMASQ={(masquerades ? "true" : "false")}

            """);
        File.Move(path + ".new", path, overwrite: true);
        if (masquerades)
            await MasqueradeAsync(lease.Network);
    }

    /// <summary>With iptables, as flanneld does. The node's nft crashes on the table of a real kube-proxy.</summary>
    private static async Task MasqueradeAsync(string network)
    {
        string[] rule = ["POSTROUTING", "-t", "nat", "-s", network, "!", "-d", network, "-j", "MASQUERADE", "--random-fully"];
        if (await Tool.TryAsync("iptables", ["--wait", "--check", .. rule]) is not { Code: 0 })
            await Tool.RunAsync("iptables", ["--wait", "--append", .. rule]);
    }

    /// <summary>Keeps the ways to the others' subnets, as leases come and go.</summary>
    private static Task FollowAsync(Etcdctl etcd, string prefix, Lease own, CancellationToken stop) => Loop.RunAsync(
        "watch of subnets", TimeSpan.FromSeconds(1), async _ =>
    {
        var (revision, keys) = await etcd.RangeAsync($"{prefix}/subnets");
        var leases = keys.Select(key => Lease.Read(EtcdClient.Decode(key.Text("key")), EtcdClient.Decode(key.Text("value"))));
        foreach (var other in leases.Where(other => other.Address != own.Address))
            await Vxlan.ReachAsync(other);
        await foreach (var happened in etcd.WatchAsync($"{prefix}/subnets", revision + 1, stop))
        {
            var key = EtcdClient.Decode(happened.Text("kv", "key"));
            // The type is left out for a PUT, and 1 for a DELETE.
            if (happened.Number("type") == 1)
                await Vxlan.ForgetAsync(Lease.SubnetOf(key));
            else if (Lease.Read(key, EtcdClient.Decode(happened.Text("kv", "value"))) is { } other && other.Address != own.Address)
                await Vxlan.ReachAsync(other);
        }
    }, stop);
}
