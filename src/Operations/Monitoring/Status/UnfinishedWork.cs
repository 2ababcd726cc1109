using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Monitoring.Status;

/// <summary>
/// Finds operations that were cancelled or failed after their first
/// change, and whose goal is still open.
/// </summary>
internal sealed class UnfinishedWork(
    IServiceProvider services, IWorkflowInstances instances, ChangeLog changes, DismissedRuns dismissed)
{
    private const string Key = "unfinished";

    /// <summary>After these, the whole cluster matches its spec.</summary>
    private static readonly string[] Settling =
        [WorkflowIds.Bootstrap, WorkflowIds.Apply, WorkflowIds.Restore];

    /// <summary>An apply has a record of its own, which lists its open parts.</summary>
    private static readonly string[] Watched =
    [
        .. from operation in Operation.All
           where operation.Footprint.Reach is not (Reach.Harmless or Reach.Watching)
           where !operation.Footprint.Does(Duties.ApplySpec)
           select operation.Id,
    ];

    /// <summary>The run that has stopped halfway. Null for other conditions.</summary>
    public static string? RunOf(Condition condition) => condition.Key.Split('/') is [Key, var run] ? run : null;

    public async Task<List<Condition>> FindAsync(
        ClusterStatus status, ClusterPlan plan, CancellationToken token)
    {
        var filter = new InstanceFilter
        {
            CorrelationId = status.Cluster,
            DefinitionIds = Watched,
            Status = WorkflowStatus.Finished,
            SubStatuses = [WorkflowSubStatus.Cancelled, WorkflowSubStatus.Faulted],
        };
        var ended = (await instances.ListAsync(filter, token)).Items
            .Where(run => run.FinishedAt >= plan.CreatedAt && run.RootInstanceId != status.Apply?.Run)
            .Where(run => status.Runs.All(active => active.Definition != run.DefinitionId));
        var (conditions, seen) = (new List<Condition>(), new HashSet<(string, string?)>());
        foreach (var run in ended)
        {
            if (await changes.CountAsync(run.Id, token) == 0)
                continue;

            // The newest attempt at a goal stands for the earlier ones.
            var attempt = await ReadAsync(run, plan, token);
            if (!seen.Add((run.DefinitionId, attempt.Replaced)) || IsDismissed(run))
                continue;
            if (!await HoldsAsync(attempt, status, token) && !await IsRepeatedAsync(attempt, plan, token))
                conditions.Add(Describe(attempt));
        }

        return conditions;
    }

    /// <summary>
    /// Whether a bootstrap completes its work. The spec has no keys, and a bootstrap changes no version.
    /// </summary>
    private static bool FollowsSpec(Operation operation) =>
        operation is not KeyRotationOperation
        && !operation.Footprint.Does(Duties.ChangeVersion | Duties.RotateAuthorities);

    private static Condition Describe(Attempt attempt)
    {
        var (run, operation, scope, _) = attempt;
        var command = $"{operation.Command} {operation.Switch ?? attempt.Replaced}".TrimEnd();
        var ending = run.SubStatus == WorkflowSubStatus.Cancelled ? "was cancelled" : "failed";
        var cause = $"'{command}' stopped halfway: run {run.Id} {ending} after it had changed the cluster.";
        HintedText repeat = "Repeat the operation.";
        if (FollowsSpec(operation) && !operation.Footprint.Does(Duties.ConfigureCluster))
            repeat = $"Repeat the operation, or bring the cluster to its spec with {new Hint("bootstrap", scope.Cluster)}.";

        return new Condition($"{Key}/{run.Id}", "run") { Kind = ConditionKind.Care }
            .Fails("An operation stopped halfway", cause)
            .Advise($"{repeat} To leave it as it is: {new Hint("runs", "dismiss", run.Id)}.");
    }

    private bool IsDismissed(WorkflowInstance run) =>
        dismissed.HasAny(run.CorrelationId!, run.Id, run.RootInstanceId);

    /// <summary>A list of runs lacks their inputs.</summary>
    private async Task<Attempt> ReadAsync(WorkflowInstance run, ClusterPlan plan, CancellationToken token)
    {
        var input = RunInput.Of(await instances.FindAsync(run.Id, token) ?? run);
        input.Values[RunInput.ClusterName] = plan.Name;
        var scope = new OperationScope(services, input, token) { Run = run.Id, Began = run.CreatedAt };
        var operation = Operation.Find(run.DefinitionId)!;
        var isReplacement = SafeguardRules.Turns.GetValueOrDefault(run.DefinitionId) is { Replaces: true };
        return new(run, operation, scope, isReplacement ? (await operation.LostMachinesAsync(scope))[0] : null);
    }

    /// <summary>Another kind of run may have reached the goal, such as a repair or a rollback.</summary>
    private async Task<bool> HoldsAsync(Attempt attempt, ClusterStatus status, CancellationToken token)
    {
        var footprint = attempt.Operation.Footprint;
        if (footprint.Does(Duties.ChangeVersion))
            return status.Upgrade is not { IsAbandoned: true } open || open.Since > attempt.Run.FinishedAt;

        var areNodesReady = status.Nodes.All(node => node.IsReady);
        if (footprint.Does(Duties.AddWorkers | Duties.RemoveWorkers))
        {
            var recorded = attempt.Operation.GoalsOf(attempt.Scope).First(goal => !goal.IsLive);
            return areNodesReady && await recorded.MissedAsync(attempt.Scope) is null;
        }
        if (attempt.Replaced is not { } name)
            return false;
        if (status.Nodes.All(node => node.Name != name))
            return true;

        var made = await changes.ReadAsync(attempt.Run.Id, token);
        return made.Exists(change => change.Data is { Verb: Verbs.Delete, Kind: Subjects.Instance })
            && status.Health == HealthVerdict.Healthy;
    }

    private async Task<bool> IsRepeatedAsync(Attempt attempt, ClusterPlan plan, CancellationToken token)
    {
        var filter = new InstanceFilter
        {
            CorrelationId = plan.Name,
            DefinitionIds = [attempt.Operation.Id, .. FollowsSpec(attempt.Operation) ? Settling : []],
            SubStatuses = [WorkflowSubStatus.Finished],
        };
        var successes = (await instances.ListAsync(filter, token)).Items;
        foreach (var later in successes.Where(run => run.FinishedAt > attempt.Run.FinishedAt))
        {
            if (attempt.Replaced is null || Settling.Contains(later.DefinitionId))
                return true;
            if ((await ReadAsync(later, plan, token)).Replaced == attempt.Replaced)
                return true;
        }

        return false;
    }

    private sealed record Attempt(
        WorkflowInstance Run, Operation Operation, OperationScope Scope, string? Replaced);
}
