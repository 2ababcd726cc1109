using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

/// <summary>Moves a suspended run to another version of its workflow. Steps are found by their ids, and never mapped.</summary>
internal sealed class VersionChanges(RuntimeStore store, WorkflowGraphs graphs)
{
    /// <summary>Checks again, because other branches may have continued since the request.</summary>
    public async Task<bool> TryMoveAsync(WorkflowExecutionContext workflow, string version)
    {
        if (await RefusalAsync(workflow, version) is { } refusal)
        {
            workflow.RootContext.AddExecutionLogEntry("Warning", refusal);
            return false;
        }

        var target = await graphs.RowAsync(workflow.DefinitionId, version, CancellationToken.None);
        workflow.Checkpoint.NewVersion = target;
        workflow.RootContext.AddExecutionLogEntry(
            "Warning", $"The run has moved from version {workflow.Instance.Version} of its workflow to version {target.Version}.");
        await using var context = store.Read();
        await new OutputRecovery(workflow, await graphs.GetAsync(version)).RunAsync(context);
        return true;
    }

    private static IQueryable<ActivityExecutionRecord> Finished(RuntimeDbContext context, string run) =>
        context.Executions.AsNoTracking().Where(record => record.InstanceId == run && record.Status == ActivityStatus.Completed);

    /// <summary>Why the run does not fit the version, or null.</summary>
    public async Task<string?> RefusalAsync(WorkflowExecutionContext workflow, string version)
    {
        await using var context = store.Read();
        var finished = await Finished(context, workflow.Id).Select(record => record.NodeId).Distinct().ToHashSetAsync();
        List<string> obstacles;
        try
        {
            var target = await graphs.GetAsync(version);
            obstacles = [.. new VersionFit(workflow, target, finished).Obstacles()];
            obstacles.AddRange(new OutputRecovery(workflow, target).Obstacles(finished));
        }
        catch (DefinitionNotFoundException deleted)
        {
            obstacles = [deleted.Message];
        }

        return obstacles.Count == 0
            ? null
            : $"Run '{workflow.Id}' does not fit the new version, so nothing was changed. {string.Join(' ', obstacles)}";
    }
}
