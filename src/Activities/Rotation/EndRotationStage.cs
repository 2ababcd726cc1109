using Masterplan.Activities.Applications;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;

namespace Masterplan.Activities.Rotation;

[Activity("Masterplan", "Certificates", "Restarts the add-ons that have to read a rotation's new keys, and waits for them.",
    DisplayName = "End rotation stage")]
public sealed class EndRotationStage : ClusterActivity, IPreviewed
{
    private const string Annotation = "masterplan.io/rotated-at";

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (scope.Secrets.FindRotation(scope.Cluster) is not { Stage: RotationStage.Issue or RotationStage.Serve } rotation)
            return Progress.Done;

        // A pod reads the authority at its start. Later, only the add-ons that serve get another certificate.
        var keys =
            from addOn in AddOn.All
            where addOn.IsWanted(scope.Plan.Spec)
            where rotation.Stage == RotationStage.Issue || addOn.CertificateFor(scope.Plan)?.Purposes == KeyPurposes.Server
            from item in addOn.Render(scope.Plan)
            where (string?)item["kind"] is "Deployment" or "DaemonSet"
            select ObjectKey.Of(item, "");

        var workloads = keys.ToList();
        var objects = new ClusterObjects(scope, await scope.AnyApiServerAsync());
        foreach (var key in workloads)
            await RestartAsync(scope, objects, key, $"{rotation.Began[rotation.Stage]:O}");

        if (scope.Preview is null && scope.Plan.Workers.Count > 0)
            await Rollouts.WaitAsync(scope, objects, workloads);

        if (rotation.IssuedAt is null)
            scope.Secrets.SaveRotation(scope.Cluster, rotation with { IssuedAt = scope.Clock.GetUtcNow() });

        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    private static async Task RestartAsync(ClusterScope scope, ClusterObjects objects, ObjectKey key, string stamp)
    {
        var metadata = new JsonObject { ["annotations"] = new JsonObject { [Annotation] = stamp } };
        var patch = new JsonObject { ["spec"] = new JsonObject { ["template"] = new JsonObject { ["metadata"] = metadata } } };
        if (await objects.FindAsync(key) is not { Live: { } live } found || ObjectDrift.IsAsDesired(patch, live))
            return;

        await scope.ChangeAsync(
            [new(ChangeKind.Api, $"Restarting {key}")],
            () => objects.Api.PatchAsync(found.Path, patch, scope.CancellationToken));
    }
}
