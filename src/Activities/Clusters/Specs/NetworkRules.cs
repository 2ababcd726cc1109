using System.Net;
using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The rules for a spec's address ranges and ports.</summary>
internal static class NetworkRules
{
    public const string NoEncryption = "none";
    public const string WireGuard = "wireguard";
    public const string EncryptionPath = "network.encryption";

    private static readonly Regex CidrPattern = new(@"^[0-9]{1,3}(\.[0-9]{1,3}){3}/[0-9]{1,2}\z");

    public static IEnumerable<ConfigurationFault> Faults(ClusterSpec spec) =>
        [.. Networks(spec), .. Ports(spec), .. Encryption(spec), .. spec.Access.Bastion.Faults()];

    public static bool IsNetwork(string text) => TryParse(text, out _);

    /// <summary>The old and the new tunnel of a rotation exist side by side, so the tunnels alternate between two ports.</summary>
    public static int WireGuardPortOf(int tunnel) => 51872 - (tunnel % 2);

    private static IEnumerable<ConfigurationFault> Encryption(ClusterSpec spec)
    {
        const string Path = EncryptionPath;
        var network = spec.Network;
        if (network.Encryption is not (NoEncryption or WireGuard))
            yield return new(Path, $"'{network.Encryption}' is not known; use none or wireguard.");
        if (!network.UsesWireGuard())
            yield break;

        if (network.Plugin == "cilium")
            yield return new(Path, "WireGuard works only with flannel. To accept pod traffic in plain text, write none here.");
        if (!spec.ConnectsNodes())
            yield return new(Path, "WireGuard needs settingsVersion 3 or later, for its UDP ports. Raise it, or write none.");
        if (network.VxlanPort == WireGuardPortOf(1) || network.VxlanPort == WireGuardPortOf(2))
            yield return new(Path, $"WireGuard needs UDP port {network.VxlanPort}, which network.vxlanPort has.");
    }

    private static IEnumerable<ConfigurationFault> Networks(ClusterSpec spec)
    {
        (string, string)[] single =
        [
            ("network.podCidr", spec.Network.PodCidr),
            ("kubernetes.serviceCidr", spec.Kubernetes.ServiceCidr),
        ];
        var all = single
            .Concat(Listed("access.operatorCidrs", spec.Access.OperatorCidrs))
            .Concat(Listed("access.apiCidrs", spec.Access.ApiCidrs))
            .Concat(Listed("access.ingressCidrs", spec.Access.IngressCidrs))
            .ToList();
        foreach (var (path, text) in all.Where(item => !TryParse(item.Item2, out _)))
            yield return new(path,
                $"'{text}' is not an IPv4 network; write its first address and prefix length, as in 10.244.0.0/16.");
        foreach (var (path, text) in all.Except(all.DistinctBy(item => (item.Item1.Split('[')[0], item.Item2))))
            yield return new(path, $"'{text}' is listed twice.");
        if (!spec.Access.ApiElasticIp && !spec.Access.Bastion.IsUsed() && !Overlap(spec.Access.ApiCidrs, spec.Access.OperatorCidrs))
            yield return new("access.apiCidrs",
                "It admits none of access.operatorCidrs. Add Masterplan's own address.");
        if (!TryParse(spec.Network.PodCidr, out var pods)
            || !TryParse(spec.Kubernetes.ServiceCidr, out var services))
            yield break;
        if (pods.Contains(services.BaseAddress) || services.Contains(pods.BaseAddress))
            yield return new("kubernetes.serviceCidr",
                $"{services} overlaps the pods' network {pods} (network.podCidr); give them separate ranges.");

        var nodes = spec.Masters.Count + spec.PoolsOfWorkers().Sum(pool => pool.Pool.LargestSize());
        var room = 1L << Math.Max(0, 24 - pods.PrefixLength);
        if (room < nodes)
            yield return new("network.podCidr", $"{pods} limits the nodes to {room}. Use no more, or give a new cluster a shorter prefix.");
        if (services.PrefixLength > 24)
            yield return new("kubernetes.serviceCidr",
                $"{services} is too small; use a prefix of /24 or shorter.");

        static IEnumerable<(string, string)> Listed(string path, IReadOnlyList<string> cidrs) =>
            cidrs.Select((cidr, index) => ($"{path}[{index}]", cidr));
    }

    private static bool Overlap(IEnumerable<string> some, IEnumerable<string> others)
    {
        var overlaps =
            from one in some.Where(IsNetwork).Select(IPNetwork.Parse)
            from other in others.Where(IsNetwork).Select(IPNetwork.Parse)
            select one.Contains(other.BaseAddress) || other.Contains(one.BaseAddress);
        return overlaps.Contains(true);
    }

    /// <summary>IPNetwork reads '10/8' as 0.0.0.10/8, so addresses must be complete.</summary>
    private static bool TryParse(string text, out IPNetwork network)
    {
        network = default;
        return CidrPattern.IsMatch(text) && IPNetwork.TryParse(text, out network) && network.ToString() == text;
    }

    /// <summary>sshd, etcd, Kubernetes and haproxy use the refused ports.</summary>
    private static IEnumerable<ConfigurationFault> Ports(ClusterSpec spec)
    {
        if (spec.Kubernetes.ApiPort is < 1 or > 65535 or 22 or 80 or 443 or (>= 2379 and <= 2381) or 8471
            or (>= 10248 and <= 10259) or (>= 12379 and <= 12381) or (>= 30000 and <= 32767))
            yield return new("kubernetes.apiPort",
                $"{spec.Kubernetes.ApiPort} cannot be the API servers' port: it is not a port, or another part of a node has it.");
        if (spec.Network.VxlanPort is < 1 or > 65535)
            yield return new("network.vxlanPort", $"{spec.Network.VxlanPort} is not a port.");
    }
}
