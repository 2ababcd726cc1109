using Masterplan.Activities.Claims;
using Masterplan.Activities.Drains;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Masters;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Driver;

/// <summary>Takes a node through the stages of <see cref="NodeOrder"/>. In a plan, it lists their changes, and waits for nothing.</summary>
internal sealed class NodeDriver(ClusterScope scope, INode node, NodeConfiguration desired)
{
    private readonly UnitChange _units = new(scope, node, desired);
    private readonly ProxyRestart _proxy = new(scope, node);
    private NodeChanges _changes = new([], [], []);
    private KubernetesVersion _version;
    private NodeGoal _goal;
    private Task? _listedDrain;

    /// <summary>The stage at which the last call has returned a wait.</summary>
    public Act? Pending { get; private set; }

    private bool IsMaster => scope.Plan.Node(node.Name).Role == NodeRole.Master;

    /// <summary>Null once the node has its files and units, and these static pods or else all.</summary>
    public Task<Progress?> ConfigureAsync(NodeGoal goal, NodeChanges changes, IEnumerable<StaticPod>? pods = null)
    {
        _changes = changes;
        return FollowAsync(goal, pods ?? desired.StaticPods);
    }

    /// <summary>Null once these static pods run.</summary>
    public async Task<Progress?> ReplaceAsync(IReadOnlyList<StaticPod> pods) =>
        await ConfigureAsync(NodeGoal.Pods, await CompareAsync(), pods);

    /// <summary>Null once the static pods run, and the kubelet of this version is started.</summary>
    public async Task<Progress?> UpgradeAsync(KubernetesVersion version, bool isKubeletDue)
    {
        (_version, _changes) = (version, await CompareAsync());
        var absent = desired.StaticPods.Where(pod => !_changes.Found.ContainsKey(pod.Manifest.Path));
        var lacksManifest = absent.Any(pod => pod.Name != StaticPods.KubeProxy);
        var facts = new UpgradeFacts(isKubeletDue, lacksManifest, isKubeletDue && await CanDrainBesideOldProxyAsync());
        return await FollowAsync(NodeGoal.Version, desired.StaticPods, facts);
    }

    /// <summary>Makes the changes that interrupt nothing, and returns the rest.</summary>
    public Task<NodeChanges> ReloadAsync(NodeChanges changes) => new HaproxyChange(scope, node, desired).ReloadAsync(changes);

    /// <summary>For a node whose kubelet is down. That kubelet replaces the pods when it returns.</summary>
    public async Task LeaveManifestsAsync() =>
        await scope.UploadAsync(node, [.. (await CompareAsync()).StaticPods.Select(pod => pod.Manifest)]);

    /// <summary>Asks the interlock early, so that a master whose API server must stay is neither drained nor locked.</summary>
    public async Task<Progress?> ObstacleAsync() =>
        IsMaster && (await CompareAsync()).Replaces(StaticPods.ApiServer)
            ? await scope.Interlock.ObstacleAsync(scope, node.Name, Stakes.ApiServer)
            : null;

    private async Task<Progress?> FollowAsync(NodeGoal goal, IEnumerable<StaticPod> pods, UpgradeFacts facts = default)
    {
        _goal = goal;
        foreach (var stage in NodeOrder.Of(goal, [.. pods.Select(pod => pod.Name)], facts))
        {
            var ofStage = desired.StaticPods.Where(pod => stage.Pods.Contains(pod.Name)).ToList();
            if (_changes.StaticPods.Intersect(ofStage).Any(pod => pod.Name == StaticPods.KubeProxy))
                _proxy.Note();

            Pending = stage.Act;
            if (await ActAsync(stage.Act, ofStage) is { } waiting)
                return waiting;
        }

        Pending = null;
        return null;
    }

    private async Task<Progress?> ActAsync(Act act, List<StaticPod> pods) => act switch
    {
        Act.Drain => await DrainAsync(),
        Act.Files => await DoneAsync(WriteFilesAsync()),
        Act.Kubelet => await DoneAsync(_units.ReplaceKubeletAsync(_version)),
        Act.Replace => await StaticPodChange.ReplaceAsync(scope, node, pods, () => EtcdLeadership.HandOverAsync(scope, node, node.Name)),
        Act.Overwrite => await DoneAsync(StaticPodChange.StartAsync(scope, node, [.. pods.Intersect(_changes.StaticPods)])),
        Act.Relay => await new HaproxyChange(scope, node, desired).RestartAsync(_changes),
        _ when scope.Preview is not null => null,
        Act.AwaitInfraEtcd => _changes.RestartsInfraEtcd ? Progress.NotYet($"infra-etcd on '{node.Name}' is restarting") : null,
        Act.AwaitUnits => await WaitForUnitsAsync(),
        Act.AwaitKubelet => _proxy.WaitForKubelet(),
        Act.AwaitPods => await StaticPodChange.WaitAsync(scope, node, pods),
        Act.AwaitProxy => await _proxy.WaitAsync(),
        Act.AwaitApiServer => IsMaster ? await scope.WaitForApiServerAsync(node.Name) : null,
        _ => await _proxy.CheckAsync(pods[0]),
    };

    private static async Task<Progress?> DoneAsync(Task work)
    {
        await work;
        return null;
    }

    private async Task<NodeChanges> CompareAsync()
    {
        var found = await node.InspectAsync([.. desired.StaticPods.Select(pod => pod.Manifest.Path)], scope.CancellationToken);
        return NodeChanges.Compare(desired, found) with { Files = [], Units = [] };
    }

    /// <summary>A trial must see a unit that has crashed, and keeps the old files until no pod mounts them.</summary>
    private async Task WriteFilesAsync()
    {
        if (_changes.Replaces(StaticPods.KubeProxy) && _changes.Units.Any(unit => unit.Name == NodeUnits.Kubelet))
            _proxy.NoteKubeletRestart();

        if (_goal == NodeGoal.Trial && _changes is { Files: [], Units: [] })
            await SettingsInventory.BeginAsync(scope, node, desired);
        else if (_goal == NodeGoal.Trial && scope.Preview is not null)
            await _units.ListAsync(_changes);
        else
            await _units.WriteAsync(_changes);

        if (_goal != NodeGoal.Trial && _changes.HasInventory)
            await SettingsInventory.FinishAsync(scope, node, desired);
    }

    private async Task<Progress?> WaitForUnitsAsync() =>
        await node.UnreadyAsync(SettingsFiles.UnitsAtRisk(desired), scope.CancellationToken) is [var unit, ..]
            ? Progress.NotYet($"{unit} is starting")
            : null;

    private async Task<bool> CanDrainBesideOldProxyAsync()
    {
        if (scope.Preview is not null)
            return true;

        return _changes.Replaces(StaticPods.KubeProxy)
            && await RestartQueue.RunsKubeProxyAsync(node, scope.CancellationToken)
            && (!IsMaster || await scope.FindApiServerAsync() is not null);
    }

    private async Task<Progress?> DrainAsync()
    {
        if (scope.Preview is not null)
            return await DoneAsync(_listedDrain ??= DrainPreview.Of(scope).AddAsync(scope, node.Name));
        if (await scope.FindApiServerAsync() is not { } api)
            return Progress.NotYet("No API server is ready");

        return await NodeDrain.AdvanceAsync(scope, api, await NodeDrain.RegisteredAsync(scope, api, node.Name));
    }
}
