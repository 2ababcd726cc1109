using Masterplan.Activities.Etcd;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Host.Clusters;

internal sealed class UpgradeCheck(IServiceProvider services, ClusterRegistry registry, ResourceLedger ledger,
    ClusterObservations observations, IKubernetesClients kubernetes)
{
    public async Task<IReadOnlyList<string>> ReadAsync(string cluster, string version, CancellationToken cancellationToken)
    {
        await new ClusterChecks(services, RunInput.Of(cluster, (ClusterWorkflows.Version, version)), cancellationToken).UpgradeAsync();
        var plan = await registry.PlanAsync(cluster, cancellationToken);
        var held = await ledger.ListAsync(cluster, cancellationToken);
        var seen = await observations.LookAsync(plan, held, cancellationToken);
        if (seen.ApiServer is null)
            return [$"No API server answers. Run `masterplan bootstrap {cluster}` first."];
        var api = kubernetes.At(cluster, new Uri(seen.ApiServer).Host, plan.Spec.Kubernetes.ApiPort);
        var all = held.AddressesOf(plan.Masters).Select(master => kubernetes.At(cluster, master.Value, plan.Spec.Kubernetes.ApiPort));
        return
        [
            .. plan.AllNodes.Where(node => seen.Nodes.GetValueOrDefault(node.Name)?.IsReady() != true)
                .Select(node => $"Node '{node.Name}' is not Ready."),
            .. from etcd in EtcdCluster.All
               let view = seen.Etcd.FirstOrDefault(view => view.Id == etcd.Id)
               where view?.AllHealthy != true
               select $"{etcd.Id}-etcd is not healthy: {view?.Summary ?? "no master answered in time"}. "
                   + $"Run `masterplan bootstrap {cluster}` to start stopped members, or `master-replace` for a lost master.",
            .. seen.Etcd.Where(etcd => etcd.IsNearlyFull).Select(etcd => EtcdHealth.NearlyFullText(etcd.Id)),
            .. await UpgradeFindings.ReadAsync(api, all, KubernetesVersion.Parse(version).Minor, cancellationToken),
        ];
    }
}
