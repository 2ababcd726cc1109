using k8s;
using k8s.Models;
using Masterplan.Activities.Kubernetes.Admission;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>
/// Where the pods run, as a run proceeds. It stands in for the scheduler and the controllers.
/// </summary>
internal sealed class Placement
{
    /// <summary>A typing error in replicas must not make the plan slow.</summary>
    private const int MostReplicas = 2000;

    private readonly PresentCluster _present;
    private readonly Dictionary<string, List<PlacedPod>> _byNode = new(StringComparer.Ordinal);
    private readonly Dictionary<WorkloadId, List<PlacedPod>> _byOwner = [];
    private readonly Dictionary<WorkloadId, JsonNode?> _specs = [];
    private readonly List<V1Node> _grown = [];
    private ClusterMoment? _moment;
    private Dictionary<string, JsonObject> _namespaces = [];
    private int _rolledOut;

    public Placement(PresentCluster present)
    {
        _present = present;
        var live = present.Pods
            .Where(pod => pod.Metadata.DeletionTimestamp is null)
            .Where(pod => pod.Status?.Phase is not ("Succeeded" or "Failed"));
        foreach (var pod in live)
        {
            var placed = new PlacedPod(WorkloadId.Of(pod), pod)
            {
                IsAgent = DrainPlan.Leaving([pod]).Count == 0,
                VolumeNodes = present.VolumeNodesOf(pod),
                Attachments = Attachments.Of(pod),
            };
            Add(placed, pod.Spec.NodeName);
        }
    }

    public List<V1Node> Nodes { get; private set; } = [];

    /// <summary>
    /// Pods prefer other nodes, so that a forecast reports only the trouble that must come.
    /// </summary>
    public HashSet<string> Avoided { get; set; } = [];

    public IEnumerable<(PlacedPod Pod, V1Node Node)> Running =>
        Nodes.SelectMany(node => On(node.Name()), (node, pod) => (pod, node));

    public VolumeLimits VolumeLimits => _present.VolumeLimits;

    public PodAttachments Attachments => new(_present, _moment);

    private FutureNodes Future => new(_present, _moment!);

    public List<PlacedPod> On(string node) => _byNode.GetValueOrDefault(node) ?? (_byNode[node] = []);

    public List<PlacedPod> Of(WorkloadId id) => _byOwner.GetValueOrDefault(id) ?? (_byOwner[id] = []);

    public JsonObject? NamespaceNamed(string name) => _namespaces.GetValueOrDefault(name);

    /// <summary>A Job takes no room for good.</summary>
    public bool HasFinished(PlacedPod pod) => _moment!.IsDone && pod.Owner.Kind == "Job";

    public bool IsOffered(string resource) =>
        _present.Nodes.Any(node => node.Status?.Allocatable?.ContainsKey(resource) == true);

    /// <summary>
    /// Takes the nodes of a later moment, and rolls out the workloads that have changed until then.
    /// </summary>
    public void Enter(ClusterMoment moment)
    {
        _moment = moment;
        _namespaces = moment.Over("Namespace", _present.Namespaces)
            .DistinctBy(Workload.NameOf)
            .ToDictionary(Workload.NameOf);
        Nodes = [.. Future.List(), .. _grown];
        foreach (var node in Nodes.Where(node => !_byNode.ContainsKey(node.Name())))
            StartAgents(node);

        for (; _rolledOut < moment.Objects.Count; _rolledOut++)
            RollOut(moment.Objects[_rolledOut]);

        SchedulePending();
    }

    public void SchedulePending()
    {
        var pending = _byOwner.Values.SelectMany(pods => pods).Where(pod => pod.Node is null);
        PlacedPod? last = null;
        foreach (var pod in pending.OrderBy(pod => pod.Affinity.Count).ToList())
        {
            if (last is { Node: null, IsAgent: false, VolumeNodes: [], Attachments: [] } && last.Pod == pod.Pod)
                pod.Misfit = last.Misfit;
            else
                Schedule(pod);

            last = pod;
        }
    }

    /// <summary>The nodes that would take one more such pod, the best first.</summary>
    public IEnumerable<V1Node> PlacesFor(PlacedPod pod)
    {
        if (IsRefused(pod))
            return [];

        var filter = new PodFilter(this, pod);
        var siblings = Of(pod.Owner).ToLookup(other => other.Node);
        return Nodes
            .OrderBy(node => Avoided.Contains(node.Name()))
            .ThenBy(node => siblings[node.Name()].Count())
            .ThenBy(node => On(node.Name()).Count)
            .Where(node => filter.Check(node) == Misfit.None);
    }

