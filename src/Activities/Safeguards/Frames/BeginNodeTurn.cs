using System.ComponentModel;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Frames;

[Browsable(false)]
[Activity("Masterplan", "Nodes",
    "Waits until the cluster can do without the current node, and records the run's baseline.",
    DisplayName = "Check cluster")]
[GeneralStep]
public sealed class BeginNodeTurn : ClusterActivity, IPreviewed, ISafeguard
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var turn = scope.Context.ParentActivityExecutionContext!;
        var typed = Turn.NodeOf(scope.Context) ?? "";
        var isInLoop = NodeTurn.LoopOf(turn) is not null;
        if (isInLoop && scope.Plan.FindNode(typed) is null)
        {
            scope.Warn($"Node '{typed}' left the cluster before its turn.");
            turn.Set(NodeTurn.IsGoneKey, true);
            return Progress.Skipped;
        }

        // A person may skip this step, and must not skip the hooks with it.
        await DescribeTurnAsync(scope);
        await NoteHooksAsync(scope);
        var node = scope.NodeNamed(typed);
        var quorum = await WaitForQuorumAsync(scope, node, NodeTurn.RulesOf(turn).Quorum);
        if (!quorum.IsDone)
            return quorum;

        return await scope.WaitAsync(() => ReserveAsync(scope, turn, node, isInLoop));
    }

    private static async Task<Progress> ReserveAsync(ClusterScope scope, ActivityExecutionContext turn, PlannedNode node, bool isInLoop)
    {
        var running = await CommandObstacleAsync(scope, node, NodeTurn.RulesOf(turn));
        if (!running.IsDone)
            return running;
        if (isInLoop && await ChangedWorkerAsync(scope) is { IsDone: false } changing)
            return changing;
        if (await scope.Service<IGate>().NoteBaselineAsync(scope) is { IsDone: false } waiting)
            return waiting;
        if (NodeTurn.RulesOf(turn) is { Drains: false, PassesGate: true })
            await scope.Service<IGate>().ForgetHealedAsync(scope);

        await scope.ReserveNodeAsync(node.Name);
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        await DescribeTurnAsync(scope);
        await NoteHooksAsync(scope);
        await scope.GateAsync(AttemptAsync);
    }

    /// <summary>Gives the turn its node's full name. Repairs and rollbacks use the turns of other changes.</summary>
    private static async Task DescribeTurnAsync(ClusterScope scope)
    {
        var turn = scope.Context.ParentActivityExecutionContext!;
        if (NodeTurn.LoopOf(turn) is not null)
            return;

        if (scope.Plan.FindNode($"{scope.Cluster}-{Turn.NodeOf(scope.Context)}") is { } node)
            turn.Set(Turn.NodeKey, node.Name);

        var run = await scope.FootprintAsync();
        if (run.Does(Duties.RepairWorkers | Duties.RepairMaster))
            turn.Set(Turn.ReasonKey, "repair");
        else if (run.IsRecovery && run.Does(Duties.ChangeVersion))
            turn.Set(Turn.ReasonKey, "rollback");
    }

    /// <summary>A repeated upgrade also gives a turn to the nodes that have its version already.</summary>
    private static async Task NoteHooksAsync(ClusterScope scope)
    {
        var turn = scope.Context.ParentActivityExecutionContext!;
        var node = Turn.NodeOf(scope.Context) ?? "";
        if (TurnHooks.Of(scope.Plan, node).Count == 0)
            return;

        await scope.CheckRecordsAsync();
        turn.TryGetWorkflowInput<string>("Version", out var target);
        var isUpgraded = NodeTurn.RulesOf(turn).ChangesVersion
            && (await scope.NodeAsync(node)).Version == $"{KubernetesVersion.Parse(target ?? "")}";
        if (!isUpgraded)
            turn.Set(NodeTurn.HasHooksKey, true);
    }

    private static async Task<Progress> WaitForQuorumAsync(ClusterScope scope, PlannedNode node, QuorumRule rule)
    {
        if (node.Role == NodeRole.Worker || rule == QuorumRule.InBody)
            return Progress.Done;
        if (rule == QuorumRule.WithoutNode)
            return await scope.Interlock.AskAsync(scope, node.Name, Stakes.ControlPlane);

        var except = rule == QuorumRule.AllOthers ? node.Name : "";
        foreach (var cluster in EtcdCluster.All)
        {
            var progress = await WaitForEtcdQuorum.JudgeAsync(scope, cluster, needsAll: true, except);
            if (!progress.IsDone)
                return progress;
        }

        return Progress.Done;
    }

    /// <summary>The deletion of its machine ends a command, and neither a repair nor a recovery waits for a silent node.</summary>
    private static async Task<Progress> CommandObstacleAsync(ClusterScope scope, PlannedNode node, TurnRules rules)
    {
        var deleted = rules.Removes || rules.Replaces ? node.Name : null;
        var running = await UnseenCommand.WaitAsync(scope, command => command.Node != deleted);
        if (running.IsDone)
            return Progress.Done;

        var run = await scope.FootprintAsync();
        return run.IsRecovery || run.RecoversMasters || run.Does(Duties.RepairWorkers | Duties.RepairMaster) ? Progress.Done : running;
    }

    /// <summary>A bootstrap restarts workers without the lock. The baseline would take such a worker for broken.</summary>
    private static async Task<Progress> ChangedWorkerAsync(ClusterScope scope)
    {
        var changes =
            from run in await scope.OtherRunsAsync()
            from worker in scope.Plan.Workers
            where run is { IsQuiet: false, IsUsers: false } && run.IsAt(worker.Name)
            select $"Run '{run.Id}' is changing '{worker.Name}'";
        if (changes.FirstOrDefault() is not { } change)
            return Progress.Done;

        RenewDeadline(scope.Context);
        return Progress.NotYet(new Cause.RunInTheWay(), change);
    }
}
