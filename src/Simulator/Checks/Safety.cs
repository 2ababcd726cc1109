using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Nodes.Etcd;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// Runs the checks that hold at every instant.
/// Each request takes time, so each action of a step is seen alone.
/// </summary>
internal sealed class Safety
{
    private static readonly TimeSpan UntilCrash = TimeSpan.FromMinutes(4);
    private readonly Scene _scene;
    private readonly Availability _availability;
    private readonly Unattended _unattended;
    private readonly Possessions _possessions;
    private readonly Successors _successors;
    private readonly LastReplica _lastReplica;
    private readonly Traffic _traffic;
    private readonly BucketContent _bucket;
    private readonly Dictionary<(Guid, string), DateTimeOffset> _badSince = [];
    private IReadOnlyList<NodeState> _nodes = [];
    private TypedCommand? _removal;
    private bool _hasChanged;

    /// <summary>A recovery may stop the control plane only after it has found no API server.</summary>
    private bool _isRebuilding;

    public Safety(Scene scene)
    {
        _scene = scene;
        _availability = new(scene);
        _unattended = new(scene);
        _possessions = new(scene);
        _successors = new(scene);
        _lastReplica = new(scene);
        _traffic = new(scene);
        _bucket = new(scene);
        Changed += new MasterRepairs(scene).Check;
        var encryption = new Encryption(scene);
        Changed += encryption.Check;
        scene.Terminal.Accepted += encryption.Notice;
        Goals.Watch(scene);
        scene.Terminal.Accepted += typed =>
        {
            if (typed.Arguments[0] is WorkflowIds.WorkerRemove or WorkflowIds.MasterRemove
                || typed is { Arguments: ["apply", ..], IsNewRun: true })
                _removal = typed;
        };
    }

    /// <summary>Raised after each change of the world before the teardown, with all nodes.</summary>
    public event Action<List<NodeChange>, IReadOnlyList<NodeState>>? Changed;

    /// <summary>Called whenever nothing executes.</summary>
    public void CheckStep()
    {
        if (!_scene.World.HasChanged())
            return;
        var before = _nodes;
        _nodes = _scene.World.Nodes();
        _hasChanged = true;
        _isRebuilding = _scene.Runs.Has(WorkflowIds.Recovery) && (_isRebuilding || _scene.World.Writable is null);
        _scene.Built.UnionWith(_nodes.Where(_scene.IsWell).Select(node => node.Id));
        foreach (var node in _nodes.Where(IsAccepted))
        {
            _scene.Excuses.Allow(Excuse.AcceptedAbsence, !_scene.IsWell(node));
            _scene.Injuries.Excuse(node);
        }

        if (_scene.IsEnding)
            return;
        NoticeRelapses();
        _traffic.CheckSpread(_nodes);
        var changes = before
            .Select(old => new NodeChange(old, _nodes.FirstOrDefault(node => node.Id == old.Id)))
            .ToList();
        _availability.Check(changes, _nodes);
        _unattended.Check(changes);
        _successors.Check(_nodes);
        _lastReplica.Check(_nodes);
        Changed?.Invoke(changes, _nodes);
    }

    /// <summary>Called once a second while the world is awake.</summary>
    public void Look()
    {
        var healed = _nodes.Where(node => _scene.IsWell(node) && !node.HasOurCordon && !IsAccepted(node));
        foreach (var node in healed)
            _scene.Injuries.Heal(node);
        if (_scene.Injuries.BadKubelets.Count > 0)
            CrashBadKubelets();
        _availability.CheckOutage(_nodes);
        _bucket.Check(_nodes);
        if (_hasChanged)
            _possessions.Check(_nodes);
        _hasChanged = false;
    }

    /// <summary>Whether a person's command names the node's absence.</summary>
    private bool IsAccepted(NodeState node)
    {
        if (_scene.Runs.Has(WorkflowIds.Restore))
            return true;
        if (_isRebuilding && _scene.Runs.Has(WorkflowIds.Recovery))
            return true;
        if (_removal?.ValueOf("--node") == node.Name && _scene.Runs.Has(WorkflowIds.WorkerRemove))
            return true;
        if (_removal?.Spec is { } applied && _scene.Runs.Has(WorkflowIds.WorkerRemove))
            return new ClusterPlan(applied).FindNode(node.Name) is null;
        if (_removal?.ValueOf("--masters") is not { } staying || !_scene.Runs.Has(WorkflowIds.MasterRemove))
            return false;
        return _scene.IsMaster(node) && int.Parse(node.Name.Split('-')[^1]) > int.Parse(staying);
    }

    /// <summary>A machine on which a version has crashed before fails at once when it gets that version again.</summary>
    private void NoticeRelapses()
    {
        var relapsed = _nodes.Where(node =>
            node is { HasCrashingKubelet: true, IsReady: false } && !_scene.Injuries.Excuses(node));
        foreach (var node in relapsed)
        {
            _scene.Injuries.Add(node);
            _scene.Story.Add("crash", $"The kubelet of '{node.Name}' crashes again.");
        }
    }

    private void CrashBadKubelets()
    {
        foreach (var node in _nodes.Where(node => node.IsReady && !_scene.IsMaster(node)))
        {
            if (node.Kubelet is not { } version || !_scene.Injuries.BadKubelets.Contains(version))
                continue;
            _badSince.TryAdd((node.Id, version), _scene.Now);
            var hasRunFor = _scene.Now - _badSince[(node.Id, version)];
            if (hasRunFor < UntilCrash || !node.Machine.CrashingKubelets.Add(version))
                continue;
            _scene.Injuries.Add(node);
            _scene.Story.Add("crash", $"The kubelet {version} of '{node.Name}' crashes, and does so at each start.");
            _ = node.Machine.Units.StartAll(["kubelet"], stopsFirst: true, CancellationToken.None);
        }
    }
}

/// <summary>After is null if the machine was deleted.</summary>
internal sealed record NodeChange(NodeState Before, NodeState? After)
{
    public bool WentDown => Before.IsUp && After is not { IsUp: true };

    public bool LostApiServer => Before.ApiServer is not null && After?.ApiServer is null;

    public bool WasCordoned => !Before.HasOurCordon && After is { HasOurCordon: true };

    public bool LostMemberOf(EtcdCluster etcd) =>
        Before.Etcds.Contains(etcd) && After?.Etcds.Contains(etcd) != true;
}
