using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines;

namespace Masterplan.Runtime.Execution;

/// <summary>
/// A run is blocked if its definition or its state cannot be loaded, as after a release that removed an activity. It is paused with an
/// incident and the sub-status Interrupted, and keeps its state for a release that can load it. Cancelling needs no definition.
/// </summary>
internal sealed class BlockedRuns(RuntimeStore store, ExecutionServices services)
{
    public const string IncidentType = "RunBlocked";

    /// <summary>False for errors of the database and for a stopping host, which say nothing about the run.</summary>
    public static bool Blocks(Exception error, StoreEngine engine) =>
        error is not (DbException or StoreException or OperationCanceledException or ObjectDisposedException) && !engine.IsAwayFor(error);

    /// <summary>Such a run is not lost, because its user can bring the activity back.</summary>
    public static bool LacksActivity(Exception error) => error is DefinitionException { MissingActivity: not null };

    public static string Describe(WorkflowInstance run, Exception error)
    {
        var cause = error is DefinitionException { Faults: var faults } ? string.Join(" ", faults) : error.Message;
        return $"The run cannot continue, because version {run.Version} of workflow '{run.DefinitionId}' cannot be loaded: {cause}";
    }

    /// <summary>Call this for a run that could be loaded. Returns false if it was blocked, and nobody has asked it to continue.</summary>
    public static bool TryUnblock(WorkflowExecutionContext workflow, IReadOnlyList<WorkItemRow> items)
    {
        if (workflow.Instance.SubStatus != WorkflowSubStatus.Interrupted)
            return true;
        if (!items.Any(IsRequest))
            return false;
        var isCancelled = items.Any(item => item.Kind == WorkItemKind.Cancel);
        workflow.Checkpoint.Resolved.Add((workflow.RootContext.Id, isCancelled ? "Cancelled" : "Retried"));
        (workflow.Instance.IsPaused, workflow.Instance.SubStatus) = (false, WorkflowSubStatus.Executing);
        return true;
    }

    /// <summary>Cancels the run if that was requested, and otherwise blocks it.</summary>
    public async Task HandleAsync(LoadedInstance loaded, Exception error, IServiceProvider scope, CancellationToken stopping)
    {
        var wasBlocked = loaded.Row.SubStatus == WorkflowSubStatus.Interrupted;
        if (wasBlocked && !loaded.WorkItems.Any(IsRequest))
        {
            await store.ReleaseAsync(loaded.Row);
            return;
        }

        await using var context = store.Read();
        var records = await context.Executions.AsNoTracking().Where(row => row.InstanceId == loaded.Row.Id).ToListAsync(stopping);
        var workflow = StandInRestorer.Restore(loaded, records, scope);
        if (loaded.WorkItems.Any(item => item.Kind == WorkItemKind.Cancel))
        {
            var open = context.Incidents.Where(row => row.InstanceId == loaded.Row.Id && row.ResolvedAt == null);
            workflow.Checkpoint.ResolveIncidentsOf.AddRange(await open.Select(row => row.ActivityInstanceId).ToListAsync(stopping));
            workflow.Checkpoint.DoneWorkItems.AddRange(loaded.WorkItems.Select(item => item.Id));
            await RunRelease.CancelAsync(workflow, store.Engine);
            InstanceEnding.Finish(workflow);
        }
        else
        {
            workflow.Checkpoint.DoneWorkItems.AddRange(loaded.WorkItems.Where(IsRequest).Select(item => item.Id));
            if (!wasBlocked)
                Block(workflow, error, scope.GetRequiredService<RuntimeOptions>().CauseOf(workflow.RootContext, error));
            workflow.Checkpoint.Release = true;
            workflow.Checkpoint.Events.Add(RunEvent.OfInstance(loaded.Row, "WorkflowSuspended", workflow.Now));
        }

        await Announcements.AddAsync(workflow);
        workflow.Seal();
        await services.CommitAsync(workflow.Checkpoint, stopping);
    }

    /// <summary>The other items wait, as they do in a paused run.</summary>
    private static bool IsRequest(WorkItemRow item) => item.Kind is not (WorkItemKind.ResumeBookmark or WorkItemKind.ChildEnded);

    private static void Block(WorkflowExecutionContext workflow, Exception error, string? cause)
    {
        var (run, root, message) = (workflow.Instance, workflow.RootContext, Describe(workflow.Instance, error));
        (run.IsPaused, run.SubStatus) = (true, WorkflowSubStatus.Interrupted);
        run.IncidentCount++;
        root.AddExecutionLogEntry("Blocked", message);
        var type = LacksActivity(error) ? nameof(DefinitionException) : IncidentType;
        workflow.Checkpoint.NewIncidents.Add(new(
            IdentityGenerator.GenerateId(), run.Id, run.RootInstanceId, root.Id, root.Activity.Id, root.NodeId, root.Activity.Type,
            run.DefinitionId, message, type, error.ToString(), workflow.Now)
        {
            Cause = cause,
        });
    }
}
