using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Coordination;

[Activity("Masterplan", "Clusters",
    "Waits until no other run of the cluster works or is at a node. Backups do not count.",
    DisplayName = "Wait for other runs")]
public sealed class WaitForOtherRuns : ClusterActivity, IUnplanned, ISafeguard
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var verdict = await scope.AskAsync(new Request.CleanUp(scope.Run));
        return verdict.Refusal is { } refusal ? Progress.NotYet(new Cause.RunInTheWay(), refusal) : Progress.Done;
    }
}
