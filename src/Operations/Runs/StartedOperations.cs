using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs;

/// <summary>An operation that a step starts is a run of its own, with that step as its key.</summary>
internal static class StartedOperations
{
    /// <summary>The key changes whenever a failed operation has stopped the run, so a retry starts a new one.</summary>
    public static async Task<string> CurrentKeyAsync(
        IWorkflowInstances instances, string instance, string execution, CancellationToken token)
    {
        var incidents = await instances.IncidentsAsync(
            instance, includeDescendants: false, includeResolved: true, token);
        return KeysOf(instance, execution, incidents)[^1];
    }

    public static async Task<List<WorkflowInstance>> ListAsync(
        IWorkflowInstances instances, RunTree tree, CancellationToken token)
    {
        var keys = tree.Executions
            .Where(StartsOperation)
            .SelectMany(step => KeysOf(step.InstanceId, step.Id, tree.Incidents));

        var started = new List<WorkflowInstance>();
        foreach (var key in keys)
            started.AddRange((await instances.ListAsync(new() { IdempotencyKey = key }, token)).Items);
        return started;
    }

    /// <summary>The last operation that a step has started, if any.</summary>
    public static async Task<WorkflowInstance?> FindAsync(IWorkflowInstances instances, ActivityExecutionRecord step)
    {
        if (!StartsOperation(step))
            return null;

        var key = await CurrentKeyAsync(instances, step.InstanceId, step.Id, CancellationToken.None);
        return (await instances.ListAsync(new() { IdempotencyKey = key })).Items.SingleOrDefault();
    }

    private static bool StartsOperation(ActivityExecutionRecord step) =>
        step.ActivityType is $"Masterplan.{nameof(RunOperation)}" or $"Masterplan.{nameof(SetPoolSize)}";

    private static List<string> KeysOf(string instance, string execution, IEnumerable<Incident> incidents)
    {
        var first = $"{instance}/{execution}";
        var later = incidents
            .Where(incident => incident.ActivityInstanceId == execution)
            .Where(incident => incident.IsOf<UnhandledOutcomeException>())
            .Select(incident => $"{first}/{incident.Id}");
        return [first, .. later];
    }
}

/// <summary>The problem says why the operation is suspended, or has not succeeded.</summary>
internal sealed record StartedOperation(RunLine Run, int Changes, string? Problem);
