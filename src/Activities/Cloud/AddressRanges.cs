using System.Net;
using System.Numerics;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.PrivateNetworks;

namespace Masterplan.Activities.Cloud;

/// <summary>A node that has two ways to the same addresses takes only one of them.</summary>
internal static class AddressRanges
{
    private static readonly Range[] Reserved =
    [
        new("", "the unspecified addresses", IPNetwork.Parse("0.0.0.0/8")),
        new("", "the loopback addresses", IPNetwork.Parse("127.0.0.0/8")),
        new("", "the link-local addresses of the metadata server", IPNetwork.Parse("169.254.0.0/16")),
        new("", "the multicast addresses", IPNetwork.Parse("224.0.0.0/4")),
    ];

    /// <summary>Public addresses are those that the zone's instances have now: no source lists all that Exoscale may assign.</summary>
    public static IEnumerable<ConfigurationFault> Faults(
        ClusterSpec spec, IReadOnlyList<PrivateNetwork> networks, IEnumerable<string> publicAddresses)
    {
        Range[] own =
        [
            new("network.podCidr", "the pods' network", IPNetwork.Parse(spec.Network.PodCidr)),
            new("kubernetes.serviceCidr", "the Services' network", IPNetwork.Parse(spec.Kubernetes.ServiceCidr)),
        ];
        var machines = publicAddresses
            .Select(address => new Range("", "the public address of an instance", IPNetwork.Parse($"{address}/32")));
        return
        [
            .. own.SelectMany(range => Overlaps(range, Reserved).Concat(Overlaps(range, machines)).Take(1)),
            .. spec.Pools().SelectMany(pool => OfPool(spec, pool.Path, pool.Pool, networks, own)).Distinct(),
            .. Clients(spec).SelectMany(client => Overlaps(client, own.Where(range => Contains(range, client)))),
        ];
    }

    private static IEnumerable<ConfigurationFault> OfPool(
        ClusterSpec spec, string path, NodePoolSpec pool, IReadOnlyList<PrivateNetwork> networks, Range[] own)
    {
        var named = pool.PrivateNetworks.Select(name => (Field: $"{path}.privateNetworks", Name: name))
            .Prepend((Field: "network.private", Name: spec.Network.Private)).DistinctBy(one => one.Name);
        var earlier = own.ToList();
        foreach (var (field, name) in named)
        {
            if (RangeOf(networks.FirstOrDefault(network => network.Name == name)) is not { } addresses)
                continue;
            var range = new Range(field, $"private network '{name}'", addresses);
            foreach (var fault in Overlaps(range, earlier))
                yield return fault;
            earlier.Add(range);
        }
    }

    private static IEnumerable<Range> Clients(ClusterSpec spec) =>
    [
        .. spec.Access.SshNetworks().Select(cidr => new Range("access.operatorCidrs", "a network of clients", IPNetwork.Parse(cidr))),
        .. spec.Access.ApiCidrs.Select(cidr => new Range("access.apiCidrs", "a network of clients", IPNetwork.Parse(cidr))),
        .. spec.Access.IngressCidrs.Select(cidr => new Range("access.ingressCidrs", "a network of clients", IPNetwork.Parse(cidr))),
    ];

    /// <summary>Null for a network without DHCP, in which nodes get no address.</summary>
    private static IPNetwork? RangeOf(PrivateNetwork? network)
    {
        if (!IPAddress.TryParse(network?.StartIp, out var first) || !IPAddress.TryParse(network.Netmask, out var mask))
            return null;
        var start = first.GetAddressBytes().Zip(mask.GetAddressBytes(), (part, bits) => (byte)(part & bits)).ToArray();
        return new(new(start), mask.GetAddressBytes().Sum(bits => BitOperations.PopCount(bits)));
    }

    private static IEnumerable<ConfigurationFault> Overlaps(Range range, IEnumerable<Range> others) =>
        from other in others
        where Contains(range, other) || Contains(other, range)
        select new ConfigurationFault(
            range.Field, $"{range.Addresses} ({range.Name}) overlaps {other.Addresses} ({other.Name}). Give them separate ranges.");

    private static bool Contains(Range outer, Range inner) =>
        outer.Addresses.PrefixLength <= inner.Addresses.PrefixLength && outer.Addresses.Contains(inner.Addresses.BaseAddress);

    private sealed record Range(string Field, string Name, IPNetwork Addresses);
}
