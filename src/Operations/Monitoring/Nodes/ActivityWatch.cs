using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions.Assemblies;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Monitoring.Nodes;

/// <summary>Loads new assemblies from the folder of activities, and continues the runs that have lacked one.</summary>
internal sealed class ActivityWatch(ActivityFolder folder, IWorkflowInstances instances, RunSteering steering, TimeProvider clock)
    : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!folder.IsSet)
            return;

        using var timer = new PeriodicTimer(Period, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                folder.Refresh();
                await ContinueRunsAsync(stoppingToken);
            }
            catch (Exception) when (!stoppingToken.IsCancellationRequested)
            {
                // The database does not answer, which others report.
            }
        }
    }

    private async Task ContinueRunsAsync(CancellationToken token)
    {
        var byRun = (await instances.OpenIncidentsAsync(token)).GroupBy(incident => incident.RootInstanceId);

        // A retry would also repeat a step that has failed for another reason, and a person has to decide on that.
        foreach (var incidents in byRun.Where(incidents => incidents.All(IsOver)))
        {
            try
            {
                await steering.RetryByItselfAsync(incidents.Key, "Its activity is loaded again.");
            }
            catch (MasterplanException)
            {
                // Another run is in the way. This one stays suspended until the next look.
            }
        }
    }

    private bool IsOver(Incident incident) => incident.ReadCause() is Cause.ActivityMissing(var type) && folder.Find(type) is not null;
}
