using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

/// <summary>
/// The rollback of a node that is not Ready. A broken kubelet ends neither pods nor static pods, so it goes back first.
/// A worker may be down for a reason that the old version does not fix, and its repair waits for the rollback.
/// </summary>
internal sealed class BrokenNodeRollback(ClusterScope scope, string name, KubernetesVersion version)
{
    private static readonly TimeSpan UntilSkipped = TimeSpan.FromMinutes(10);

    private bool IsRollbackOfWorker
    {
        get
        {
            if (scope.Plan.Node(name).Role != NodeRole.Worker)
                return false;

            var upgrade = scope.FindUpgrade();
            return upgrade?.Phase == UpgradePhase.RollingBack && upgrade.Lower == version;
        }
    }

    private StepTimer NotReady => new(scope.Context, "NotReadySince");

    private Progress Starting => Progress.NotReady(name, $"The kubelet {version} of '{name}' is starting");

    public async Task<bool> AppliesAsync(bool isKubeletDue, bool isBack)
    {
        var isRollback = isKubeletDue ? isBack : IsRollbackOfWorker;
        if (isRollback && await IsNotReadyAsync())
            return true;

        // A node that fails again later in this step gets the full time again.
        NotReady.Reset();
        return false;
    }

    public async Task<Progress> AdvanceAsync(INode node, NodeConfiguration desired, bool isKubeletDue)
    {
        var driver = new NodeDriver(scope, node, desired);
        if (isKubeletDue)
            await new UnitChange(scope, node, desired).ReplaceKubeletAsync(version);

        // A plan expects the node to return.
        return await scope.WorkAsync(
            () => AwaitKubeletAsync(node, driver, isKubeletDue), forecast: () => driver.UpgradeAsync(version, isKubeletDue: false));
    }

    private async Task<Progress> AwaitKubeletAsync(INode node, NodeDriver driver, bool isKubeletDue)
    {
        if (isKubeletDue)
            return Starting;

        await scope.RestartAsync(node, await node.StoppedAsync([NodeUnits.Kubelet], scope.CancellationToken));
        if (NotReady.Measure() < UntilSkipped)
            return Starting;

        await driver.LeaveManifestsAsync();
        scope.Warn($"Worker '{name}' has {version} again, but is not Ready. It is left to its repair.");
        return Progress.Done;
    }

    /// <summary>True for a worker that neither Kubernetes nor SSH reaches.</summary>
    public async Task<bool> TrySkipAsync()
    {
        if (!IsRollbackOfWorker || !await IsNotReadyAsync() || await AnswersAsync())
            return false;

        scope.Warn($"Worker '{name}' does not answer, and was skipped. "
            + $"Its repair gives it {version}, and so does another `masterplan rollback {scope.Cluster}`.");
        return true;
    }

    private async Task<bool> IsNotReadyAsync()
    {
        var api = await scope.FindApiServerAsync();
        if (api is null)
            return false;

        var node = await api.NodeAsync(name, scope.CancellationToken);
        return node is not null && !node.IsReady();
    }

    private async Task<bool> AnswersAsync()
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
}
