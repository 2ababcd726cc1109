using System.Collections.Immutable;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes.AddOns;

namespace Masterplan.Activities.Health.Rules;

/// <summary>Commands that act on one node. They start no run, so they work beside a suspended one.</summary>
internal static class NodeRemedies
{
    /// <summary>crictl takes the beginning of an id.</summary>
    private const int ShortId = 13;

    public static string OnNode(ClusterSnapshot snapshot, string node, string command) =>
        $"ssh {snapshot.Cluster} {node} -- sudo {command}";

    public static string RestartUnit(ClusterSnapshot snapshot, string node, string unit) =>
        OnNode(snapshot, node, $"systemctl restart --no-block {Path.GetFileNameWithoutExtension(unit)}");

    /// <summary>
    /// The kubelet starts a stopped pod again. The id hits only this pod, whereas the name of a process may be a user's too.
    /// Takes the name of a pod in kube-system, of a static pod, or Cilium's. Null if the pod does not run.
    /// </summary>
    public static string? RestartPod(ClusterSnapshot snapshot, string node, string pod)
    {
        var running = snapshot.FactsOf(node)?.Sandboxes ?? ImmutableDictionary<string, string>.Empty;
        var id = running.GetValueOrDefault($"{pod}-{node}") ?? running.GetValueOrDefault(pod);
        if (pod == AddOnManifests.Cilium)
            id = running.FirstOrDefault(sandbox => sandbox.Key.Split('-') is [AddOnManifests.Cilium, _]).Value;

        return id is null ? null : OnNode(snapshot, node, $"crictl stopp {string.Concat(id.Take(ShortId))}");
    }

    public static PodRestart RestartsIn(ClusterSnapshot snapshot) => (node, pod) => RestartPod(snapshot, node, pod);

    /// <summary>Advises to try the command first, if there is one.</summary>
    public static Condition Prepend(Condition condition, string? command, string effect)
    {
        if (command is null)
            return condition;

        var first = condition.AdviseCommand(command, effect, Remedy.UnitFailed);
        return condition.Advise($"{first.HintedAdvice} {condition.HintedAdvice}", [.. first.Remedies, .. condition.Remedies]);
    }
}
