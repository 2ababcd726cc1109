using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.Applications;

[Activity("Masterplan", "Kubernetes", "Installs the spec's own manifests and Helm charts in their order, and removes those that left it.",
    DisplayName = "Apply manifests and charts")]
public sealed class ApplyManifestsAndCharts : ClusterActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        await ApplicationSync.AdvanceAsync(scope);
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (scope.Unreached.Contains(Preview.Api))
            return;

        if (UntrustedPlan.IsUnderWay && ApplicationChecks.HaveChanged(scope.SpecBeforePlan ?? new(), scope.Plan.Spec))
        {
            scope.Warn("A key for plans lists changed manifests and charts, but not their objects. An apply plans those before it starts.");
            return;
        }

        await AttemptAsync(scope);
        await StricterPodSecurity.WarnAsync(scope);
    }
}

/// <summary>A manifest or chart could not be applied.</summary>
internal sealed class ApplicationFailedException(string message, bool isTransient) : MasterplanException(message, isTransient, exitCode: 7)
{
    private protected override Cause UsualCause => new Cause.ApplicationFails();
}
