using Masterplan.Activities.Clusters.Records;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Checks;

/// <summary>Software that works keeps working through a change of the spec, and through a drain.</summary>
internal sealed class Successors(Scene scene)
{
    public const string Chart = "simulated-chart";
    public const string Notes = "simulated-notes";
    public const string Scaled = "simulated-scaled";
    public const string ForeignRecord = $"sh.helm.release.v1.{Tenants.Release}.v1";

    /// <summary>The machines that were in service while the quota allowed no successor.</summary>
    private readonly Dictionary<Guid, NodeState> _irreplaceable = [];

    private ApiCluster? _cluster;
    private bool _hadChart;
    private string? _gateNode;

    public void Check(IReadOnlyList<NodeState> nodes)
    {
        CheckQuota(nodes);

        // A restore takes all objects back in time.
        if (_cluster != scene.World.Cluster)
            (_cluster, _hadChart, _gateNode) = (scene.World.Cluster, false, null);
        if (_cluster?.Objects is not { } objects)
            return;

        var hasChart = objects.List("deployments").Any(one => one.Name() == Chart);
        if (_hadChart && (!hasChart || objects.Find("clusterroles", "", Chart) is null))
            scene.Break(Promise.Successor, "A chart has lost its objects while it moved.");
        _hadChart = hasChart;

        if (objects.Find("configmaps", "default", Notes).At("data") is JsonObject { Count: > 1 })
            scene.Break(Promise.Successor, "A ConfigMap has kept a field of the chart that it has left.");
        if (objects.Find("deployments", "default", Scaled).Number("spec", "replicas") < 3)
            scene.Break(Promise.Successor, "A Deployment has lost replicas before its autoscaler took over.");
        if (objects.Find("secrets", Workloads.Space, $"sh.helm.release.v1.{Tenants.Release}.v2") is not null)
            scene.Break(Promise.Foreign, "The Helm release of another team was upgraded.");

        CheckGate(nodes);
    }

    private void CheckQuota(IReadOnlyList<NodeState> nodes)
    {
        var isReplacing = scene.Runs.Has(WorkflowIds.MasterReplace, WorkflowIds.WorkerReplace);
        var deleted = _irreplaceable.Values.ExceptBy(nodes.Select(node => node.Id), node => node.Id);
        if (deleted.FirstOrDefault(node => !scene.Injuries.Excuses(node)) is { } lost)
            scene.Break(Promise.Successor, $"'{lost.Name}' was deleted without quota for a successor.");

        if (!isReplacing || !scene.World.IsOverQuota)
        {
            _irreplaceable.Clear();
            return;
        }

        var inService = nodes.Where(node => node is { IsReady: true, IsCordoned: false });
        foreach (var node in inService.Where(scene.IsPlanned))
            _irreplaceable[node.Id] = node;
    }

    private void CheckGate(IReadOnlyList<NodeState> nodes)
    {
        if (!scene.Tenants.HasGate)
        {
            _gateNode = null;
            return;
        }

        var host = nodes.FirstOrDefault(node => node.Name == _gateNode);
        var pod = scene.Tenants.GatePods.FirstOrDefault();
        if (pod is null && host is { IsReady: true, HasOurCordon: true } && !scene.Injuries.Excuses(host))
            scene.Break(Promise.Successor, "A drain has evicted the only backend of a webhook, which refuses its successor.");

        _gateNode = pod?.NodeName();
    }
}
