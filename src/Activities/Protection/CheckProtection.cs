namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Clusters", "Fails if the cluster's spec protects it from a teardown.", DisplayName = "Check protection")]
public sealed class CheckProtection : ClusterActivity, IPreviewed
{
    protected override Task<Progress> AttemptAsync(ClusterScope scope)
    {
        Protection.Guard(scope.Plan.Spec, "A teardown");
        return Task.FromResult(Progress.Done);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);
}
