using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

internal sealed partial class WorkflowRuntime
{
    public Task RetryAsync(string instanceId, string? incidentId = null, CancellationToken cancellationToken = default) =>
        ResolveAsync(WorkItemKind.Retry, instanceId, incidentId, [], cancellationToken);

    public Task SkipAsync(string instanceId, string? incidentId = null, CancellationToken cancellationToken = default) =>
        ResolveAsync(WorkItemKind.Skip, instanceId, incidentId, [], cancellationToken);

    public async Task RetryLatestAsync(string instanceId, CancellationToken cancellationToken = default)
    {
        var suspended = (await UnfinishedTreeAsync(instanceId, cancellationToken)).FindAll(run => run.IncidentCount > 0);
        await using var context = store.Read();
        var newer = await NewerVersions.OfAsync(context, suspended.ConvertAll(run => run.Id), cancellationToken);
        var root = suspended.FirstOrDefault()?.RootInstanceId ?? "";
        if (newer.Count == 0 && !await VersionPins.Replaced(context, root).AnyAsync(cancellationToken))
            throw new RunStateException(
                instanceId, $"No failed step of run '{instanceId}' has a newer version of its workflow. Publish the correction first.");

        foreach (var run in suspended.Where(run => newer.ContainsKey(run.Id)))
        {
            var refusal = await versions.RefusalAsync(await ReadToChangeAsync(run, "version"), newer[run.Id].Id);
            if (refusal is not null)
                throw new RunStateException(instanceId, refusal);
        }

        await store.WriteAsync(session => VersionPins.MoveToLatest(session, root));
        var payloads = newer.ToDictionary(pair => pair.Key, pair => RuntimeJson.Serialize(pair.Value.Id));
        await ResolveAsync(WorkItemKind.Retry, instanceId, incidentId: null, payloads, cancellationToken);
    }

    public async Task RetryWithInputAsync(
        string instanceId, IReadOnlyDictionary<string, object?> values, CancellationToken cancellationToken = default)
    {
        var run = (await UnfinishedTreeAsync(instanceId, cancellationToken)).Find(member => member.Id == instanceId);
        if (run is not { IncidentCount: > 0 })
            throw new RunStateException(
                instanceId, $"No step of run '{instanceId}' itself has failed, and a workflow that it has called keeps its inputs.");
        var refusal = InputChanges.RefusalOf(await ReadToChangeAsync(run, "inputs"), values);
        if (refusal is not null)
            throw new RunStateException(instanceId, refusal);

        var input = RuntimeJson.Serialize(values);
        await ResolveAsync(WorkItemKind.Retry, instanceId, incidentId: null, new() { [run.Id] = input }, cancellationToken);
    }

    public Task CancelAsync(string instanceId, CancellationToken cancellationToken = default) =>
        CancelAsync(instanceId, isForced: false, cancellationToken);

    public Task ForceCancelAsync(string instanceId, CancellationToken cancellationToken = default) =>
        CancelAsync(instanceId, isForced: true, cancellationToken);

    public async Task AbandonAsync(string instanceId, CancellationToken cancellationToken = default)
    {
        var tree = await UnfinishedTreeAsync(instanceId, cancellationToken);
        var skips = tree.Select(row => Item(row.Id, WorkItemKind.SkipCleanUps));
        var cancels = tree.Select(row => Item(row.Id, WorkItemKind.Cancel, payload: DeferredCancel.AtOnce));
        await PutAsync([.. skips, .. cancels]);
        tree.ForEach(row => queue.Interrupt(row.Id));
    }

    /// <summary>A run needs its children to reach its safe point, so those of a run with a hold continue.</summary>
    public async Task PauseAsync(string instanceId, CancellationToken cancellationToken = default)
    {
        var tree = await UnfinishedTreeAsync(instanceId, cancellationToken);
        await using var context = store.Read();
        var holders = await HoldersAsync(context, tree.ConvertAll(row => row.Id), cancellationToken);
        var parents = tree.ToDictionary(row => row.Id, row => row.ParentInstanceId, StringComparer.Ordinal);
        await PutAsync([.. tree.Where(row => !IsBelowHolder(row.Id)).Select(row => Item(row.Id, WorkItemKind.Pause))]);

        bool IsBelowHolder(string id) => parents.GetValueOrDefault(id) is { } parent && (holders.Contains(parent) || IsBelowHolder(parent));
    }

    public async Task ResumeAsync(string instanceId, CancellationToken cancellationToken = default) =>
        await PutAsync((await UnfinishedTreeAsync(instanceId, cancellationToken)).ConvertAll(row => Item(row.Id, WorkItemKind.Resume)));

