using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(VitalsRule), rank: 22)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Each node can write files, start pods, and reach the endpoints of every Service.</summary>
internal sealed class VitalsRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Drift;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot) =>
        snapshot.Drift.Nodes.SelectMany(node => Judge(snapshot, node));

    private static IEnumerable<Condition> Judge(ClusterSnapshot snapshot, NodeInspection inspection)
    {
        var node = inspection.Node;
        if (inspection.Vitals.Value is not { } vitals)
            return [new Condition($"vitals/{node}", "machine", node).Uncompared(inspection.Vitals.Reason)];

        return vitals.Faults
            .GroupBy(fault => fault.Kind, fault => fault.Subject)
            .Select(faults => Describe(snapshot, node, faults.Key, [.. faults]))
            .OfType<Condition>();
    }

    private static Condition Of(string kind, string part, string node) =>
        new($"vitals/{node}/{kind}", part, node)
        {
            Kind = ConditionKind.Resource,
            Breaks = Effects.OfExhaustion,
        };

    private static Condition? Describe(
        ClusterSnapshot snapshot, string node, string kind, List<string> subjects)
    {
        const string MakeRoom = "Delete files there that are not needed.";
        const string Remount = "`journalctl -k` there shows whether the disk has failed. "
            + "If it has, replace the node. Otherwise, make the folder writable.";
        return kind switch
        {
            "read-only" => OfFolders(Of(kind, "disk", node), subjects, "cannot write", Remount),
            "no-inodes" => OfFolders(Of(kind, "disk", node), subjects, "has no inodes left", MakeRoom),
            "no-space" => OfFolders(Of(kind, "disk", node), subjects, "has no space left", MakeRoom),
            "no-processes" => OfProcesses(snapshot, Of(kind, "processes", node), subjects[0]),
            "no-runtime" => OfRuntime(Of(kind, "containerd", node), subjects[0]),
            "no-pause" => OfPause(snapshot, Of(kind, "containerd", node)),
            "no-plugin" => OfPlugin(Of(kind, "cni", node), subjects[0]),
            EmptyChain.Kind => OfChains(snapshot, Of(kind, StaticPods.KubeProxy, node), subjects),
            _ => null,
        };
    }

    private static Condition OfFolders(Condition disk, List<string> folders, string symptom, string work)
    {
        if (EtcdCluster.All.Any(cluster => folders.Contains(cluster.DataFolder)))
            disk = disk with { Breaks = [.. disk.Breaks, "etcd", .. StaticPods.ControlPlane] };

        return (disk with { DependsOn = ["disk"] })
            .Fails(
                "A node cannot write files", $"'{disk.Node}' {symptom} in {DriftConditions.Names(folders)}.")
            .Advise(work, Remedy.Work(Remedy.DiskFull, work));
    }

    private static Condition OfRuntime(Condition runtime, string program)
    {
        const string Work = "Restore the program, or replace the node.";
        return runtime
            .Fails("New pods do not start", $"{program} cannot be executed on '{runtime.Node}'.")
            .Advise(Work, Remedy.Work(Remedy.Always, Work));
    }

    private static Condition OfPause(ClusterSnapshot snapshot, Condition runtime)
    {
        var (node, image) = (runtime.Node!, snapshot.Plan.Spec.Images.Pause);
        var cause = $"'{node}' has lost the image {image}. No pod starts there until it is pulled again.";
        return runtime
            .Fails("A node lacks its sandbox image", cause)
            .AdviseCommand(NodeRemedies.OnNode(snapshot, node, $"crictl pull {image}"), "pulls it");
    }

    private static Condition OfPlugin(Condition network, string file)
    {
        const string Work = "Install its plugin, or delete the file.";
        var cause = $"containerd on '{network.Node}' uses {file}, which names no installed CNI plugin.";
        return (network with { Breaks = [], DependsOn = file == NodePaths.CniConfig ? ["cni", "files"] : [] })
            .Fails("New pods get no network", cause)
            .Advise(Work, Remedy.Work(Remedy.Always, Work));
    }

    private static Condition OfProcesses(ClusterSnapshot snapshot, Condition limit, string use)
    {
        const string Work =
            "If a pod leaks processes, delete it. `systemd-cgtop -t` on the node shows which.";
        var node = limit.Node!;
        limit = limit
            .Fails("Pods cannot start processes", $"The pods on '{node}' use {use} processes.")
            .Advise(Work, Remedy.Work(Remedy.StillFails, Work));
        var restart = NodeRemedies.RestartUnit(snapshot, node, NodeUnits.Kubelet);
        return NodeRemedies.Prepend(limit, restart, "restores a limit that was lowered");
    }

    private static Condition OfChains(ClusterSnapshot snapshot, Condition proxy, List<string> lines)
    {
        var node = proxy.Node!;
        var chains = EmptyChain.Parse(lines);
        var services = chains.Select(chain => chain.Service).Distinct().ToList();
        var commands = EmptyChain.RemedyFor(chains)
            .Select(command => NodeRemedies.OnNode(snapshot, node, command))
            .DefaultIfEmpty(NodeRemedies.RestartPod(snapshot, node, StaticPods.KubeProxy) ?? $"bootstrap {snapshot.Cluster}")
            .ToList();
        var listed = HintedText.Join(", then ", commands.Select(Hint.Of));
        var cause =
            $"kube-proxy on '{node}' has no rule for an endpoint of {DriftConditions.Names(services)}.";
        return (proxy with { Breaks = Effects.OfObjects(StaticPods.KubeProxy) })
            .Fails("A Service refuses connections", cause)
            .Advise($"Run {listed}.", Remedy.Run(Remedy.Always, commands));
    }
}
