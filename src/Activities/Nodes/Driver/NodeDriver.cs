using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Driver;

/// <summary>
/// Takes a node through the stages of <see cref="NodeOrder"/>, up to the first stage that has to wait.
/// A driver serves one attempt. In a plan, it lists the changes of all stages, and waits for nothing.
/// </summary>
internal sealed class NodeDriver(ClusterScope scope, INode node, NodeConfiguration desired)
{
    private readonly UnitChange _units = new(scope, node, desired);
    private readonly HaproxyChange _haproxy = new(scope, node, desired);
    private readonly ProxyRestart _proxy = new(scope, node);
    private NodeChanges _changes = new([], [], []);
    private KubernetesVersion _version;
    private NodeGoal _goal;
    private bool _hasListedDrain;

    /// <summary>The stage at which the last call has returned a wait.</summary>
    public Act? Pending { get; private set; }

    private bool IsMaster => scope.Plan.Node(node.Name).Role == NodeRole.Master;

    /// <summary>Asks early, so that a master whose API server must stay is neither drained nor locked.</summary>
    public async Task<Progress> AskInterlockAsync()
    {
        if (!IsMaster)
            return Progress.Done;

        var changes = await CompareManifestsAsync();
        if (!changes.Replaces(StaticPods.ApiServer))
            return Progress.Done;

        return await scope.Interlock.AskAsync(scope, node.Name, Stakes.ApiServer);
    }

    /// <summary>Done once the node has its files and units, and these static pods or else all.</summary>
    public Task<Progress> ConfigureAsync(NodeGoal goal, NodeChanges changes, IEnumerable<StaticPod>? pods = null)
    {
        _changes = changes;
        return FollowAsync(goal, pods ?? desired.StaticPods);
    }

    /// <summary>Done once these static pods run.</summary>
    public async Task<Progress> ReplaceAsync(IReadOnlyList<StaticPod> pods)
    {
        _changes = await CompareManifestsAsync();
        return await FollowAsync(NodeGoal.Pods, pods);
    }

    /// <summary>
    /// Drains the node for a new kubelet, while its old kube-proxy still runs.
    /// If a drain is not possible yet, <see cref="UpgradeAsync"/> drains the node just before the kubelet changes.
    /// </summary>
    public async Task<Progress> DrainForUpgradeAsync()
    {
        _changes = await CompareManifestsAsync();
        var facts = new UpgradeFacts(IsKubeletDue: true, LacksManifest(), await CanDrainBesideOldProxyAsync());
        return await FollowAsync(NodeGoal.Drained, [], facts);
    }

    /// <summary>Done once the static pods run, and the kubelet of this version is started.</summary>
    public async Task<Progress> UpgradeAsync(KubernetesVersion version, bool isKubeletDue)
    {
        _version = version;
        _changes = await CompareManifestsAsync();
        return await FollowAsync(NodeGoal.Version, desired.StaticPods, new(isKubeletDue, LacksManifest()));
    }

    /// <summary>Makes the changes that interrupt nothing, and returns the rest.</summary>
    public Task<NodeChanges> ReloadAsync(NodeChanges changes) => _haproxy.ReloadAsync(changes);

    /// <summary>For a node whose kubelet is down. That kubelet replaces the pods when it returns.</summary>
    public async Task LeaveManifestsAsync()
    {
        var changes = await CompareManifestsAsync();
        await scope.UploadAsync(node, [.. changes.StaticPods.Select(pod => pod.Manifest)]);
    }

    private async Task<Progress> FollowAsync(NodeGoal goal, IEnumerable<StaticPod> pods, UpgradeFacts facts = default)
    {
        _goal = goal;
        var names = pods.Select(pod => pod.Name).ToList();
        foreach (var stage in NodeOrder.Of(goal, names, facts))
        {
            Pending = stage.Act;
            var progress = await TakeAsync(stage);
            if (!progress.IsDone)
                return progress;
        }

        Pending = null;
        return Progress.Done;
    }

    private async Task<Progress> TakeAsync(Stage stage)
    {
        var pods = desired.StaticPods.Where(pod => stage.Pods.Contains(pod.Name)).ToList();
        var due = pods.Intersect(_changes.StaticPods).ToList();
        if (stage.Act is Act.Replace or Act.Overwrite && due.Exists(pod => pod.Name == StaticPods.KubeProxy))
            _proxy.NoteRestart();

        switch (stage.Act)
        {
            case Act.Drain:
                return await DrainAsync();
            case Act.Files:
                await WriteFilesAsync();
                return Progress.Done;
            case Act.Kubelet:
                await _units.ReplaceKubeletAsync(_version);
                return Progress.Done;
            case Act.Replace:
                return await StaticPodChange.ReplaceAsync(scope, node, pods, beforeEtcdStops: HandOverLeadershipAsync);
            case Act.Overwrite:
                await StaticPodChange.StartAsync(scope, node, due);
                return Progress.Done;
            case Act.Relay:
                return await _haproxy.RestartAsync(_changes);
            default:
                return await WaitAsync(stage.Act, pods);
        }
    }