    public async Task<bool> TriggerBookmarkAsync(
        string bookmarkId, IDictionary<string, object?>? input = null, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var instance = await context.Bookmarks.Where(bookmark => bookmark.Id == bookmarkId).Select(bookmark => bookmark.InstanceId)
            .FirstOrDefaultAsync(cancellationToken);
        if (instance is null)
            return false;
        await PutAsync([Item(instance, WorkItemKind.ResumeBookmark, bookmarkId, input is null ? null : RuntimeJson.Serialize(input))]);
        return true;
    }

    /// <summary>A copy of the stored run, to check a change before it is requested.</summary>
    private async Task<WorkflowExecutionContext> ReadToChangeAsync(InstanceRow run, string subject)
    {
        if (run.SubStatus == WorkflowSubStatus.Interrupted)
            throw new RunStateException(run.Id, $"Run '{run.Id}' cannot be loaded, so it cannot change its {subject}.");

        await using var context = store.Read();
        var parts = await store.Queries.Parts(context, run.Id).ToListAsync();
        var graph = await graphs.GetAsync(run.DefinitionVersionId);
        return InstanceRestorer.Restore(new(run, parts, [], []), graph, services, CancellationToken.None);
    }

    private async Task CancelAsync(string instanceId, bool isForced, CancellationToken cancellationToken)
    {
        var tree = await UnfinishedTreeAsync(instanceId, cancellationToken);
        var cancels = await CancelsAsync(instanceId, tree, cancellationToken);
        if (isForced)
            cancels.InsertRange(0, tree.Select(row => Item(row.Id, WorkItemKind.SkipCleanUps)));
        else if (tree.Count > 1)
        {
            var spared = await BelowCleanUpsAsync(tree, cancellationToken);
            cancels.RemoveAll(item => item is { Kind: WorkItemKind.Cancel, TargetId: null } && spared.Contains(item.InstanceId));
        }

        await PutAsync(cancels);
        foreach (var cancel in cancels.Where(item => item.Kind == WorkItemKind.Cancel))
            queue.Interrupt(cancel.InstanceId);
    }

    /// <summary>Such a child may be part of a clean-up, so only its parent cancels it. Parents come first in the tree.</summary>
    private async Task<HashSet<string>> BelowCleanUpsAsync(List<InstanceRow> tree, CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        var members = tree.ConvertAll(row => row.Id);
        var owners = await context.Parts
            .Where(part => part.Key == Unwinding.PartKey && members.Contains(part.InstanceId))
            .Select(part => part.InstanceId)
            .ToListAsync(cancellationToken);

        var below = new HashSet<string>();
        foreach (var row in tree)
            if (row is { IsRoot: false, ParentInstanceId: { } parent } && (owners.Contains(parent) || below.Contains(parent)))
                below.Add(row.Id);
        return below;
    }

    /// <summary>A run that holds cancels back needs its children to reach its safe point, so only that run gets the request.</summary>
    private async Task<List<WorkItemRow>> CancelsAsync(string instanceId, List<InstanceRow> tree, CancellationToken cancellationToken)
    {
        if (tree.Exists(row => row.IncidentCount > 0))
            return tree.ConvertAll(row => Item(row.Id, WorkItemKind.Cancel, payload: DeferredCancel.AtOnce));
        await using var context = store.Read();
        var ancestors = await WaitingAncestorsAsync(context, tree.Find(row => row.Id == instanceId), cancellationToken);
        var members = tree.Select(row => row.Id).Concat(ancestors).ToList();
        if (await HoldersAsync(context, members, cancellationToken) is not [var holder, ..])
            return tree.ConvertAll(row => Item(row.Id, WorkItemKind.Cancel));
        var resumes = tree.Where(row => row.IsPaused).Select(row => Item(row.Id, WorkItemKind.Resume));
        return [.. resumes, Item(holder, WorkItemKind.Cancel, target: ancestors.Contains(holder) ? holder : instanceId)];
    }

    private static async Task<List<string>> HoldersAsync(
        RuntimeDbContext context, List<string> members, CancellationToken cancellationToken)
    {
        var properties = await context.Parts.AsNoTracking()
            .Where(part => part.Key == PartKeys.Properties && members.Contains(part.InstanceId))
            .Where(part => context.Instances.Any(row => row.Id == part.InstanceId && row.Status == WorkflowStatus.Running))
            .ToListAsync(cancellationToken);
        return [.. properties.Where(DeferredCancel.IsHeld).Select(part => part.InstanceId)];
    }

    /// <summary>The runs that wait for this one, directly or through other runs.</summary>
    private static async Task<List<string>> WaitingAncestorsAsync(
        RuntimeDbContext context, InstanceRow? run, CancellationToken cancellationToken)
    {
        var ancestors = new List<string>();
        while (run is { ParentActivityInstanceId: not null, ParentInstanceId: { } parent })
        {
            ancestors.Add(parent);
            run = await context.Instances.AsNoTracking().FirstOrDefaultAsync(row => row.Id == parent, cancellationToken);
        }

        return ancestors;
    }

