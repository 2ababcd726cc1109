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
    "Drains a node without breaking a PodDisruptionBudget, replaces its static pods except etcd meanwhile, and upgrades its kubelet. "
        + "The node stays cordoned.",
    DisplayName = "Drain and upgrade node")]
public sealed class DrainAndUpgradeNode : NodeActivity, IPreviewed, IOnlyChanges, IDisruptsNode
{
    private const string NotReadySinceProperty = "NotReadySince";
    private static readonly TimeSpan UntilSkipped = TimeSpan.FromMinutes(10);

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

        // An only master has no API server meanwhile, so nothing before this may need one.
        var stopping = isDue ? await new MasterChange(scope, name).ReplaceAsync(machine, desired.StaticPods) : null;
        if (stopping?.Delay == TimeSpan.Zero)
            return stopping;
        if (await scope.FindApiServerAsync() is not { } api)
            return stopping ?? Progress.NotYet("No API server is ready");

        if (isDue && await DrainAsync(scope, api, name, stopping) is { } waiting)
            return waiting;
        if (isDue)
            await UpgradeKubeletAsync(scope, machine, desired, version);

        return await new MasterChange(scope, name).AdvanceAsync(machine, desired.StaticPods)
            ?? Reached(await api.NodeAsync(name, scope.CancellationToken), name, version);
    }

    /// <summary>
    /// A worker may be down for a reason that the old version does not fix, and its repair waits for the rollback.
    /// </summary>
    private static async Task<Progress> ReviveAsync(
        ClusterScope scope, INode worker, NodeConfiguration desired, KubernetesVersion version)
    {
        await scope.RestartAsync(worker, await worker.StoppedAsync([NodeUnits.Kubelet], scope.CancellationToken));

        var spent = Spent(scope.Context);
        var stored = scope.Context.GetProperty<string>(NotReadySinceProperty);
        var since = stored is null ? spent : TimeSpan.Parse(stored, CultureInfo.InvariantCulture);
        scope.Context.SetProperty(NotReadySinceProperty, $"{since}");
        if (spent - since < UntilSkipped)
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

    /// <summary>Null once the kubelet may be replaced.</summary>
    private static async Task<Progress?> DrainAsync(
        ClusterScope scope, KubernetesApi api, string name, Progress? stopping)
    {
        try
        {
            var node = await NodeDrain.RegisteredAsync(scope, api, name);
            var draining = await NodeDrain.AdvanceAsync(scope, api, node);
            if ((draining ?? stopping) is { } waiting)
                return waiting;
        }
        catch (MasterplanException fault) when (!fault.IsTransient && stopping is not null)
        {
            // The run must not suspend while the manifests of the old static pods are removed.
            return stopping;
        }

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
