using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

[assembly: AddOn(typeof(VolumesAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record VolumesAddOn() : AddOn(AddOnManifests.Volumes, "the volume driver")
{
    protected override IReadOnlyList<AddOnSecret> Secrets =>
    [
        new(AddOnManifests.ApiKey, scope => KeyOf(scope)?.Key),
        new(AddOnManifests.ApiSecret, scope => KeyOf(scope)?.Secret),
    ];

    public override bool IsWanted(ClusterSpec spec) => spec.AddOns.Volumes;

    /// <summary>
    /// The driver comes with the key that a bootstrap creates. A renewal of certificates installs nothing.
    /// </summary>
    public override bool CanInstall(ClusterScope scope) => KeyOf(scope) is not null;

    /// <summary>Without the driver, nobody could use or delete existing volumes.</summary>
    public override async Task GuardRemovalAsync(ClusterScope scope, KubernetesApi api)
    {
        var volumes = await api.ItemsAsync(ApiPath.List<V1PersistentVolume>(), scope.CancellationToken);
        var snapshots = await api.ItemsAsync(
            ApiPath.List("snapshot.storage.k8s.io/v1", "volumesnapshotcontents"), scope.CancellationToken);
        var used = volumes
            .Where(IsOfDriver)
            .Concat(snapshots)
            .Select(item => $"{item["metadata"]!["name"]}")
            .ToList();
        if (used.Count == 0)
            return;
        var names = string.Join(", ", used);
        throw new ConfigurationException($"The volumes of cluster '{scope.Cluster}'", "addOns.volumes",
            $"They cannot be switched off while some exist: {names}. "
            + "Delete their PVCs and snapshots, then retry the step.");
    }

    protected override string? TextOf(string placeholder, AddOnValues values) =>
        placeholder == "apiKeyHash" ? AddOnValues.Hash(values.Secret(AddOnManifests.ApiKey)) : null;

    protected override void Adjust(List<JsonObject> objects, AddOnValues values)
    {
        if (!values.Spec.OffersKeptVolumes())
            objects.RemoveAll(item => (string?)item["reclaimPolicy"] == "Retain");

        var containers = objects.SelectMany(item => item.Fields("spec.template.spec.containers")).ToList();
        if (values.Spec.FollowsCis())
            containers.ForEach(container => container!["securityContext"] ??= WithoutPrivileges());
        if (values.Spec.WaitsForAttachments())
            return;

        var attacher = containers.Single(container => $"{container?["name"]}" == "csi-attacher")!;
        attacher["args"]!.AsArray().RemoveAll(flag => $"{flag}".StartsWith("--timeout=", StringComparison.Ordinal));
    }

    /// <summary>For the sidecars. They share the driver's socket as its owner, root.</summary>
    private static JsonObject WithoutPrivileges() => new()
    {
        ["allowPrivilegeEscalation"] = false,
        ["capabilities"] = new JsonObject { ["drop"] = new JsonArray("ALL") },
    };

    private static VolumeKey? KeyOf(ClusterScope scope) => scope.Secrets.FindVolumeKey(scope.Cluster);

    private static bool IsOfDriver(JsonObject volume) =>
        volume["spec"]?["csi"]?["driver"]?.ToString() == AddOnManifests.VolumeDriver;
}
