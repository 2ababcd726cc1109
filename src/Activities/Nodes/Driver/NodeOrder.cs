using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Nodes.Driver;

/// <summary>The order in which the files, units and static pods of a node change. No step has an order of its own.</summary>
internal static class NodeOrder
{
    /// <summary>Each stage is safe to repeat, and does nothing if its parts are as desired.</summary>
    public static IReadOnlyList<Stage> Of(NodeGoal goal, IReadOnlyList<string> pods, UpgradeFacts facts = default)
    {
        List<Stage> stages = goal switch
        {
            NodeGoal.NewNode => [new(Act.Files)],
            NodeGoal.Worker => OfWorker(pods),
            NodeGoal.Master => [new(Act.Files), new(Act.AwaitInfraEtcd), .. OneByOne(pods, awaitsApiServer: false)],
            NodeGoal.Trial => [new(Act.Files), new(Act.AwaitUnits), .. OneByOne(pods, awaitsApiServer: true)],
            NodeGoal.Pods => [.. OfProxy(pods), .. Together(pods)],
            NodeGoal.Drained => OfFirstDrain(facts),
            NodeGoal.Version => OfVersion(pods, facts),
            _ => throw new ArgumentOutOfRangeException(nameof(goal), goal, "This goal has no order."),
        };

        var mayRestartProxy = goal != NodeGoal.NewNode && pods.Contains(StaticPods.KubeProxy);
        if (mayRestartProxy)
            stages.Add(new(Act.CheckProxy, StaticPods.KubeProxy));

        return stages;
    }

    private static List<Stage> OfWorker(IReadOnlyList<string> pods) =>
    [
        new(Act.Files),
        new(Act.AwaitKubelet),
        new(Act.Overwrite, [.. pods.Except([StaticPods.Haproxy])]),
        new(Act.Relay),
    ];

    /// <summary>The old kube-proxy has to see the evicted pods leave.</summary>
    private static List<Stage> OfFirstDrain(UpgradeFacts facts)
    {
        if (facts.LacksManifest || !facts.CanDrainBesideOldProxy)
            return [];

        return [new(Act.Drain)];
    }

    private static List<Stage> OfVersion(IReadOnlyList<string> pods, UpgradeFacts facts)
    {
        var stages = new List<Stage>();
        if (facts.LacksManifest)
            stages.Add(new(Act.Replace, pods));

        stages.AddRange(OfProxy(pods));
        if (facts.IsKubeletDue)
        {
            // An only master has no API server while its pods change, and a kubelet that starts without its API server reports late.
            stages.Add(new(Act.Replace, pods));
            stages.Add(new(Act.AwaitApiServer));

            // This drain makes up for a first one that was not possible, and finds the pods of a lifted cordon.
            stages.Add(new(Act.Drain));
            stages.Add(new(Act.Kubelet));
        }

        stages.AddRange(Together(pods));
        return stages;
    }

    private static List<Stage> OneByOne(IReadOnlyList<string> pods, bool awaitsApiServer)
    {
        var stages = Alone(StaticPods.Etcd, pods);
        if (pods.Contains(StaticPods.KubeProxy))
            stages.AddRange([new(Act.AwaitKubelet), .. OfProxy(pods)]);

        stages.AddRange(Alone(StaticPods.ApiServer, pods));
        var interruptsApi = pods.Contains(StaticPods.Etcd) || pods.Contains(StaticPods.ApiServer);
        if (awaitsApiServer && interruptsApi)
            stages.Add(new(Act.AwaitApiServer));

        var rest = pods.Except([StaticPods.Etcd, StaticPods.KubeProxy, StaticPods.ApiServer]).ToList();
        stages.AddRange(Together(rest));
        return stages;
    }

    /// <summary>
    /// kube-proxy empties the chain of an API server that stops. A new kube-proxy would take that chain
    /// for complete (kubernetes/kubernetes#130119), so it has to run before.
    /// </summary>
    private static List<Stage> OfProxy(IReadOnlyList<string> pods)
    {
        if (!pods.Contains(StaticPods.KubeProxy))
            return [];

        return [.. Together([StaticPods.KubeProxy]), new(Act.AwaitProxy)];
    }

    private static List<Stage> Alone(string pod, IReadOnlyList<string> pods) => Together([.. pods.Intersect([pod])]);

    private static List<Stage> Together(IReadOnlyList<string> pods)
    {
        if (pods.Count == 0)
            return [];

        return [new(Act.Replace, pods), new(Act.AwaitPods, pods)];
    }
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

    /// <summary>The first half of an upgrade.</summary>
    Drained,
    Version,
}

/// <param name="IsKubeletDue">Otherwise, the node only gets its static pods, without a drain.</param>
/// <param name="LacksManifest">Pods without a manifest are being replaced, and must not wait for a drain.</param>
/// <param name="CanDrainBesideOldProxy">False also if a master's change may be the one that brings the API back.</param>
internal readonly record struct UpgradeFacts(bool IsKubeletDue, bool LacksManifest, bool CanDrainBesideOldProxy = false);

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
