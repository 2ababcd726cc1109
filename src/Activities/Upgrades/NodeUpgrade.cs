using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Interlocks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

/// <summary>The parts of one attempt to bring a node to a version. Each part is safe to repeat.</summary>
internal sealed class NodeUpgrade(ClusterScope scope, INode node, NodeConfiguration desired, KubernetesVersion version)
{
    private readonly NodeDriver _driver = new(scope, node, desired);
    private readonly BrokenNodeRollback _rollback = new(scope, node.Name, version);

    /// <summary>False if the node has the kubelet of this version already, and only its static pods may differ.</summary>
    private bool IsKubeletDue { get; init; }

    private bool IsRollback { get; init; }

    public static async Task<NodeUpgrade> BeginAsync(ClusterScope scope, INode node, KubernetesVersion version)
    {
        var record = await scope.NodeAsync(node.Name);
        var isKubeletDue = record.Version != version.ToString();
        await CheckSkewAsync(scope, node.Name, version);

        // A version that cannot be downloaded must fail before the drain. An upgrade's own phase has prepared all nodes.
        if (isKubeletDue && !scope.IsInPhase && !scope.IsRollbackTo(version))
            await PrepareNodes.DownloadAsync(scope, node, version);

        await scope.SideEffectAsync(() => OutdatedRecords.AdoptKeysAsync(scope, node));

        var isRollback = await UpgradeJournal.NoteChangeAsync(scope, node.Name, version);

        // etcd has a step of its own.
        var configuration = await scope.ConfigurationAsync(node.Name, version);
        var pods = configuration.StaticPods.Where(pod => pod.Name != StaticPods.Etcd).ToList();
        return new(scope, node, configuration with { StaticPods = pods }, version) { IsKubeletDue = isKubeletDue, IsRollback = isRollback };
    }

    public static Task CheckSkewAsync(ClusterScope scope, string node, KubernetesVersion version) =>
        scope.Interlock.CheckSkewAsync(scope, node, ProgramsOf(scope, version), version);

    /// <summary>In a rollback, the control plane keeps its version until all nodes are back.</summary>
    private static string[] ProgramsOf(ClusterScope scope, KubernetesVersion version)
    {
        string[] ofEveryNode = [RunningProgram.Kubelet, StaticPods.KubeProxy];
        return scope.IsRollbackTo(version) ? ofEveryNode : [.. ofEveryNode, .. StaticPods.ControlPlane];
    }

    public Task<Progress> AskInterlockAsync() => _driver.AskInterlockAsync();

    public Task<bool> IsRollbackOfBrokenNodeAsync() => _rollback.AppliesAsync(IsKubeletDue, IsRollback);

    public Task<Progress> RollBackWithoutDrainAsync() => _rollback.AdvanceAsync(node, desired, IsKubeletDue);

    /// <summary>Only a new kubelet needs a drain.</summary>
    public async Task<Progress> DrainAsync()
    {
        if (!IsKubeletDue)
            return Progress.Done;

        var admission = await scope.WaitAsync(() => DrainAdmission.WaitAsync(scope, node.Name));
        if (!admission.IsDone)
            return admission;

        return await _driver.DrainForUpgradeAsync();
    }

    /// <summary><see cref="NodeOrder"/> has the order: kube-proxy, the other static pods, and then the kubelet.</summary>
    public Task<Progress> ReplaceStaticPodsAndKubeletAsync() => _driver.UpgradeAsync(version, IsKubeletDue);

    public Task<Progress> WaitUntilReadyAsync() => scope.WaitAsync(LookAtKubeletAsync);

    private async Task<Progress> LookAtKubeletAsync()
    {
        var api = await scope.FindApiServerAsync();
        if (api is null)
            return Progress.NotYet(new Cause.ApiUnavailable(), "No API server is ready");

        var registered = await api.NodeAsync(node.Name, scope.CancellationToken);
        var reported = registered?.KubeletVersion() ?? "nothing";
        if (registered is not null && registered.IsReady() && reported == version.ToString())
            return Progress.Done;

        return Progress.NotReady(node.Name, $"The kubelet of '{node.Name}' reports {reported}, not yet {version} and Ready");
    }
}
