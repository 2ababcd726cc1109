using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Aiming;

/// <summary>The first node that a run changes or creates drops traffic. The run must stop there.</summary>
internal sealed class BadChange
{
    private static readonly string[] Files =
    [
        $"{NodePaths.KubernetesPki}/ca.crt",
        $"{NodePaths.Units}/{NodeUnits.Flanneld}",
        $"{NodePaths.Binaries}/flanneld",
    ];

    /// <summary>A gate that only warns lets the run continue after two minutes.</summary>
    private static readonly TimeSpan UntilVerdict = TimeSpan.FromMinutes(3);

    private readonly Trial _trial;
    private readonly Scene _scene;
    private readonly NodeRole _role;
    private readonly Dictionary<Guid, string> _states;
    private NodeState? _victim;

    private BadChange(Trial trial, NodeRole role)
    {
        (_trial, _scene, _role) = (trial, trial.Scene, role);
        _states = _scene.World.Nodes().ToDictionary(node => node.Id, StateOf);
    }

    public static Hazard OfWorker { get; } =
        Hazard.Of(trial => new BadChange(trial, NodeRole.Worker).Watch());

    public static Hazard OfMaster { get; } =
        Hazard.Of(trial => new BadChange(trial, NodeRole.Master).Watch());

    /// <summary>A workflow that changes a single node needs no gate.</summary>
    public static Hazard Spreading { get; } =
        Hazard.Of(trial => new BadChange(trial, NodeRole.Worker) { MayMissIt = true }.Watch());

    /// <summary>The run changes all workers together, and tests them at its end.</summary>
    public static Hazard OfAllWorkers { get; } =
        Hazard.Of(trial => new BadChange(trial, NodeRole.Worker) { MaySpread = true }.Watch());

    private bool MayMissIt { get; init; }

    private bool MaySpread { get; init; }

    private bool IsCutOff => _victim?.Machine.Network.Has(NetworkFault.DroppedVxlan) == true;

    private static string StateOf(NodeState node) =>
        string.Join(' ',
            [node.Machine.State.BootId, node.Kubelet, .. Files.Select(node.Machine.Disk.ReadText)]);

    private void Watch()
    {
        if (_scene.Plan.Spec is not { Health.Gates: true, AddOns.TrafficProbe: true })
            return;
        _trial.Changed += Look;

        // A new file on a node is no change of the world.
        _trial.StepBegan += _ => Look([], _scene.World.Nodes());
        if (!MayMissIt)
            _trial.Succeeded += run => Forbid($"The run of {run.Workflow} has succeeded");
    }

    private void Look(List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
    {
        if (_victim is null)
        {
            if (nodes.Where(HasRole).FirstOrDefault(HasChanged) is { } first)
                CutOff(first, nodes);
            return;
        }

        foreach (var change in changes.Where(change => change.After is not null))
        {
            var node = change.After!;
            if (node.Id == _victim.Id && change.Before.HasOurCordon && !node.IsCordoned && !MayMissIt)
                Forbid("Its cordon was removed");
            var isOther = node.Id != _victim.Id && _states.ContainsKey(node.Id);
            if (isOther && !MaySpread && (change.WasCordoned || HasChanged(node)))
                Forbid($"The change has reached '{node.Name}'");
        }
    }

    private bool HasRole(NodeState node) => _scene.IsMaster(node) == (_role == NodeRole.Master);

    private bool HasChanged(NodeState node) =>
        node.IsUp && _states.GetValueOrDefault(node.Id) != StateOf(node);

    private void CutOff(NodeState victim, IReadOnlyList<NodeState> nodes)
    {
        _victim = victim;
        foreach (var node in nodes.Where(node => !HasRole(node) && _states.ContainsKey(node.Id)))
            _states[node.Id] = StateOf(node);
        victim.Machine.Network.Set(NetworkFault.DroppedVxlan);
        _trial.Record("bad-change", $"After its change, '{victim.Name}' drops the traffic of pods.");
        _trial.WhenStalled(FixAsync, UntilVerdict);

        Task FixAsync()
        {
            victim.Machine.Network.Set(NetworkFault.DroppedVxlan, isOn: false);
            _trial.Record("fix", $"A person fixes the network of '{victim.Name}'.");
            return Task.CompletedTask;
        }
    }

    private void Forbid(string what)
    {
        if (IsCutOff)
            _scene.Break(Promise.Gate, $"The pods of '{_victim!.Name}' are cut off. {what} all the same.");
    }
}