    private Task<Progress> WaitAsync(Act act, List<StaticPod> pods) => scope.WaitAsync(() => LookAsync(act, pods));

    private async Task<Progress> LookAsync(Act act, List<StaticPod> pods)
    {
        return act switch
        {
            Act.AwaitInfraEtcd => WaitForInfraEtcd(),
            Act.AwaitUnits => await WaitForUnitsAsync(),
            Act.AwaitKubelet => _proxy.WaitForKubelet(),
            Act.AwaitPods => await StaticPodChange.WaitAsync(scope, node, pods),
            Act.AwaitProxy => await _proxy.WaitUntilListeningAsync(),
            Act.AwaitApiServer => await WaitForApiServerAsync(),
            Act.CheckProxy => await _proxy.CheckRulesAsync(pods[0]),
            _ => throw new ArgumentOutOfRangeException(nameof(act), act, "The driver has no case for this stage."),
        };
    }

    private async Task<Progress> DrainAsync()
    {
        if (scope.Preview is not null)
        {
            if (!_hasListedDrain)
                await DrainPreview.Of(scope).AddAsync(scope, node.Name);

            _hasListedDrain = true;
            return Progress.Done;
        }

        var api = await scope.FindApiServerAsync();
        if (api is null)
            return Progress.NotYet(new Cause.ApiUnavailable(), "No API server is ready");

        var registered = await NodeDrain.RegisteredAsync(scope, api, node.Name);
        return await NodeDrain.AdvanceAsync(scope, api, registered);
    }

    private async Task WriteFilesAsync()
    {
        var restartsKubelet = _changes.Units.Any(unit => unit.Name == NodeUnits.Kubelet);
        try
        {
            if (_goal == NodeGoal.Trial)
                await WriteForTrialAsync();
            else
                await WriteForGoodAsync();
        }
        finally
        {
            // A write that has failed may have restarted the kubelet too.
            if (restartsKubelet && _changes.Replaces(StaticPods.KubeProxy))
                _proxy.NoteKubeletRestart();
        }
    }

    private async Task WriteForGoodAsync()
    {
        await _units.WriteAsync(_changes);
        if (_changes.HasInventory)
            await SettingsInventory.FinishAsync(scope, node, desired);
    }

    /// <summary>A trial must see a unit that has crashed, and keeps the old files until no pod mounts them.</summary>
    private async Task WriteForTrialAsync()
    {
        if (_changes.Files.Count == 0 && _changes.Units.Count == 0)
            await SettingsInventory.BeginAsync(scope, node, desired);
        else if (scope.Preview is not null)
            await _units.ListAsync(_changes);
        else
            await _units.WriteAsync(_changes);
    }

    private Task HandOverLeadershipAsync() => EtcdLeadership.HandOverAsync(scope, node, node.Name);

    private Progress WaitForInfraEtcd()
    {
        if (_changes.RestartsInfraEtcd)
            return Progress.NotReady(node.Name, $"infra-etcd on '{node.Name}' is restarting");

        return Progress.Done;
    }

    private async Task<Progress> WaitForUnitsAsync()
    {
        var unready = await node.UnreadyAsync(SettingsFiles.UnitsAtRisk(desired), scope.CancellationToken);
        if (unready.Count > 0)
            return Progress.NotReady(node.Name, $"{unready[0]} is starting");

        return Progress.Done;
    }

    private async Task<Progress> WaitForApiServerAsync()
    {
        if (!IsMaster)
            return Progress.Done;

        return await scope.WaitForApiServerAsync(node.Name);
    }

    private async Task<NodeChanges> CompareManifestsAsync()
    {
        var manifests = desired.StaticPods.Select(pod => pod.Manifest.Path).ToList();
        var found = await node.InspectAsync(manifests, scope.CancellationToken);
        return NodeChanges.Compare(desired, found) with { Files = [], Units = [] };
    }

    private bool LacksManifest() =>
        desired.StaticPods.Any(pod => pod.Name != StaticPods.KubeProxy && !_changes.Found.ContainsKey(pod.Manifest.Path));

    private async Task<bool> CanDrainBesideOldProxyAsync()
    {
        if (scope.Preview is not null)
            return true;
        if (!_changes.Replaces(StaticPods.KubeProxy) || !await RestartQueue.RunsKubeProxyAsync(node, scope.CancellationToken))
            return false;

        return !IsMaster || await scope.FindApiServerAsync() is not null;
    }
}
