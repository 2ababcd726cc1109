namespace Masterplan.Activities.Applications;

[Activity("Masterplan", "Kubernetes", "Installs the spec's own manifests and Helm charts in their order, and removes those that left it.",
    DisplayName = "Apply manifests and charts")]
public sealed class ApplyManifestsAndCharts : ClusterActivity
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        await ApplicationSync.AdvanceAsync(scope);
        return Progress.Done;
    }
}

/// <summary>A manifest or chart could not be applied.</summary>
public sealed class ApplicationFailedException(string message, bool isTransient) : MasterplanException(message, isTransient, exitCode: 7);
