using System.Net;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.SecurityGroups;

namespace Masterplan.Activities.Cloud;

/// <summary>
/// Keeps Masterplan from locking itself out. While an old rule exists, a new connection would succeed through it and prove nothing.
/// So a node reports the address of the connection, and a rule that stays must admit that address.
/// </summary>
internal static class OwnAccess
{
    private const int SshPort = 22;

    public static async Task DemandAsync(ClusterScope scope, PlannedGroup planned, IReadOnlyList<SecurityGroupRule> surplus)
    {
        (string Field, int Port)[] ways = planned.Role == NodeRole.Master
            ? [("access.operatorCidrs", SshPort), ("access.apiCidrs", scope.Plan.Spec.Kubernetes.ApiPort)]
            : [("access.operatorCidrs", SshPort)];
        var narrowed = ways.Where(way => Networks(surplus, way.Port).Any()).ToList();
        if (narrowed.Count == 0 || await AddressAsync(scope, planned.Role) is not { } own)
            return;
        var faults = new List<ConfigurationFault>();
        foreach (var (field, port) in narrowed)
        {
            var staying = planned.Rules
                .Where(rule => rule is { Protocol: "tcp", IsEgress: false } && rule.StartPort == port)
                .Select(rule => rule.Network);
            if (Admit(Networks(surplus, port), own) && !Admit(staying, own))
                faults.Add(new(field, $"The nodes see Masterplan at {own}, which this list would shut out. Add {own}/32 to it."));
        }

        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{scope.Cluster}'", faults);
    }

    private static IEnumerable<string> Networks(IEnumerable<SecurityGroupRule> rules, int port) =>
        rules.Where(rule => rule is { FlowDirection: FlowDirection.Ingress, Protocol: RuleProtocol.Tcp })
            .Where(rule => rule.StartPort <= port && port <= rule.EndPort).Select(rule => rule.Network).OfType<string>();

    private static bool Admit(IEnumerable<string?> networks, IPAddress address) =>
        networks.Any(network => IPNetwork.TryParse(network, out var parsed) && parsed.Contains(address));

    /// <summary>Null if no machine has ever answered. While none answers now, the old rules stay and the step is repeated.</summary>
    private static async Task<IPAddress?> AddressAsync(ClusterScope scope, NodeRole role)
    {
        // While the route changes, the nodes of the other role may still have the old one.
        var isRouteShared = Enum.GetValues<NodeRole>().DistinctBy(one => scope.Secrets.FindBastion(scope.Cluster, one)).Count() == 1;
        var witnesses = scope.Plan.AllNodes.Where(node => node.HasPublicAddress && (isRouteShared || node.Role == role));
        var known = (await scope.NodesAsync()).Where(row => row.HostKey is not null).Select(row => row.Name).ToHashSet();
        NodeException? silence = null;
        foreach (var planned in witnesses.Where(node => known.Contains(node.Name)))
        {
            try
            {
                await using var node = await scope.OpenAsync(planned.Name);
                return IPAddress.TryParse(await node.ClientAddressAsync(scope.CancellationToken), out var address) ? address : null;
            }
            catch (NodeException exception) when (exception.IsTransient)
            {
                silence = exception;
            }
        }

        return silence is null ? null : throw silence;
    }
}
