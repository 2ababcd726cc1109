using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Findings;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// Something that is wrong in the world, with the key of the condition that should show it.
/// </summary>
internal sealed record Illness(string Key, string Text)
{
    /// <summary>Set if a whole node fails. Any of its parts may show that.</summary>
    public string? Node { get; private init; }

    public static List<Illness> Of(Scene scene)
    {
        var nodes = scene.World.Nodes().Where(scene.IsPlanned);
        var traffic = Traffic.Faults(scene).Select(fault => new Illness(fault.Key, fault.Text));
        return [.. nodes.SelectMany(node => OfNode(scene, node)), .. OfCluster(scene), .. traffic];
    }

    /// <summary>The cause is that of a notification which calls its problem resolved.</summary>
    public static void CheckResolved(Scene scene, string? cause)
    {
        if (scene.IsEnding)
            return;

        foreach (var illness in Of(scene).Where(illness => illness.HasAlert(scene, cause)))
            scene.Break(Promise.Cause, $"An alert is resolved, although {illness.Text}.");
    }

    public bool IsShownBy(Condition condition)
    {
        if (Node is null)
            return condition.IsFalse && condition.Key.StartsWith(Key, StringComparison.Ordinal);

        return condition.HarmsHealth
            && (condition.Node == Node || condition.Key is "unbuilt" or "unreplaced");
    }

    private bool HasAlert(Scene scene, string? cause)
    {
        if (Node is null)
            return cause == $"found/{scene.Name}/{Key}";

        var hasFailed = scene.Injuries.Open.ContainsKey(Node) && !scene.Injuries.HasFresh;
        var isDown = Key == $"machine/{Node}";
        var isOwn = cause == $"found/{scene.Name}/{Key}"
            || (isDown && cause == $"repair/{scene.Name}/master/{Node}");
        return hasFailed && isOwn && !scene.Runs.Has(WorkflowIds.MasterRemove, WorkflowIds.WorkerRemove);
    }

    private static IEnumerable<Illness> OfNode(Scene scene, NodeState node)
    {
        var name = node.Name;
        if (!scene.IsWell(node))
            yield return new($"{FailedPart(node)}/{name}", $"'{name}' does not work") { Node = name };
        if (MachineEvents.HasBrokenScheduler(node))
            yield return new($"pod/kube-scheduler-{name}", $"the scheduler on '{name}' does not start");
        if (scene.IsMaster(node) && node.Machine.IsDiskFull)
            yield return new($"disk/{name}", $"the disk of '{name}' is full");
    }

    private static string FailedPart(NodeState node) => node switch
    {
        { IsUp: false } => "machine",
        { IsReady: true } when node.Machine.Units.Get("infra-etcd").ActiveState == "inactive" => "etcd/infra",
        _ => "node",
    };

    private static IEnumerable<Illness> OfCluster(Scene scene)
    {
        foreach (var drift in DriftEvents.Illnesses(scene))
            yield return drift;
        if (scene.World.IsEtcdFull)
            yield return new("etcd/kubernetes/space", "etcd is full");
        if (scene.Workloads.HasDeadWebhook)
            yield return new("webhook/policy", "a webhook refuses every new pod");
        foreach (var check in scene.Internet.IsShopDown ? scene.Plan.Spec.Health.Http : [])
            yield return new($"check/{check.Name}", $"the health check '{check.Name}' fails");
        foreach (var check in scene.Internet.IsShopDown ? scene.Plan.Spec.Health.Prometheus : [])
            yield return new($"check/{check.Name}", $"the health check '{check.Name}' fails");

        foreach (var illness in UsageEvents.Illnesses(scene))
            yield return illness;
        foreach (var name in ClusterEvents.StoppedAddOns(scene))
            yield return new($"add-on/{name}", $"the add-on '{name}' has no pod");
    }
}
