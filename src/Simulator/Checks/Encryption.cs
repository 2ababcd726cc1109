using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Checks;

/// <summary>WireGuard lets no plain text out once it is on, and none of its changes cuts two nodes apart.</summary>
internal sealed class Encryption(Scene scene)
{
    private readonly HashSet<Guid> _wereAway = [];
    private bool _isOn;
    private bool _isDeclined;

    public static IEnumerable<string> Differences(Scene scene)
    {
        var nodes = scene.World.Nodes().Where(node => node.IsUp).ToList();
        var isWanted = scene.Plan.Spec.Network.UsesWireGuard();
        var keys = nodes.SelectMany(node => Of(node).OwnKeys).ToHashSet();
        foreach (var node in nodes)
        {
            if (isWanted && !Of(node).DropsPlainText)
                yield return $"'{node.Name}' accepts plain text";
            else if (!isWanted && Of(node).OwnKeys.Any())
                yield return $"'{node.Name}' still has a tunnel";
            else if (isWanted && !keys.SetEquals(Of(node).KnownKeys))
                yield return $"the peers of '{node.Name}' are not the cluster's nodes";
        }
    }

    /// <summary>The scene learns of a new spec only after its run.</summary>
    public void Notice(TypedCommand typed)
    {
        if (typed.Spec is not null)
            _isDeclined = !typed.Spec.Network.UsesWireGuard();
    }

    public void Check(List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
    {
        if (!_isOn && !nodes.Any(node => Of(node).IsConfigured))
            return;

        var routing = nodes.Where(node => node.IsUp && node.Machine.Units.IsActive("flanneld.service")).ToList();
        CheckPlainText(routing);

        _wereAway.UnionWith(nodes.Where(IsAway).Select(node => node.Id));
        var sound = routing.FindAll(node => !node.Machine.Network.Has(NetworkFault.LostTunnel));
        var lacking = new HashSet<Guid>();
        foreach (var (node, other) in sound.SelectMany(node => sound.Where(other => other != node), (node, other) => (node, other)))
        {
            var passage = Of(node).PassageTo(other.Machine);
            if (passage == Passage.UnknownKey)
                lacking.Add(node.Id);
            if (Cuts(passage, node, other))
                scene.Break(Promise.Encryption, $"WireGuard cuts off the pods of '{node.Name}' from those of '{other.Name}'.");
        }

        if (!scene.Runs.IsAnyWorking)
            _wereAway.ExceptWith(sound.Where(node => !IsAway(node) && !lacking.Contains(node.Id)).Select(node => node.Id));
    }

    private static WireGuard Of(NodeState node) => node.Machine.Network.WireGuard;

    private void CheckPlainText(List<NodeState> routing)
    {
        _isOn |= routing.Count > 0 && routing.TrueForAll(node => Of(node).DropsPlainText);
        if (!_isOn || routing.Find(node => Of(node).SendsPlainText) is not { } leaking)
            return;

        if (_isDeclined || !scene.Plan.Spec.Network.UsesWireGuard())
            _isOn = false;
        else
            scene.Break(Promise.Encryption, $"'{leaking.Name}' sends pod traffic in plain text.");
    }

    private bool IsAway(NodeState node) => !node.IsUp || node.Machine.IsDiskFull || scene.Network.UnreachablePaths.Count > 0;

    private bool Cuts(Passage passage, NodeState node, NodeState other) => passage switch
    {
        Passage.UnknownKey => !scene.Excuses.Allow(Excuse.MissedPeer, _wereAway.Contains(node.Id) || _wereAway.Contains(other.Id)),
        Passage.Dropped => true,
        _ => false,
    };
}
