using k8s;
using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>A pod in a forecast, and each successor that it gets.</summary>
internal sealed class PlacedPod(WorkloadId owner, V1Pod pod)
{
    private static readonly string[] Failures =
    [
        "CrashLoopBackOff",
        "ImagePullBackOff",
        "ErrImagePull",
        "InvalidImageName",
        "CreateContainerConfigError",
    ];

    public WorkloadId Owner => owner;

    public V1Pod Pod => pod;

    /// <summary>Null while it is pending.</summary>
    public string? Node { get; set; }

    /// <summary>Why it is pending.</summary>
    public Misfit Misfit { get; set; }

    public bool IsReady { get; set; } = Workload.IsReady(pod);

    /// <summary>The node that its template or its DaemonSet names.</summary>
    public string? PinnedTo { get; set; }

    /// <summary>A static pod, or that of a DaemonSet. No drain evicts it.</summary>
    public bool IsAgent { get; init; }

    public List<V1NodeSelector> VolumeNodes { get; init; } = [];

    public List<Attachment> Attachments { get; init; } = [];

    /// <summary>It would not be ready on another node either.</summary>
    public bool IsFailing =>
        pod.StatusesWithSidecars().Any(one => Failures.Contains(one.State?.Waiting?.Reason));

    /// <summary>A template only names its class, which may preempt every other pod.</summary>
    public int Priority =>
        pod.Spec.Priority ?? (pod.Spec.PriorityClassName is { Length: > 0 } ? int.MaxValue : 0);

    public IList<V1PodAffinityTerm> Affinity =>
        pod.Spec.Affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];

    public IList<V1PodAffinityTerm> AntiAffinity { get; } =
        pod.Spec.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];

    public List<(int Number, string Protocol)> HostPorts => field ??=
    [
        .. from port in Lasting.SelectMany(container => container.Ports ?? [])
           let number = pod.Spec.HostNetwork == true ? port.ContainerPort : port.HostPort ?? 0
           where number > 0
           select (number, port.Protocol ?? "TCP"),
    ];

    public Dictionary<string, decimal> Requests => field ??= SumRequests();

    /// <summary>With the sidecars.</summary>
    private IEnumerable<V1Container> Lasting => pod.ContainersWithSidecars();

    /// <summary>Null if the template cannot be read. The API server reports that.</summary>
    public static V1Pod? FromTemplate(WorkloadId id, JsonNode? template)
    {
        if (template.Field("spec") is null || HasEmptyItem(template))
            return null;

        try
        {
            var pod = KubernetesJson.Deserialize<V1Pod>(template!.ToJsonString());
            pod.SetLabel("pod-template-hash", "next");
            pod.Metadata.NamespaceProperty = id.Namespace;

            // Quantities are parsed on use.
            _ = new PlacedPod(id, pod).Requests;
            return pod;
        }
        catch (Exception fault)
            when (fault is JsonException or FormatException or ArgumentException or OverflowException)
        {
            return null;
        }
    }

    private static bool HasEmptyItem(JsonNode? node) => node switch
    {
        JsonArray items => items.Any(item => item is null || HasEmptyItem(item)),
        JsonObject fields => fields.Any(one => HasEmptyItem(one.Value)),
        _ => false,
    };

    /// <summary>A limit is the default of its request.</summary>
    private static IEnumerable<(string Resource, decimal Amount)> RequestsOf(V1ResourceRequirements? given) =>
        new[] { given?.Requests, given?.Limits }
            .SelectMany(amounts => amounts?.AsEnumerable() ?? [])
            .DistinctBy(amount => amount.Key)
            .Select(amount => (amount.Key, amount.Value?.ToDecimal() ?? 0));

    private Dictionary<string, decimal> SumRequests()
    {
        var sums = new Dictionary<string, decimal> { ["pods"] = 1 };
        foreach (var (resource, amount) in Lasting.SelectMany(container => RequestsOf(container.Resources)))
            sums[resource] = sums.GetValueOrDefault(resource) + amount;

        var peaks = (pod.Spec.InitContainers ?? [])
            .Select(container => container.Resources)
            .Append(new() { Requests = pod.Spec.Resources?.Requests });
        foreach (var (resource, amount) in peaks.SelectMany(RequestsOf))
            sums[resource] = Math.Max(sums.GetValueOrDefault(resource), amount);

        return sums;
    }
}
