using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Driver;

/// <summary>The order in which the files, units and static pods of a node change. No step has an order of its own.</summary>
internal static class NodeOrder
{
    /// <summary>Each stage is safe to repeat, and does nothing if its parts are as desired.</summary>
    public static IReadOnlyList<Stage> Of(NodeGoal goal, IReadOnlyList<string> pods, UpgradeFacts facts = default)
    {
        IEnumerable<Stage> stages = goal switch
        {
            NodeGoal.NewNode => [new(Act.Files)],
            NodeGoal.Worker => OfWorker(pods),
            NodeGoal.Master => [new(Act.Files), new(Act.AwaitInfraEtcd), .. OneByOne(pods, awaitsApiServer: false)],
            NodeGoal.Trial => [new(Act.Files), new(Act.AwaitUnits), .. OneByOne(pods, awaitsApiServer: true)],
            NodeGoal.Pods => [.. OfProxy(pods), .. Together(pods)],
            _ => OfVersion(pods, facts),
        };

        var mayRestartProxy = goal != NodeGoal.NewNode && pods.Contains(StaticPods.KubeProxy);
        return mayRestartProxy ? [.. stages, new(Act.CheckProxy, StaticPods.KubeProxy)] : [.. stages];
    }

    private static IEnumerable<Stage> OfWorker(IReadOnlyList<string> pods) =>
        [new(Act.Files), new(Act.AwaitKubelet), new(Act.Overwrite, [.. pods.Except([StaticPods.Haproxy])]), new(Act.Relay)];

    /// <summary>
    /// The old kube-proxy has to see the evicted pods leave. An only master has no API server while its pods change,
    /// and a kubelet that starts without its API server reports late. The second drain finds the pods of a lifted cordon.
    /// </summary>
    private static IEnumerable<Stage> OfVersion(IReadOnlyList<string> pods, UpgradeFacts facts)
    {
        if (facts.LacksManifest)
            yield return new(Act.Replace, pods);
        else if (facts is { IsKubeletDue: true, CanDrainBesideOldProxy: true })
            yield return new(Act.Drain);

        Stage[] kubelet = [new(Act.Replace, pods), new(Act.AwaitApiServer), new(Act.Drain), new(Act.Kubelet)];
        foreach (var stage in OfProxy(pods).Concat(facts.IsKubeletDue ? kubelet : []).Concat(Together(pods)))
            yield return stage;
    }

    private static IEnumerable<Stage> OneByOne(IReadOnlyList<string> pods, bool awaitsApiServer)
    {
        List<Stage> stages = [.. Alone(StaticPods.Etcd, pods)];
        if (pods.Contains(StaticPods.KubeProxy))
            stages.AddRange([new(Act.AwaitKubelet), .. OfProxy(pods)]);

        stages.AddRange(Alone(StaticPods.ApiServer, pods));
        if (awaitsApiServer && pods.Any(pod => pod is StaticPods.Etcd or StaticPods.ApiServer))
            stages.Add(new(Act.AwaitApiServer));

        return [.. stages, .. Together([.. pods.Except([StaticPods.Etcd, StaticPods.KubeProxy, StaticPods.ApiServer])])];
    }

    /// <summary>
    /// kube-proxy empties the chain of an API server that stops. A new kube-proxy would take that chain
    /// for complete (kubernetes/kubernetes#130119), so it has to run before.
    /// </summary>
    private static IEnumerable<Stage> OfProxy(IReadOnlyList<string> pods) =>
        pods.Contains(StaticPods.KubeProxy) ? [.. Together([StaticPods.KubeProxy]), new(Act.AwaitProxy)] : [];

    private static IEnumerable<Stage> Alone(string pod, IReadOnlyList<string> pods) => Together([.. pods.Intersect([pod])]);

    private static IEnumerable<Stage> Together(IReadOnlyList<string> pods) =>
        pods.Count == 0 ? [] : [new(Act.Replace, pods), new(Act.AwaitPods, pods)];
}

internal enum NodeGoal
{
    /// <summary>Nothing runs there yet, or nothing has to restart.</summary>
    NewNode,
    Worker,
    Master,

    /// <summary>New settings, of which each part must work before the next one changes.</summary>
    Trial,

    /// <summary>Only the given static pods, at the same time.</summary>
    Pods,
    Version,
}

/// <param name="IsKubeletDue">Otherwise, the node only gets its static pods, without a drain.</param>
/// <param name="LacksManifest">Pods without a manifest are being replaced, and must not wait for a drain.</param>
/// <param name="CanDrainBesideOldProxy">False also if a master's change may be the one that brings the API back.</param>
internal readonly record struct UpgradeFacts(bool IsKubeletDue, bool LacksManifest, bool CanDrainBesideOldProxy);

internal sealed record Stage(Act Act, params IReadOnlyList<string> Pods);

internal enum Act
{
    Drain,

    /// <summary>Writes files, and restarts the units that read them.</summary>
    Files,
    Kubelet,

    /// <summary>Ends the old pods before it starts the new ones.</summary>
    Replace,

    /// <summary>Leaves the replacement to the kubelet.</summary>
    Overwrite,

    /// <summary>Restarts haproxy behind a second one.</summary>
    Relay,
    AwaitInfraEtcd,
    AwaitUnits,

    /// <summary>Keeps the old kube-proxy until a restarted kubelet has reported its pods.</summary>
    AwaitKubelet,
    AwaitPods,
    AwaitProxy,
    AwaitApiServer,

    /// <summary>Clears the empty chains that a new kube-proxy has kept.</summary>
    CheckProxy,
}
