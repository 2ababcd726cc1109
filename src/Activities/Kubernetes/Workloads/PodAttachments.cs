using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>Finds the volumes that pods attach. A claim without a volume counts for the driver of its StorageClass.</summary>
internal sealed class PodAttachments(PresentCluster present, ClusterMoment? moment)
{
    private const string DefaultClass = "storageclass.kubernetes.io/is-default-class";

    private List<JsonObject> Classes => field ??= moment?.Over("StorageClass", present.StorageClasses) ?? [];

    public List<Attachment> Of(V1Pod pod)
    {
        var ephemeral = (pod.Spec.Volumes ?? [])
            .Where(volume => volume.Ephemeral is not null)
            .Select(volume => $"{pod.Name()}-{volume.Name}");
        var space = pod.Namespace();
        return
        [
            .. from name in Workload.ClaimsOf(pod).Concat(ephemeral)
               from attachment in OfClaim(space, name, moment?.Find(new("PersistentVolumeClaim", space, name))?.Content)
               select attachment,
        ];
    }

    /// <summary>A StatefulSet gives each replica its own claims.</summary>
    public List<Attachment> OfReplica(WorkloadId id, JsonObject? workload, V1Pod template, int index) =>
    [
        .. Of(template),
        .. from claim in workload.Fields("spec.volumeClaimTemplates")
           let stem = claim.String("metadata.name")
           from attachment in OfClaim(id.Namespace, $"{stem}-{id.Name}-{index}", claim)
           select attachment,
    ];

    private IEnumerable<Attachment> OfClaim(string space, string name, JsonNode? planned)
    {
        var volume = present.VolumesOf(space, name).FirstOrDefault();
        var driver = volume is null ? DriverOf(planned, Classes) : volume.String("spec.csi.driver");
        return driver.Length == 0 ? [] : [new(driver, space, name)];
    }

    /// <summary>By its StorageClass. Empty if it has none.</summary>
    public static string DriverOf(JsonNode? claim, IEnumerable<JsonObject> classes)
    {
        if (claim is null)
            return "";

        var chosen = claim.Field("spec.storageClassName") is { } wanted
            ? classes.FirstOrDefault(one => Workload.NameOf(one) == $"{wanted}")
            : classes.FirstOrDefault(one => $"{one.Field("metadata.annotations")?[DefaultClass]}" == "true");
        return chosen.String("provisioner");
    }
}
