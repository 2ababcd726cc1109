using k8s;
using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>The Node objects at one step of a run.</summary>
internal sealed class FutureNodes(PresentCluster present, ClusterMoment moment)
{
    private const string Pool = "masterplan/pool";
    private const string ControlPlane = "node-role.kubernetes.io/control-plane";

    /// <summary>
    /// Kubelets and agents set these again on a new machine. A label that a person has set is lost.
    /// </summary>
    private static readonly string[] AgentLabels =
    [
        "beta.kubernetes.io/",
        "node.kubernetes.io/",
        "feature.node.kubernetes.io/",
        "topology.",
        "nvidia.com/",
    ];

    private static readonly string[] PassingTaints = ["node.kubernetes.io/", "node.cilium.io/"];

    public List<V1Node> List()
    {
        var unregistered = (moment.Labelled?.AllNodes ?? [])
            .ExceptBy(present.Nodes.Select(node => node.Name()), planned => planned.Name);
        var all = moment.New.Concat(unregistered).Select(Launch).Concat(present.Nodes.Select(Keep));
        return [.. all.DistinctBy(node => node.Name()).Where(node => !moment.Gone.Contains(node.Name()))];
    }

    /// <summary>The workers that cluster-autoscaler may add for a pending pod.</summary>
    public IEnumerable<V1Node> Growth() =>
        from pool in moment.Plan.Spec.PoolsOfWorkers()
        from number in Enumerable.Range(1, Math.Max(0, pool.Pool.Autoscale.Max - pool.Pool.Count))
        select Launch(new($"{pool.Name}+{number}", NodeRole.Worker, number, pool.Name, pool.Pool, null));

    /// <summary>A present node of the same pool, or else of the same role.</summary>
    public V1Node? ModelOf(V1Node node) => present.Nodes
        .Where(other => other.GetLabel(ControlPlane) == node.GetLabel(ControlPlane))
        .MaxBy(other => other.GetLabel(Pool) == node.GetLabel(Pool));

    private static bool HasPrefix(string key, string[] prefixes) =>
        prefixes.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal));

    private static V1Node Named(string name) => new()
    {
        Metadata = new() { Name = name, Labels = new Dictionary<string, string>() },
        Spec = new() { Taints = [] },
        Status = new() { Conditions = [new() { Type = "Ready", Status = "True" }] },
    };

    private static void Mark(V1Node node, PlannedNode planned)
    {
        var patch = NodeMarks.Compare(planned, node);
        foreach (var (key, value) in patch.Field("metadata.labels") as JsonObject ?? [])
            node.SetLabel(key, value?.ToString());

        if (patch?["spec"] is { } spec)
            node.Spec.Taints = KubernetesJson.Deserialize<V1NodeSpec>(spec.ToJsonString()).Taints;
    }

    private static decimal Amount(IDictionary<string, ResourceQuantity>? amounts, string resource) =>
        amounts?.TryGetValue(resource, out var amount) == true ? amount.ToDecimal() : 0;

    private V1Node Keep(V1Node live)
    {
        var node = Named(live.Name());
        var hasReturned = moment.Cordons.TryGetValue(live.Name(), out var isCordoned) && !isCordoned;
        var isWell = moment.IsDone || hasReturned || moment.Labelled is not null;
        var hasForeignCordon = live.IsCordoned() && live.GetAnnotation(Cordon.Annotation) is null;
        var taints = (live.Spec?.Taints ?? [])
            .Where(taint => !isWell || !HasPrefix(taint.Key, PassingTaints));

        node.Metadata.Labels = live.Metadata.Labels?.ToDictionary() ?? [];
        node.Metadata.Annotations = live.Metadata.Annotations;
        node.Spec = new() { Unschedulable = isCordoned || hasForeignCordon, Taints = [.. taints] };
        (node.Status.Capacity, node.Status.Allocatable) = (live.Status?.Capacity, live.Status?.Allocatable);
        if (!isWell)
            node.Status.Conditions = live.Status?.Conditions;
        if (moment.Labelled?.FindNode(live.Name()) is { } planned)
            Mark(node, planned);

        return node;
    }

    private V1Node Launch(PlannedNode planned)
    {
        var node = Named(planned.Name);
        node.Spec.Unschedulable = moment.Cordons.GetValueOrDefault(planned.Name);
        if (planned.Role == NodeRole.Master)
            node.Spec.Taints.Add(new() { Key = ControlPlane, Effect = "NoSchedule" });
        Mark(node, planned);

        var model = ModelOf(node);
        var ofAgents = model?.Metadata.Labels?.Where(label => HasPrefix(label.Key, AgentLabels)) ?? [];
        foreach (var (key, value) in ofAgents.Concat(moment.Plan.TopologyLabels))
            node.Metadata.Labels.TryAdd(key, value);

        node.SetLabel(NodeFit.Hostname, planned.Name);
        foreach (var domain in new[] { "kubernetes.io", "beta.kubernetes.io" })
        {
            node.SetLabel($"{domain}/os", "linux");
            node.SetLabel($"{domain}/arch", "amd64");
        }

        node.Status.Allocatable = AllocatableOf(planned.Pool.FullInstanceType(), model?.Status);
        return node;
    }

    /// <summary>
    /// An estimate that errs towards more room. A resource that it omits counts as plentiful.
    /// </summary>
    private IDictionary<string, ResourceQuantity>? AllocatableOf(string instanceType, V1NodeStatus? model)
    {
        if (present.Types.FirstOrDefault(one => one.Name == instanceType) is not { } type)
            return model?.Allocatable;

        var usualMib = ReservedMemory.KubeletMib(instanceType) + ReservedMemory.BaseMib;
        var amounts = new Dictionary<string, decimal>
        {
            ["cpu"] = type.Cpus - Reserved("cpu"),
            ["memory"] = type.Memory - Math.Min(Reserved("memory"), (long)usualMib << 20),
        };
        if (type.Gpus is not > 0)
            amounts["nvidia.com/gpu"] = 0;

        return amounts.ToDictionary(
            one => one.Key, one => new ResourceQuantity(one.Value.ToString(CultureInfo.InvariantCulture)));

        decimal Reserved(string resource) =>
            Amount(model?.Capacity, resource) - Amount(model?.Allocatable, resource);
    }
}
