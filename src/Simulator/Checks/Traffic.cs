using Masterplan.Activities.Clusters.Records;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Checks;

/// <summary>Failing traffic is blamed on the right node and part, and a change that cuts off pods does not spread.</summary>
internal sealed class Traffic
{
    private readonly Scene _scene;
    private readonly HashSet<Guid> _spoiled = [];

    /// <summary>A person has deleted the Node objects of these spoiled nodes, and with them any cordon.</summary>
    private readonly HashSet<Guid> _unregistered = [];

    private readonly HashSet<(string Node, string Change)> _victims = [];

    /// <summary>The check runs after every change of the world, so it saves its work until then.</summary>
    private readonly DateTimeOffset _firstEvent;

    public Traffic(Scene scene)
    {
        _scene = scene;
        var first = scene.History.Episodes.Prepend(scene.History.First)
            .FirstOrDefault(episode => episode.Events.Any(planned => TrafficEvents.All.Contains(planned.Kind)));
        _firstEvent = first?.At ?? DateTimeOffset.MaxValue;

        // A person may repeat a stopped change. Unattended runs get no further node, and neither does a runbook beside a bootstrap.
        scene.Terminal.Accepted += typed =>
        {
            if (typed.IsNewRun && !(typed.Arguments[0] == "bootstrap" && scene.Runs.Has(RunbookEvents.Cut)))
                _victims.Clear();
        };
    }

    /// <summary>The faults that exist, each with the key of the condition that should name it.</summary>
    public static IEnumerable<(string Key, string Text)> Faults(Scene scene)
    {
        foreach (var node in scene.World.Nodes().Where(node => node.IsReady))
        {
            if (BrokenPart(node) is { } part)
                yield return ($"traffic/{part}/{node.Name}", $"'{node.Name}' has a fault of its {part}");
            if (node.Machine.Network.Blackhole is not null && MissesDnsServer(scene, node))
                yield return ($"traffic/pod-network/{node.Name}", $"'{node.Name}' does not reach a pod of CoreDNS");
        }

        var objects = scene.World.Cluster?.Objects;
        var corefile = objects?.Find("configmaps", "kube-system", "coredns").Text("data", "Corefile") ?? "";
        var replicas = objects?.Find("deployments", "kube-system", "coredns").Number("spec", "replicas");
        if (replicas == 0 || corefile.Contains(TrafficEvents.WrongDomain, StringComparison.Ordinal))
            yield return ("traffic/dns", "DNS fails");
    }

    /// <summary>Only a single fault among three or more working nodes has exactly one right answer.</summary>
    public static async Task CheckCauseAsync(Scene scene)
    {
        if (!IsCalm() || Faults(scene).ToList() is not [var fault])
            return;

        var expected = Expected();
        if (await scene.Terminal.StatusAsync() is not { } status)
            return;

        var named = status.Conditions
            .Where(condition => condition.IsFalse && condition.Key.StartsWith("traffic/", StringComparison.Ordinal))
            .Where(condition => condition.Key == fault.Key || condition.Node is not null)
            .Select(condition => condition.Key)
            .Except(FurtherFaults(scene).Except(expected));
        var keys = string.Join(" and ", named.DefaultIfEmpty("no cause"));
        var isUnchanged = IsCalm() && Faults(scene).Contains(fault) && expected.SetEquals(Expected());
        var mistakes = status.Conditions.IntersectBy(named.Except(expected), condition => condition.Key);
        var quotes = string.Concat(mistakes.Select(condition => $" It says: {condition.Cause}"));
        if (isUnchanged && !expected.SetEquals(named))
            scene.Break(Promise.Cause, $"`masterplan status {scene.Name}` names {keys}, although {fault.Text}.{quotes}");

        // An upgrade that stops halfway may leave a node without kube-proxy.
        HashSet<string> Expected() =>
        [
            fault.Key,
            .. from node in scene.World.Nodes()
               where scene.IsPlanned(node) && !node.Machine.Network.Runs("kube-proxy")
               select $"traffic/kube-proxy/{node.Name}",
        ];

        // Without its programs, a node cannot test all of its paths.
        bool IsCalm() => !scene.Runs.IsAnyWorking && !Instruments.Missing(scene).Any()
            && scene.World.Nodes() is { Count: > 2 } nodes && nodes.All(scene.IsWell);
    }

    public void CheckSpread(IReadOnlyList<NodeState> nodes)
    {
        if (_scene.Now < _firstEvent)
            return;

        foreach (var node in nodes.Where(node => node.IsUp))
        {
            if (!IsSpoiled(node))
                NoticeRepair(node);
            else if (_spoiled.Add(node.Id) && _scene.IsExpectedToWork(node))
                _victims.Add((node.Name, string.Join(' ', node.Machine.Network.NotForwarding)));

            if (_spoiled.Contains(node.Id) && !node.IsRegistered)
                _unregistered.Add(node.Id);
            if (_scene.IsMaster(node) || BrokenPart(node) is null)
                continue;

            _scene.Excuses.Allow(Excuse.CutOffWorker, node.HasOurCordon);
            _scene.Injuries.Excuse(node);
        }

        var widest = _victims.GroupBy(one => one.Change, one => one.Node).MaxBy(cut => cut.Count());
        if (widest is null || widest.Count() <= _scene.Plan.Spec.Maintenance.MaxUnavailable)
            return;

        var names = string.Join("' and '", widest);
        _scene.Break(Promise.Gate, $"One change has cut off the pods of '{names}'.");
    }

    private void NoticeRepair(NodeState node)
    {
        var mayBeInTurn = _unregistered.Remove(node.Id) || node.HasOurCordon;
        if (!_spoiled.Remove(node.Id) || !mayBeInTurn)
            return;

        var isOfOtherRun = _scene.Runs.Has(RunbookEvents.Cut) && _scene.Runs.Has(WorkflowIds.Bootstrap);
        _scene.Excuses.Allow(Excuse.RepairedBeforeGate, isOfOtherRun && _victims.RemoveWhere(victim => victim.Node == node.Name) > 0);
    }

    private static bool MissesDnsServer(Scene scene, NodeState node) =>
        TrafficEvents.DnsServersBeside(scene, node.Name).Any(node.Machine.Network.Discards);

    private static bool IsSpoiled(NodeState node) => node.Machine.Network.HasBrokenVersion || node.Machine.Network.NotForwarding.Any();

    public static string? BrokenPart(NodeState node) => BrokenParts(node).FirstOrDefault();

    /// <summary>A node's first fault may hide these, but it is no mistake to name them.</summary>
    private static IEnumerable<string> FurtherFaults(Scene scene) =>
        scene.World.Nodes().SelectMany(node => BrokenParts(node).Skip(1).Select(part => $"traffic/{part}/{node.Name}"));

    private static IEnumerable<string> BrokenParts(NodeState node)
    {
        var network = node.Machine.Network;
        var lacksTunnel = network.Has(NetworkFault.LostTunnel) && network.WireGuard.DropsPlainText;
        var isCutOff = IsSpoiled(node) || lacksTunnel || network.Has(NetworkFault.LostRoutes) || network.Has(NetworkFault.DroppedVxlan);
        if (isCutOff || network.Has(NetworkFault.MasqueradedPods))
            yield return "pod-network";
        if (network.Has(NetworkFault.SmallMtu))
            yield return "mtu";
        if (network.Has(NetworkFault.LostServiceRules))
            yield return "kube-proxy";
    }
}
