using k8s.Models;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Rotation;

[Activity("Masterplan", "Certificates", "Restarts the add-ons whose pods are from before the last rotation of the keys.",
    DisplayName = "Restart add-ons")]
public sealed class RestartAddOns : ClusterActivity, IPreviewed, IOnlyChanges
{
    private const string Annotation = "masterplan/rotated-at";
    private static readonly ApiPath PublishedAuthority = ApiPath.Of<V1ConfigMap>("kube-system", "kube-root-ca.crt");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (scope.Secrets.FindRotation(scope.Cluster) is not { Stage: >= RotationStage.Issue } rotation)
            return Progress.Done;

        // A pod reads the authority only at its start.
        var api = await scope.AnyApiServerAsync();
        var authority = rotation.New.Authorities[CertificateAuthorityName.Kubernetes].Certificate;
        var published = await scope.ObserveAsync(() => api.GetAsync(PublishedAuthority, scope.CancellationToken));
        if (published is not null && !$"{published["data"]?["ca.crt"]}".Contains(authority, StringComparison.Ordinal))
            return Progress.NotYet(new Cause.ClusterUnhealthy(), "The controller manager has not published the new CA yet");

        var objects = new ClusterObjects(scope, api);
        foreach (var (addOn, key) in WorkloadsOf(scope.Plan))
        {
            var isServing = rotation.Stage >= RotationStage.Serve && addOn.CertificateFor(scope.Plan)?.Purposes == KeyPurposes.Server;
            var due = rotation.Began[isServing ? RotationStage.Serve : RotationStage.Issue];
            await RestartAsync(scope, objects, key, $"{due:O}");
        }

        return Progress.Done;
    }

    internal static IEnumerable<(AddOn AddOn, ObjectKey Key)> WorkloadsOf(ClusterPlan plan) =>
        ManifestsOf(plan).Select(workload => (workload.AddOn, ObjectKey.Of(workload.Manifest, "")));

    /// <summary>The pods of the probe have no credentials.</summary>
    internal static IEnumerable<(AddOn AddOn, JsonObject Manifest)> ManifestsOf(ClusterPlan plan) =>
        from addOn in AddOn.All
        where addOn.IsWanted(plan.Spec) && addOn is not TrafficProbeAddOn
        from item in addOn.Render(plan)
        where (string?)item["kind"] is "Deployment" or "DaemonSet"
        select (addOn, item);

    private static async Task RestartAsync(ClusterScope scope, ClusterObjects objects, ObjectKey key, string stamp)
    {
        var metadata = new JsonObject { ["annotations"] = new JsonObject { [Annotation] = stamp } };
        var patch = new JsonObject { ["spec"] = new JsonObject { ["template"] = new JsonObject { ["metadata"] = metadata } } };
        if (await objects.FindAsync(key) is not { Live: { } live } found || ObjectDrift.IsAsDesired(patch, live))
            return;

        await scope.ChangeAsync(
            [key.ChangeBy(Verbs.Restart)],
            () => objects.Api.PatchAsync(found.Path, patch, scope.CancellationToken));
    }
}
