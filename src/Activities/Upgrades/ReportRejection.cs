using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Upgrades", "Suspends the run of a soak whose completion was rejected. A retry or a skip lets it continue.",
    DisplayName = "Report rejection")]
public sealed class ReportRejection : ClusterActivity, IUnplanned
{
    [Input(DisplayName = "Person", Description = "The person who rejected it.")]
    public Input<string> Person { get; set; } = new("");

    protected override Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var step = $"{scope.Context.WorkflowExecutionContext.Id}/{scope.Context.Id}";
        if (scope.FindUpgrade() is not { Phase: UpgradePhase.Soaking } record || record.ReportedRejection == step)
            return Task.FromResult(Progress.Done);
        scope.Save(record with { ReportedRejection = step });
        throw new UpgradeRejectedException($"The upgrade was rejected by {scope.Context.Get(Person)}, and the cluster keeps soaking.");
    }
}

internal sealed class UpgradeRejectedException(string message) : MasterplanException(message, isTransient: false, exitCode: 14)
{
    private protected override Cause UsualCause => new Cause.UpgradeRejected();
}
