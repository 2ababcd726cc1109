using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.LoadBalancers;

/// <summary>Starts the workflow 'load-balancers' for clusters whose Services of type LoadBalancer have changed.</summary>
internal sealed class ServiceWatch(
    ClusterRegistry registry,
    ResourceLedger ledger,
    IKubernetesClients kubernetes,
    RunStarting starting,
    TimeProvider clock)
    : BackgroundService
{
    private const string DefinitionId = WorkflowIds.LoadBalancers;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    /// <summary>After this time, a run for the same differences is repeated. A quota may have been raised.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, (string Work, DateTimeOffset At)> _begun = new(StringComparer.Ordinal);

    public async Task LookAsync(CancellationToken cancellationToken)
    {
        foreach (var cluster in await registry.ListAsync(cancellationToken))
        {
            try
            {
                var plan = await registry.PlanAsync(cluster.Name, cancellationToken);
                var work = await FindWorkAsync(plan, cancellationToken);
                if (work.Length == 0 || WasBegunRecently(cluster.Name, work))
                    continue;

                await starting.StartAsync(Requester.Masterplan, new RunRequest(RequestFor(cluster.Name)), cancellationToken);
                _begun[cluster.Name] = (work, clock.GetUtcNow());
            }
            catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
            {
                // No API server answers, a run is at work, or the cluster is gone or broken. Its status reports that.
            }
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await LookAsync(stoppingToken);
            }
            catch (Exception) when (!stoppingToken.IsCancellationRequested)
            {
                // The database does not answer, which others report.
            }
        }
    }

    private static StartRequest RequestFor(string cluster) => new(DefinitionId)
    {
        Input = { [RunInput.ClusterName] = cluster },
        CorrelationId = cluster,
        Name = $"{DefinitionId} {cluster}",
        ExclusiveWith = [DefinitionId, WorkflowIds.Teardown],
    };

    private bool WasBegunRecently(string cluster, string work) =>
        _begun.TryGetValue(cluster, out var last)
        && last.Work == work
        && clock.GetUtcNow() - last.At < Rest;

    private async Task<string> FindWorkAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        var held = await ledger.ListAsync(plan.Name, cancellationToken);
        if (await kubernetes.FindReadyAsync(plan, held, cancellationToken) is not { } api)
            return "";

        var services = await ExposedServices.ListAsync(api, cancellationToken);
        var decided = ExposedServices.Decide(plan, services);
        var prefix = plan.ServiceIpPrefix;
        var elasticIps = held
            .Where(entry => entry.Kind == ResourceKinds.ElasticIp)
            .Where(entry => entry.Name.StartsWith(prefix, StringComparison.Ordinal))
            .ToDictionary(entry => entry.Name[prefix.Length..], entry => entry.Address ?? "", StringComparer.Ordinal);

        var missing = decided
            .Where(service => service.Refusal is null)
            .Select(service => service.Id)
            .Except(elasticIps.Keys);
        var surplus = elasticIps.Keys.Except(decided.Select(service => service.Id));
        var workers = ExposedServices.WorkerAddresses(held, plan);
        var changes = ExposedServices.Changes(services, decided, elasticIps, workers, DateTimeOffset.UnixEpoch)
            .Select(change => $"{change.Path} {change.Content}");

        return string.Join(' ', missing.Concat(surplus).Concat(changes));
    }
}
