using k8s;
using k8s.Models;
using Masterplan.Exoscale.InstanceTypes;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>What the scheduler sees before a run.</summary>
internal sealed record PresentCluster(IReadOnlyList<V1Node> Nodes, IReadOnlyList<V1Pod> Pods)
{
    public IReadOnlyList<JsonObject> Namespaces { get; init; } = [];

    public IReadOnlyList<JsonObject> Volumes { get; init; } = [];

    public IReadOnlyList<JsonObject> StorageClasses { get; init; } = [];

    public VolumeLimits VolumeLimits { get; init; } = new([]);

    public IReadOnlyList<InstanceType> Types { get; init; } = [];

    private ILookup<(string, string), JsonObject> VolumesByClaim => field ??= Volumes
        .ToLookup(volume => (volume.String("spec.claimRef.namespace"), volume.String("spec.claimRef.name")));

    public static async Task<PresentCluster> ReadAsync(KubernetesApi api, CancellationToken token) =>
        new(await api.NodesAsync(token), await api.PodsAsync(new(), token))
        {
            Namespaces = await api.ItemsAsync(ApiPath.List<V1Namespace>(), token),
            Volumes = await api.ItemsAsync(ApiPath.List<V1PersistentVolume>(), token),
            StorageClasses = await api.ItemsAsync(ApiPath.List<V1StorageClass>(), token),
            VolumeLimits = new(await api.ItemsAsync(ApiPath.List<V1CSINode>(), token)),
        };

    /// <summary>The nodes that can mount each of the pod's volumes.</summary>
    public List<V1NodeSelector> VolumeNodesOf(V1Pod pod) =>
    [
        .. from claim in Workload.ClaimsOf(pod)
           from volume in VolumesOf(pod.Namespace(), claim)
           from required in volume.Fields("spec.nodeAffinity.required")
           select KubernetesJson.Deserialize<V1NodeSelector>(required.ToJsonString()),
    ];

    public IEnumerable<JsonObject> VolumesOf(string space, string claim) =>
        VolumesByClaim[(space, claim)].Where(volume => volume.String("status.phase") != "Released");
}
