using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

internal sealed class NodeLifecycle(ApiCluster cluster)
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(50);
    private readonly ConcurrentDictionary<string, DateTimeOffset> _silentSince = new(StringComparer.Ordinal);

    public void Reconcile()
    {
        var nodes = cluster.Objects.List("nodes").ToList();
        foreach (var node in nodes)
            if (cluster.IsKubeletAlive(node.Name()))
                _silentSince.TryRemove(node.Name(), out _);
            else
                MarkSilent(node);
        foreach (var node in cluster.Objects.List("nodes").ToList())
            Taint(node);
        DropPods([.. nodes.Select(n => n.Name())]);
    }

    private void MarkSilent(JsonObject node)
    {
        if (Ready(node) == "Unknown")
            return;
        var since = _silentSince.GetOrAdd(node.Name(), _ =>
        {
            cluster.Leaders.WakeAfter(Grace + TimeSpan.FromSeconds(1));
            return cluster.World.Now;
        });
        if (cluster.World.Pace.ToSimulated(cluster.World.Now - since) < Grace)
            return;
        cluster.Objects.ChangeStatus("nodes", node, value =>
        {
            // The kubelet may have returned and written its status meanwhile.
            if (cluster.IsKubeletAlive(node.Name()))
                return;
            foreach (var condition in value.Items("status", "conditions"))
            {
                condition["status"] = "Unknown";
                condition["reason"] = "NodeStatusUnknown";
                condition["message"] = "Kubelet stopped posting node status.";
                condition["lastTransitionTime"] = Json.Stamp(cluster.World.Now);
            }
        });
        foreach (var pod in cluster.Objects.PodsOn(node.Name()))
            SetPodUnready(pod);
    }

    private void SetPodUnready(JsonObject pod) =>
        cluster.Objects.ChangeStatus("pods", pod, value =>
        {
            foreach (var condition in value.Items("status", "conditions").Where(c => c.Text("type") == "Ready"))
                condition["status"] = "False";
        });

    private void Taint(JsonObject node)
    {
        var ready = Ready(node);
        var key = ready switch { "True" => null, "Unknown" => "node.kubernetes.io/unreachable", _ => "node.kubernetes.io/not-ready" };
        var wanted = node.Items("spec", "taints")
            .Where(t => t.Text("key") is not ("node.kubernetes.io/unreachable" or "node.kubernetes.io/not-ready"
                or "node.kubernetes.io/unschedulable")).Select(t => t.Clone()).ToList();
        if (node.Flag("spec", "unschedulable"))
            wanted.Add(Json.Of(("key", "node.kubernetes.io/unschedulable"), ("effect", "NoSchedule")));
        if (key is not null)
        {
            wanted.Add(Json.Of(("key", key), ("effect", "NoSchedule")));
            wanted.Add(Json.Of(("key", key), ("effect", "NoExecute")));
        }

        if (Keys(node.Items("spec", "taints")).SetEquals(Keys(wanted)))
            return;
        cluster.Objects.Change("nodes", node, value =>
        {
            if (wanted.Count > 0)
                value.Make("spec")["taints"] = Json.Array(wanted);
            else
                value.Make("spec").Remove("taints");
        });
    }

    private static HashSet<string> Keys(IEnumerable<JsonObject> taints) => [.. taints.Select(t => $"{t.Text("key")}:{t.Text("effect")}")];

    private void DropPods(HashSet<string> nodes)
    {
        foreach (var pod in cluster.Objects.List("pods").Where(p => p.NodeName() is { } on && !nodes.Contains(on)).ToList())
            cluster.Objects.Remove(Catalogue.Of("pods"), pod.Namespace(), pod.Name(), pod.Uid());
        foreach (var lease in cluster.Objects.List("leases", "kube-node-lease").Where(l => !nodes.Contains(l.Name())).ToList())
            cluster.Objects.Delete("leases", lease);
    }

    private static string Ready(JsonObject node) =>
        node.Items("status", "conditions").FirstOrDefault(c => c.Text("type") == "Ready").Text("status") ?? "False";
}
