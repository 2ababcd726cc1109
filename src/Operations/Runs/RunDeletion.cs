using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs;

/// <summary>Deletes a finished run with the children that it has waited for, and with its list of changes.</summary>
internal sealed class RunDeletion(IWorkflowInstances instances, ChangeLog changes)
{
    /// <summary>Returns how many of these runs existed and had ended.</summary>
    public async Task<int> DeleteAsync(IEnumerable<string> ids, CancellationToken cancellationToken)
    {
        var ended = new List<WorkflowInstance>();
        foreach (var batch in ids.Distinct().Chunk(200))
        {
            var filter = new InstanceFilter { Ids = batch, Status = WorkflowStatus.Finished, Take = int.MaxValue };
            ended.AddRange((await instances.ListAsync(filter, cancellationToken)).Items);
        }

        foreach (var run in ended)
            await DeleteAsync(run, cancellationToken);
        return ended.Count;
    }

    /// <summary>Deletes the run last, so that an interrupted deletion is found again.</summary>
    public async Task DeleteAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        var dispatched = Awaited(run, await instances.DescendantsAsync(run.Id, cancellationToken));
        foreach (var owner in dispatched.Where(child => child.CorrelationId is not null).Append(run))
            await changes.DeleteAsync(owner.Id, cancellationToken);
        await instances.DeleteAsync([.. dispatched.Select(child => child.Id), run.Id], cancellationToken);
    }

    /// <summary>A child that nobody waits for has its own age. Parents come before their children.</summary>
    private static List<WorkflowInstance> Awaited(WorkflowInstance run, IEnumerable<WorkflowInstance> descendants)
    {
        var awaited = new Dictionary<string, WorkflowInstance>();
        foreach (var child in descendants.Where(one => one.ParentActivityInstanceId is not null))
        {
            if (child.ParentInstanceId == run.Id || awaited.ContainsKey(child.ParentInstanceId!))
                awaited[child.Id] = child;
        }

        return [.. awaited.Values];
    }
}