    /// <summary>A worker that cluster-autoscaler would add for the pod.</summary>
    public V1Node? GrowthFor(PlacedPod pod)
    {
        var filter = new PodFilter(this, pod);
        return Future.Growth()
            .ExceptBy(_grown.Select(node => node.Name()), node => node.Name())
            .FirstOrDefault(node => !IsRefused(pod) && filter.Check(node) == Misfit.None);
    }

    /// <summary>The reason of the node that comes closest.</summary>
    public Misfit MisfitOf(PlacedPod pod) => IsRefused(pod)
        ? Misfit.PodSecurity
        : Nodes.Select(new PodFilter(this, pod).Check).DefaultIfEmpty(Misfit.Selector).Max();

    /// <summary>Its successor is scheduled, unless it has no controller.</summary>
    public void Evict(PlacedPod pod)
    {
        Move(pod, null);
        if (pod.Owner.Kind == WorkloadId.Pod)
            Of(pod.Owner).Remove(pod);
        else
            Schedule(pod);
    }

    private void Schedule(PlacedPod pod)
    {
        var node = PlacesFor(pod).FirstOrDefault();
        if (node is null && GrowthFor(pod) is { } added)
        {
            _grown.Add(added);
            Nodes.Add(node = added);
        }

        pod.Misfit = node is null ? MisfitOf(pod) : Misfit.None;
        pod.IsReady = node is not null && !pod.IsFailing;
        Move(pod, node?.Name());
    }

    /// <summary>A pod may be older than the level of its namespace.</summary>
    private bool IsRefused(PlacedPod pod)
    {
        if (!_specs.TryGetValue(pod.Owner, out var spec))
            _specs[pod.Owner] = spec = JsonNode.Parse(KubernetesJson.Serialize(pod.Pod.Spec));

        var (space, settings) = (pod.Owner.Namespace, _moment!.Plan.Spec.Kubernetes.PodSecurity);
        return PodStandards.Refusal(settings, space, NamespaceNamed(space), spec) is not null;
    }

    private void Add(PlacedPod pod, string? node)
    {
        Of(pod.Owner).Add(pod);
        Move(pod, node);
    }

    private void Move(PlacedPod pod, string? node)
    {
        if (pod.Node is not null)
            On(pod.Node).Remove(pod);
        if (node is not null)
            On(node).Add(pod);

        pod.Node = node;
    }

    private void StartAgents(V1Node node)
    {
        var agents = On(Future.ModelOf(node)?.Name() ?? "")
            .FindAll(pod => pod.IsAgent && NodeFit.HasLabels(node, pod.Pod) && NodeFit.IsOpen(node, pod.Pod));
        foreach (var agent in agents)
            Add(new(agent.Owner, agent.Pod) { IsAgent = true }, node.Name());
    }

    private void RollOut(FutureObject change)
    {
        var (id, content, _) = change;
        var template = PlacedPod.FromTemplate(id, content.Field("spec.template"));
        if (content is not null && (template is null || !id.HasRollout()))
            return;

        var earlier = Of(id).ConvertAll(pod => (pod.Node, pod.VolumeNodes));
        Of(id).ForEach(pod => Move(pod, null));
        _byOwner.Remove(id);
        _specs.Remove(id);
        if (template is null)
            return;

        if (id.Kind == "DaemonSet")
        {
            foreach (var node in Nodes.Where(node => NodeFit.RunsDaemon(node, template)))
                Add(new(id, template) { IsAgent = true, PinnedTo = node.Name() }, null);
            return;
        }

        for (var index = 0; index < Math.Min(content.Integer("spec.replicas") ?? 1, MostReplicas); index++)
        {
            var (host, volumes) = earlier.ElementAtOrDefault(index);
            var pod = new PlacedPod(id, template)
            {
                PinnedTo = template.Spec.NodeName is { Length: > 0 } pinned ? pinned : null,
                VolumeNodes = id.Kind == WorkloadId.Deployment
                    ? _present.VolumeNodesOf(template)
                    : volumes ?? [],
                Attachments = Attachments.OfReplica(id, content, template, index),
            };

            // The rollout precedes the cordon.
            var node = Nodes.Find(one => one.Name() == host);
            pod.IsReady = node is not null
                && new PodFilter(this, pod).Check(node) is Misfit.None or Misfit.Closed;
            Add(pod, pod.IsReady ? host : null);
        }
    }
}