    private async Task ResolveAsync(
        WorkItemKind kind, string instanceId, string? incidentId, Dictionary<string, string> payloads, CancellationToken cancellationToken)
    {
        var tree = await UnfinishedTreeAsync(instanceId, cancellationToken);
        var members = tree.ConvertAll(row => row.Id);
        await using var context = store.Read();
        var incidents = await context.Incidents.AsNoTracking()
            .Where(incident => incident.ResolvedAt == null && members.Contains(incident.InstanceId)
                && (incidentId == null || incident.Id == incidentId))
            .ToListAsync(cancellationToken);
        if (incidents.Count == 0)
            throw await NothingOpenAsync(context, kind, instanceId, incidentId, cancellationToken);
        if (kind == WorkItemKind.Skip)
            RefuseSkips(instanceId, await incidents.DescribeOpenAsync(context, graphs, cancellationToken));

        var items = incidents.ConvertAll(incident =>
            Item(incident.InstanceId, kind, incident.ActivityInstanceId, payloads.GetValueOrDefault(incident.InstanceId)));
        await store.WriteAsync(session =>
        {
            CheckUnresolved(session, instanceId, incidents, items);
            return items.Sum(item => session.Execute(CheckpointStatements.WorkItem(item)));
        });
        foreach (var item in items)
            queue.Signal(item.InstanceId);
    }

    private static void RefuseSkips(string instanceId, List<Incident> incidents)
    {
        if (incidents.Find(incident => incident.SkipRefusal is not null) is not { } refused)
            return;

        var problem = $"The step '{refused.DisplayName}' cannot be skipped. {refused.SkipRefusal} Retry the step, or cancel the run.";
        throw new RunStateException(instanceId, problem);
    }

    /// <summary>If two users resolve an incident at once, the first one wins and the second one gets an error.</summary>
    private static void CheckUnresolved(WriteSession session, string instanceId, List<Incident> incidents, List<WorkItemRow> items)
    {
        session.Exclude($"incidents of {instanceId}");
        foreach (var (incident, item) in incidents.Zip(items))
        {
            if (session.IsRepeat && session.Scalar("SELECT Id FROM WorkItems WHERE Id=@p0", item.Id) is not null)
                continue;
            if (session.Scalar(
                "SELECT Kind FROM WorkItems WHERE InstanceId=@p0 AND TargetId=@p1", item.InstanceId, item.TargetId) is { } kindOfRequest)
                throw new RunStateException(instanceId,
                    $"Nothing was done: someone else has just asked "
                        + $"to {((WorkItemKind)Convert.ToInt32(kindOfRequest)).ToString().ToLowerInvariant()} the same step of "
                        + $"run '{instanceId}'. Check the run again.");
            if (session.Scalar("SELECT Id FROM Incidents WHERE Id=@p0 AND ResolvedAt IS NULL", incident.Id) is null)
                throw new RunStateException(
                    instanceId,
                    $"Nothing was done: someone else has just resolved the incident of run '{instanceId}'. Check the run again.");
        }
    }

    private static async Task<RunStateException> NothingOpenAsync(
        RuntimeDbContext context, WorkItemKind kind, string instanceId, string? incidentId, CancellationToken cancellationToken)
    {
        var last = await context.Incidents.AsNoTracking()
            .Where(incident => incident.RootInstanceId == instanceId && incident.ResolvedAt != null)
            .OrderByDescending(incident => incident.ResolvedAt).FirstOrDefaultAsync(cancellationToken);
        var resolved = last is null
            ? ""
            : $" That of '{last.DisplayName}' was {last.Resolution?.ToLowerInvariant()} at {last.ResolvedAt:u}.";
        return new RunStateException(instanceId, incidentId is null
            ? $"Run '{instanceId}' and its dispatched runs have no open incident, so there is nothing "
                + $"to {kind.ToString().ToLowerInvariant()}.{resolved}"
            : $"Run '{instanceId}' has no open incident '{incidentId}'.{resolved}");
    }

    private async Task<List<InstanceRow>> UnfinishedTreeAsync(string instanceId, CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        var row = await context.Instances.AsNoTracking().FirstOrDefaultAsync(candidate => candidate.Id == instanceId, cancellationToken)
            ?? throw new RunNotFoundException(instanceId);
        var tree = await WorkflowInstances.TreeAsync(context, instanceId, cancellationToken);
        return tree.Prepend(row).Where(member => member.Status == WorkflowStatus.Running).ToList();
    }

    private async Task PutAsync(List<WorkItemRow> items)
    {
        var statements = items.ConvertAll(CheckpointStatements.WorkItem);
        await store.WriteAsync(session => session.Add(statements));
        foreach (var item in items)
            queue.Signal(item.InstanceId);
    }

    private WorkItemRow Item(string instanceId, WorkItemKind kind, string? target = null, string? payload = null) =>
        new(IdentityGenerator.LongId(), instanceId, kind, target, payload, time.GetUtcNow());
}
