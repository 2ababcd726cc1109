using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Monitoring.Nodes;

/// <summary>Continues the runs that a busy port of etcd has suspended, once that port is free.</summary>
internal sealed class FreePortWatch(
    IServiceProvider services, IWorkflowInstances instances, ClusterRegistry registry, RunSteering steering, TimeProvider clock)
    : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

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

    private async Task LookAsync(CancellationToken token)
    {
        var byRun = (await instances.OpenIncidentsAsync(token)).GroupBy(incident => incident.RootInstanceId);

        // A retry would also repeat a step that has failed for another reason, and a person has to decide on that.
        foreach (var incidents in byRun.Where(incidents => incidents.All(incident => incident.ReadCause() is Cause.EtcdPortBusy)))
        {
            try
            {
                if (await AreFreeAsync(await instances.GetAsync(incidents.Key, token), token))
                    await steering.RetryByItselfAsync(incidents.Key, "The port of etcd is free again.");
            }
            catch (Exception exception) when (exception is not OperationCanceledException || !token.IsCancellationRequested)
            {
                // A master does not answer, or another run is in the way. The run stays suspended until the next look.
            }
        }
    }

    private async Task<bool> AreFreeAsync(WorkflowInstance run, CancellationToken token)
    {
        var descendants = await instances.DescendantsAsync(run.Id, token);
        var names = descendants.Append(run).Where(one => one.FinishedAt is null).SelectMany(one => one.Tags.Append(one.CorrelationId));
        var clusters = (await registry.ListAsync(token)).Select(cluster => cluster.Name).Intersect(names).ToList();
        foreach (var cluster in clusters)
        {
            if (!await BusyEtcdPort.AreAllFreeAsync(new(services, run.Id, await registry.PlanAsync(cluster!, token), token)))
                return false;
        }

        return clusters.Count > 0;
    }
}
