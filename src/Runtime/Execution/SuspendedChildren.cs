using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

/// <summary>A child's incident stops the step that waits for the child, so that no other branch cancels both in silence.</summary>
internal static class SuspendedChildren
{
    public static async ValueTask MarkCallersAsync(WorkflowExecutionContext workflow, RuntimeStore store)
    {
        var hasBranches = workflow.BookmarkList.Count > (workflow.Pending.Count > 0 ? 0 : 1);
        if (!hasBranches || !workflow.BookmarkList.Exists(bookmark => IsUnmarkedCall(workflow, bookmark)))
            return;

        await using var context = store.Read();
        var (id, root) = (workflow.Id, workflow.Instance.RootInstanceId);
        var suspended = await context.Incidents
            .Where(incident => incident.RootInstanceId == root && incident.ResolvedAt == null && incident.InstanceId != id)
            .Select(incident => incident.InstanceId)
            .ToListAsync();
        if (suspended.Count == 0)
            return;

        var runs = await context.Instances
            .Where(row => row.RootInstanceId == root && row.Status == WorkflowStatus.Running)
            .Select(row => new Call(row.Id, row.ParentInstanceId, row.ParentActivityInstanceId))
            .ToDictionaryAsync(call => call.Run);
        foreach (var run in suspended)
        {
            var call = runs.GetValueOrDefault(run);
            while (call is not null && call.Parent != id)
                call = runs.GetValueOrDefault(call.Parent ?? "");
            workflow.Contexts.GetValueOrDefault(call?.Step ?? "")?.MarkAsStop();
        }
    }

    private static bool IsUnmarkedCall(WorkflowExecutionContext workflow, Bookmark bookmark) =>
        workflow.Contexts.GetValueOrDefault(bookmark.ActivityInstanceId)
            is { Activity: WorkflowDispatch or BulkDispatchWorkflows, State.IsStop: false };

    private sealed record Call(string Run, string? Parent, string? Step);
}
