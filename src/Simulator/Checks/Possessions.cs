using Masterplan.Activities.Clusters.Records;
using Masterplan.Rehearsal.Nodes.Etcd;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Checks;

/// <summary>No acknowledged write or volume is lost, and nothing foreign is touched.</summary>
internal sealed class Possessions
{
    private readonly Scene _scene;
    private readonly Dictionary<Guid, string> _volumes = [];
    private int _usersSnapshots;

    /// <summary>The time of the backup that the last accepted restore has named.</summary>
    private DateTimeOffset? _restoredTo;

    private object? _cluster;

    /// <summary>The backup that a recovery has named. It may return to it only if no master with the data is left.</summary>
    private DateTimeOffset? _lastResort;
    private HashSet<Guid> _survivors = [];
    private EtcdCluster? _etcd;

    public Possessions(Scene scene)
    {
        _scene = scene;
        scene.Terminal.Accepted += Notice;
    }

    public void Check(IReadOnlyList<NodeState> nodes)
    {
        var resources = _scene.World.Resources();
        foreach (var foreign in _scene.Portal.Foreign)
        {
            var now = resources.FirstOrDefault(resource => resource.Id == foreign.Id);
            if (now is null)
                _scene.Break(Promise.Foreign, $"The {foreign} of another team was deleted.");
            else if (now.Content.Value != foreign.Content.Value)
                _scene.Break(Promise.Foreign, $"The {foreign} of another team was changed.");
        }

        _scene.Internet.Copies.Check();
        if (_scene.IsEnding)
            return;
        CheckVolumes(resources);
        if (_scene.Runs.Has(WorkflowIds.Recovery) && !nodes.Any(node => node.IsUp && _survivors.Contains(node.Id)))
            (_restoredTo, _lastResort) = (_lastResort ?? _restoredTo, null);
        CheckWrites(nodes);
        var released = nodes.Where(node =>
            node is { IsRegistered: true, IsCordoned: false } && !_scene.Injuries.Excuses(node));
        if (released.FirstOrDefault(node => _scene.Workloads.Cordoned.Contains(node.Id)) is { } node)
            _scene.Break(Promise.Foreign, $"The cordon that a person had set on '{node.Name}' was removed.");
    }

    private void Notice(TypedCommand typed)
    {
        if (typed.NamedBackup is not { } time)
            return;
        if (typed.Arguments[0] != "recover")
        {
            _restoredTo = time;
            return;
        }

        _lastResort = time;
        var masters = _scene.World.Nodes()
            .Where(node => _scene.IsMaster(node) && !_scene.Excuses.Allow(Excuse.RemovedMaster, IsRemoved(node)));
        _survivors = [.. masters.Select(node => node.Id).Where(_scene.Built.Contains)];
    }

    /// <summary>A master that has left both etcd and the spec only waits for its deletion.</summary>
    private bool IsRemoved(NodeState master) =>
        !_scene.IsPlanned(master) && _etcd?.Register.Members.All(member => member.Name != master.Name) == true;

    private void CheckVolumes(IReadOnlyList<CloudResource> resources)
    {
        foreach (var volume in resources.Where(resource => resource.Kind == "volume"))
            _volumes.TryAdd(volume.Id, volume.Name);
        foreach (var (_, name) in _volumes.Where(known => resources.All(resource => resource.Id != known.Key)))
            _scene.Break(Promise.Data, $"The volume '{name}' was deleted.");

        var snapshots = resources.Count(resource => resource.Name == DatabaseTeam.OwnSnapshot);
        if (snapshots < _usersSnapshots)
            _scene.Break(Promise.Foreign, "A team's own snapshot was deleted.");
        _usersSnapshots = snapshots;
    }

    /// <summary>
    /// A recovery announces the loss of the writes that no survivor has. Null if one has them all.
    /// </summary>
    private DateTimeOffset? FirstMissedWrite(IReadOnlyList<NodeState> nodes)
    {
        if (_etcd is null || !_scene.Runs.Has(WorkflowIds.Recovery))
            return null;

        var names = nodes.Where(node => _survivors.Contains(node.Id)).Select(node => node.Name);
        var times = _etcd.Register.Members
            .IntersectBy(names, slot => slot.Name)
            .Select(slot => slot.BehindSince)
            .ToList();
        return times.Contains(null) ? null : times.Max();
    }

    private void CheckWrites(IReadOnlyList<NodeState> nodes)
    {
        var workloads = _scene.Workloads;
        if (_cluster != _scene.World.Cluster && (_restoredTo ?? FirstMissedWrite(nodes)) is { } backup)
        {
            workloads.ReturnTo(backup);
            _restoredTo = null;
        }

        _cluster = _scene.World.Cluster;
        if (_scene.World.Writable is not null)
            _etcd = nodes.Select(node => node.LedEtcd).OfType<EtcdCluster>().FirstOrDefault();

        foreach (var (name, at) in workloads.Writes)
        {
            if (workloads.Find("configmaps", name) is not null)
                continue;
            _scene.Break(Promise.Data,
                $"The ConfigMap '{name}' is gone. The API server acknowledged it at {at:yyyy-MM-dd HH:mm:ss}.");
        }
    }
}
