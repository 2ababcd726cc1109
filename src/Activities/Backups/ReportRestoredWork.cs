using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

[Activity("Masterplan", "Recovery",
    "After a restore, warns of unfinished Jobs, returned cordons, and PVCs whose volumes are gone.",
    DisplayName = "Report restored work")]
public sealed class ReportRestoredWork : ClusterActivity, IUnplanned
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var warnings = await new RepeatedWork(api, scope.CancellationToken).AfterRestoreAsync();
        warnings.AddRange(await ClaimedVolumes.LostAsync(scope, api));
        warnings.ForEach(scope.Warn);
        return Progress.Done;
    }
}
