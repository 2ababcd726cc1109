using System.Net;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Health.Usage;

/// <summary>This host reaches ports 80 and 443 at the public address of each worker.</summary>
internal static class WorkerPorts
{
    public static async Task<TrafficPath[]> TestAsync(UsageProbe probe)
    {
        var plan = probe.Scope.Plan;
        var workers = probe.Held.AddressesOf(plan.Workers)
            .IntersectBy(probe.ReadyNodes, worker => worker.Key)
            .ToList();
        if (plan.Spec.AddOns.Ingress == IngressRules.None || workers.Count == 0)
            return [];
        if (!AdmitsHost(plan.Spec.Access) || probe.Scope.FindService<INodeConnector>() is not { } connector)
            return [PathTo("").Skipped("access.ingressCidrs may exclude this host, so only nodes asked.")];

        var ports = await Task.WhenAll(TestPortAsync(80), TestPortAsync(443));
        return [.. ports.SelectMany(paths => paths)];

        async Task<IEnumerable<TrafficPath>> TestPortAsync(int port) =>
            Judge(port, await Task.WhenAll(workers.Select(worker => AskAsync(worker, port))));

        Task<(string, PortState)> AskAsync(KeyValuePair<string, string> worker, int port) => probe.TryAsync(
            async token => (worker.Key, await connector.ProbeAsync(worker.Value, port, token)),
            _ => (worker.Key, PortState.Silent));
    }

    /// <summary>This host is in one of the operators' networks.</summary>
    public static bool AdmitsHost(AccessSpec access)
    {
        var open = access.IngressCidrs.Select(IPNetwork.Parse).ToList();
        return access.OperatorCidrs.Select(IPNetwork.Parse).All(IsOpen);

        bool IsOpen(IPNetwork own) => open.Exists(network =>
            network.PrefixLength <= own.PrefixLength && network.Contains(own.BaseAddress));
    }

    /// <summary>One open port proves that this host's own firewall lets the test out.</summary>
    public static IEnumerable<TrafficPath> Judge(int port, (string Worker, PortState State)[] answers)
    {
        if (answers.All(answer => answer.State != PortState.Open))
        {
            var cause = "The cause may be its own firewall, or the workers' security group.";
            return [PathTo("").Skipped($"This host reaches port {port} of no worker. {cause}")];
        }

        return
            from answer in answers
            let path = PathTo(answer.Worker)
            select answer.State == PortState.Open
                ? path
                : path.Failed($"This host reaches port {port} of other workers, but not of '{path.To}'.");
    }

    private static TrafficPath PathTo(string worker) => UsageProbe.PathTo(worker, UsageKinds.IngressAddress);
}
