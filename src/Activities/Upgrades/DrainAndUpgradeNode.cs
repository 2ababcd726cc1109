using k8s.Models;
using Masterplan.Activities.Drains;
using Masterplan.Activities.Masters;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Kubernetes.Drain;

[Activity("Masterplan", "Kubernetes",
    "Drains a node without breaking a PodDisruptionBudget. Then replaces kube-proxy, its other static pods except etcd, and its kubelet. "
        + "The node stays cordoned.",
    DisplayName = "Drain and upgrade node")]
public sealed class DrainAndUpgradeNode : NodeActivity, IPreviewed, IOnlyChanges, IDisruptsNode
{
    private const string NotReadySinceProperty = "NotReadySince";
    private const string ProxyAwaySinceProperty = "ProxyAwaySince";
    private static readonly TimeSpan UntilSkipped = TimeSpan.FromMinutes(10);

    /// <summary>kube-proxy may need the API server that changes next. The gate reports one that stays away.</summary>
    private static readonly TimeSpan ProxyPatience = TimeSpan.FromMinutes(2);

    private static readonly Progress NoApiServer = Progress.NotYet("No API server is ready");

    [Required]
    [Input(DisplayName = "Version", Description = "The Kubernetes version to reach, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var version = KubernetesVersion.Parse(scope.Context.Get(TargetVersion) ?? "");
        if (await scope.Service<IGate>().PrepareDrainAsync(scope, name) is { } preparing)
            return preparing;

        try
        {
            return await AdvanceAsync(scope, name, version);
        }
        catch (NodeException exception) when (exception.IsTransient && IsRollbackOfWorker(scope, name, version))
        {
            if (!await IsNotReadyAsync(scope, name) || await AnswersAsync(scope, name))
                throw;

            scope.Warn($"Worker '{name}' does not answer, and was skipped. "
                + $"Its repair gives it {version}, and so does another `masterplan rollback {scope.Cluster}`.");
            return Progress.Done;
        }
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        var version = KubernetesVersion.Parse(scope.Context.Get(TargetVersion) ?? "");
        var memory = await scope.NodeAsync(name);
        var isDue = memory.Version != version.ToString();

        var isBack = await UpgradeJournal.NoteChangeAsync(scope, name, version);
        var skipsDrain = isBack && await IsNotReadyAsync(scope, name);
        if (isDue && !skipsDrain)
        {
            DrainPreview.Of(scope).AtOnce = scope.Plan.Spec.Maintenance.MaxUnavailable;
            await DrainPreview.Of(scope).AddAsync(scope, name);
        }

        await using var machine = await scope.OpenAsync(name);
        var desired = await DesiredAsync(scope, name, version);
        await new MasterChange(scope, name).ReplaceAsync(machine, desired.StaticPods);
        if (isDue)
            await UpgradeKubeletAsync(scope, machine, desired, version);
    }

    private static async Task<NodeConfiguration> DesiredAsync(
        ClusterScope scope, string name, KubernetesVersion version)
    {
        var desired = await scope.ConfigurationAsync(name, version);
        return desired with { StaticPods = [.. desired.StaticPods.Where(pod => pod.Name != StaticPods.Etcd)] };
    }

    private static bool IsRollbackOfWorker(ClusterScope scope, string name, KubernetesVersion version) =>
        scope.Plan.Node(name).Role == NodeRole.Worker
        && scope.FindUpgrade() is { Phase: UpgradePhase.RollingBack } rollback
        && rollback.Lower == version;

    private static async Task<bool> AnswersAsync(ClusterScope scope, string name)
    {
        try
        {
            await using var machine = await scope.OpenAsync(name);
            await machine.InspectAsync(["/etc/machine-id"], scope.CancellationToken);
            return true;
        }
        catch (NodeException exception) when (exception.IsTransient)
        {
            return false;
        }
    }

    private static async Task<Progress> AdvanceAsync(ClusterScope scope, string name, KubernetesVersion version)
    {
        var memory = await scope.Registry.NodeAsync(scope.Cluster, name, scope.CancellationToken);
        var isDue = memory.Version != version.ToString();
        await using var machine = await scope.OpenAsync(name);
        await OutdatedRecords.AdoptKeysAsync(scope, machine);

        var isBack = await UpgradeJournal.NoteChangeAsync(scope, name, version);
        var desired = await DesiredAsync(scope, name, version);
        if (await LastApiServer.ObstacleAsync(scope, machine, desired.StaticPods) is { } needed)
            return needed;

        // A broken kubelet ends neither pods nor static pods, so a rollback handles it first.
        var mayBeBroken = isDue ? isBack : IsRollbackOfWorker(scope, name, version);
        if (mayBeBroken && await IsNotReadyAsync(scope, name))
        {
            if (!isDue)
                return await ReviveAsync(scope, machine, desired, version);

            await UpgradeKubeletAsync(scope, machine, desired, version);
            return Starting(name, version);
        }

        if (isDue && await DrainAdmission.WaitAsync(scope, name) is { } limited)
            return limited;

        return await ChangeAsync(scope, machine, desired, version, isDue);
    }

    /// <summary>A node whose kubelet is not due only gets its static pods, without a drain.</summary>
    private static async Task<Progress> ChangeAsync(
        ClusterScope scope, INode machine, NodeConfiguration desired, KubernetesVersion version, bool isDue)
    {
        var name = machine.Name;
        if (await ReplaceProxyAsync(scope, machine, desired.StaticPods, drains: isDue) is { } replacing)
            return replacing;

        // An only master has no API server meanwhile, so nothing before this may need one.
        if (isDue && await new MasterChange(scope, name).ReplaceAsync(machine, desired.StaticPods) is { } stopping)
            return stopping;
        if (await scope.FindApiServerAsync() is not { } api)
            return NoApiServer;

        if (isDue && (await WaitForOwnApiServerAsync(scope, name) ?? await DrainAsync(scope, api, name)) is { } waiting)
            return waiting;
        if (isDue)
            await UpgradeKubeletAsync(scope, machine, desired, version);

        return await new MasterChange(scope, name).AdvanceAsync(machine, desired.StaticPods)
            ?? Reached(await api.NodeAsync(name, scope.CancellationToken), name, version);
    }

    /// <summary>
    /// Null once the new kube-proxy runs. The old one has to see the evicted pods leave. The new one has to see the
    /// API server and the kubelet restart, because it would keep a chain that the old one has emptied
    /// (kubernetes/kubernetes#130119).
    /// </summary>
    private static async Task<Progress?> ReplaceProxyAsync(
        ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods, bool drains)
    {
        var change = new MasterChange(scope, node.Name);
        var proxy = pods.Single(pod => pod.Name == StaticPods.KubeProxy);
        var found = await node.InspectAsync([.. pods.Select(pod => pod.Manifest.Path)], scope.CancellationToken);
        var isOld = found.TryGetValue(proxy.Manifest.Path, out var fact) && fact != proxy.Manifest.Fact;

        // Pods without a manifest are being replaced, and must not wait for a drain.
        var isMidway = pods.Any(pod => pod != proxy && !found.ContainsKey(pod.Manifest.Path));
        if (isMidway && await change.ReplaceAsync(node, pods) is { } stopping)
            return stopping;
        if (!isMidway && isOld && drains && await DrainBesideOldProxyAsync(scope, node) is { } draining)
            return draining;

        return await change.AdvanceAsync(node, [proxy]) ?? await WaitForProxyAsync(scope, node);
    }

    /// <summary>
    /// Null also if the drain has to follow the change: kube-proxy is down already, or a master's change may bring the API back.
    /// </summary>
    private static async Task<Progress?> DrainBesideOldProxyAsync(ClusterScope scope, INode node)
    {
        if (!await RestartQueue.RunsKubeProxyAsync(node, scope.CancellationToken))
            return null;
        if (await scope.FindApiServerAsync() is { } api)
            return await DrainAsync(scope, api, node.Name);

        return scope.Plan.Node(node.Name).Role == NodeRole.Master ? null : NoApiServer;
    }

    private static async Task<Progress?> WaitForProxyAsync(ClusterScope scope, INode node)
    {
        if (await RestartQueue.RunsKubeProxyAsync(node, scope.CancellationToken))
            return null;

        var isPatient = TimeSinceFirst(scope, ProxyAwaySinceProperty) < ProxyPatience;
        return isPatient ? Progress.NotYet($"kube-proxy on '{node.Name}' is starting") : null;
    }

    /// <summary>The time since the first call with this property.</summary>
    private static TimeSpan TimeSinceFirst(ClusterScope scope, string property)
    {
        var spent = Spent(scope.Context);
        var stored = scope.Context.GetProperty<string>(property);
        var since = stored is null ? spent : TimeSpan.Parse(stored, CultureInfo.InvariantCulture);
        scope.Context.SetProperty(property, $"{since}");
        return spent - since;
    }

    /// <summary>
    /// A worker may be down for a reason that the old version does not fix, and its repair waits for the rollback.
    /// </summary>
    private static async Task<Progress> ReviveAsync(
        ClusterScope scope, INode worker, NodeConfiguration desired, KubernetesVersion version)
    {
        await scope.RestartAsync(worker, await worker.StoppedAsync([NodeUnits.Kubelet], scope.CancellationToken));

        if (TimeSinceFirst(scope, NotReadySinceProperty) < UntilSkipped)
            return Starting(worker.Name, version);

        // The kubelet replaces its static pods when it returns.
        var manifests = desired.StaticPods.Select(pod => pod.Manifest.Path);
        var found = await worker.InspectAsync([.. manifests], scope.CancellationToken);
        var outdated = NodeChanges.Compare(desired, found).StaticPods;
        await scope.UploadAsync(worker, [.. outdated.Select(pod => pod.Manifest)]);

        scope.Warn($"Worker '{worker.Name}' has {version} again, but is not Ready. It is left to its repair.");
        return Progress.Done;
    }

    private static Progress Starting(string name, KubernetesVersion version) =>
        Progress.NotYet($"The kubelet {version} of '{name}' is starting");

    private static async Task<Progress?> DrainAsync(ClusterScope scope, KubernetesApi api, string name) =>
        await NodeDrain.AdvanceAsync(scope, api, await NodeDrain.RegisteredAsync(scope, api, name));

    private static async Task<Progress?> WaitForOwnApiServerAsync(ClusterScope scope, string name)
    {
        if (scope.Plan.Node(name).Role != NodeRole.Master)
            return null;

        // A kubelet that starts without its API server reports late.
        var own = await scope.ApiServerAsync(name);
        if (!await own.IsReadyAsync(scope.CancellationToken))
            return Progress.NotYet($"The API server of '{name}' is starting");

        return null;
    }

    private static async Task<bool> IsNotReadyAsync(ClusterScope scope, string name) =>
        await scope.FindApiServerAsync() is { } api
        && await api.NodeAsync(name, scope.CancellationToken) is { } node
        && !node.IsReady();

    private static Progress Reached(V1Node? node, string name, KubernetesVersion version)
    {
        if (node is not null && node.KubeletVersion() == version.ToString() && node.IsReady())
            return Progress.Done;

        var reported = node?.KubeletVersion() ?? "nothing";
        return Progress.NotYet($"The kubelet of '{name}' reports {reported}, not yet {version} and Ready");
    }

    private static async Task UpgradeKubeletAsync(
        ClusterScope scope, INode node, NodeConfiguration desired, KubernetesVersion version)
    {
        await PrepareNodes.InstallKubeletAsync(scope, node, version);

        var kubelet = desired.Units.Single(unit => unit.Name == NodeUnits.Kubelet);
        var paths = desired.AllFiles.Select(file => file.Path);
        var found = await node.InspectAsync([.. paths], scope.CancellationToken);
        var changes = NodeChanges.Compare(desired with { Units = [kubelet] }, found);
        changes = await new HaproxyChange(scope, node, desired).ReloadAsync(changes);
        await scope.UploadAsync(node, [.. changes.Files, .. changes.Units.Select(unit => unit.File)]);
        await node.MustRunAsync(scope.CancellationToken, "systemctl", "daemon-reload");

        var restart = new NodeCommand("systemctl", "restart", NodeUnits.Kubelet) { Limit = NodeLimits.Restart };
        await scope.ChangeAsync(
            [Change.Of(Verbs.Restart, Subjects.Unit, NodeUnits.Kubelet, node.Name)],
            () => node.MustRunAsync(restart, scope.CancellationToken));
        await scope.RememberAsync(node.Name, row => row.Version = version.ToString());
    }
}
