using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

/// <summary>Deletes the pods of a node that has been unreachable for five minutes, so that their controllers replace them.</summary>
internal sealed class TaintEviction(ApiCluster cluster)
{
    private const string Unreachable = "node.kubernetes.io/unreachable";

    /// <summary>The admission plugin DefaultTolerationSeconds gives it to every pod that names no toleration of its own.</summary>
    private static readonly TimeSpan Toleration = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, DateTimeOffset> _taintedSince = new(StringComparer.Ordinal);

    public void Reconcile()
    {
        // At a higher speed, a short pause of the real machine would count as minutes.
        if (cluster.World.Pace.Speed > 1)
            return;
        foreach (var node in cluster.Objects.List("nodes").ToList())
        {
            if (!node.Items("spec", "taints").Any(taint => taint.Text("key") == Unreachable))
                _taintedSince.Remove(node.Name());
            else if (_taintedSince.TryAdd(node.Name(), cluster.World.Now))
                cluster.Leaders.WakeAfter(Toleration);
            else if (cluster.World.Now - _taintedSince[node.Name()] >= Toleration)
                Evict(node);
        }
    }

    private static bool Stays(JsonObject pod) => pod.IsMirror() || pod.Owners().Any(owner => owner.Text("kind") == "DaemonSet")
        || pod.Items("spec", "tolerations").Any(one => one.Text("key") is null or Unreachable
            && one.Text("effect") is null or "NoExecute" && one["tolerationSeconds"] is null);

    private void Evict(JsonObject node)
    {
        foreach (var pod in cluster.Objects.PodsOn(node.Name()).Where(pod => !pod.IsEnding() && !Stays(pod)).ToList())
            cluster.Objects.Delete("pods", pod);
    }
}
