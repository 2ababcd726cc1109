using k8s.Models;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Rotation;

[Activity("Masterplan", "Certificates",
    "Removes rotated CAs from the ConfigMap that aggregated APIs trust, and has old tokens in Secrets issued again.",
    DisplayName = "Drop old trust")]
public sealed class DropOldTrust : ClusterActivity, IPreviewed
{
    /// <summary>API servers add their authorities to it, and remove only expired ones.</summary>
    private static readonly ApiPath ConfigMap = ApiPath.Of<V1ConfigMap>("kube-system", "extension-apiserver-authentication");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        await DropAsync(scope);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeIfDrawnAsync("After a rotation, aggregated APIs stop trusting the old CAs, and old tokens are replaced.");

    internal static async Task DropAsync(ClusterScope scope)
    {
        if (scope.Secrets.FindRotation(scope.Cluster) is not { } rotation)
            return;

        var api = await scope.AnyApiServerAsync();
        await PruneAsync(scope, api, rotation);
        if (rotation.Stage < RotationStage.Drop)
            return;

        // The controller manager fills in a token only where there is none.
        var patch = new JsonObject { ["data"] = new JsonObject { ["token"] = null } };
        foreach (var (space, name) in await TokenSecrets.OfOtherKeysAsync(api, rotation.New.ServiceAccount, scope.CancellationToken))
        {
            await scope.ChangeAsync(
                [Change.Of(Verbs.Replace, Subjects.Token, $"{space}/{name}")],
                () => api.PatchAsync(ApiPath.Of<V1Secret>(space, name), patch, scope.CancellationToken));
        }
    }

    private static async Task PruneAsync(ClusterScope scope, KubernetesApi api, KeyRotation rotation)
    {
        var clients = scope.Secrets.Trusted(scope.Cluster);
        if (scope.Plan.Spec.SignsRequests())
            clients += rotation.Bundle(keys => keys.Signer?.Certificate) ?? scope.Secrets.SigningAuthority(scope.Cluster).Certificate;

        var patch = new JsonObject
        {
            ["data"] = new JsonObject
            {
                ["client-ca-file"] = clients,
                ["requestheader-client-ca-file"] = scope.Secrets.Trusted(scope.Cluster, CertificateAuthorityName.FrontProxy),
            },
        };
        if (await api.GetAsync(ConfigMap, scope.CancellationToken) is not { } live || ObjectDrift.IsAsDesired(patch, live))
            return;

        await scope.ChangeAsync(
            [Change.Of(Verbs.Remove, Subjects.AggregatedTrust, ConfigMap)],
            () => api.PatchAsync(ConfigMap, patch, scope.CancellationToken));
    }
}
