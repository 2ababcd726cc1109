using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

internal sealed class WorkflowInstances(RuntimeStore store, WorkflowGraphs graphs) : IWorkflowInstances
{
    private const int DeleteBatch = 200;
    private const int ReadBatch = 500;
    private static readonly string[] PerInstance = ["InstanceParts", "Bookmarks", "WorkItems", "Journal", "ActivityExecutions",
        "Incidents"];

    public async Task<WorkflowInstance?> FindAsync(string instanceId, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var row = await store.Queries.Instance(context, instanceId);
        if (row is null)
            return null;
        var parts = await store.Queries.Parts(context, instanceId).ToListAsync(cancellationToken);
        return row.ToInstance() with
        {
            Input = Values(parts, PartKeys.Input),
            Output = Values(parts, PartKeys.Output),
            HandledFailure = HandledFailureAmong(parts),
            Tags = TagsAmong(parts.Select(part => part.Key)),
            Variables = parts.Where(part => part.Key.StartsWith(PartKeys.VariablePrefix, StringComparison.Ordinal))
                .GroupBy(part => PartKeys.SplitVariable(part.Key).VariableId)
                .ToDictionary(group => group.Key, group => RuntimeJson.Deserialize<object?>(group.First().Json)),
        };
    }

    public async Task<WorkflowInstance> GetAsync(string instanceId, CancellationToken cancellationToken = default) =>
        await FindAsync(instanceId, cancellationToken) ?? throw new RunNotFoundException(instanceId);

    public async Task<Page<WorkflowInstance>> ListAsync(InstanceFilter filter, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var query = InstanceSelection.Where(context, filter);
        if (filter is { Skip: 0, Take: int.MaxValue })
        {
            var all = await InstanceSelection.OrderBy(query, filter).ToListAsync(cancellationToken);
            return new Page<WorkflowInstance>(all.ConvertAll(row => row.ToInstance()), all.Count);
        }

        var total = await query.LongCountAsync(cancellationToken);
        if (total == 0)
            return new Page<WorkflowInstance>([], 0);
        // Two queries, so that the index alone finds the ids of a page, even far down the list.
        var ids = await InstanceSelection.OrderBy(query, filter).Skip(filter.Skip).Take(filter.Take).Select(row => row.Id)
            .ToListAsync(cancellationToken);
        var rows = await InstanceSelection.OrderBy(context.Instances.AsNoTracking().Where(row => ids.Contains(row.Id)), filter)
            .ToListAsync(cancellationToken);
        var marks = filter.RootsOnly
            ? await context.Parts.AsNoTracking().Where(part => ids.Contains(part.InstanceId) && part.Key == PartKeys.HandledFailure)
                .ToListAsync(cancellationToken)
            : [];
        var marksOf = marks.ToLookup(part => part.InstanceId);
        return new(rows.ConvertAll(row => row.ToInstance() with { HandledFailure = HandledFailureAmong(marksOf[row.Id]) }), total);
    }

    public async Task<IReadOnlyList<WorkflowInstance>> WithFiringsAsync(
        IReadOnlyList<WorkflowInstance> runs, CancellationToken cancellationToken)
    {
        const string Mark = $"\"{ScheduleFiring.InputKey}\":{{";
        await using var context = store.Read();
        var inputs = new Dictionary<string, Dictionary<string, object?>>(StringComparer.Ordinal);
        foreach (var ids in runs.Where(run => run.ParentInstanceId is null).Select(run => run.Id).Chunk(ReadBatch))
        {
            var parts = context.Parts.AsNoTracking()
                .Where(part => ids.Contains(part.InstanceId) && part.Key == PartKeys.Input && part.Json.Contains(Mark));
            foreach (var part in await parts.ToListAsync(cancellationToken))
                inputs[part.InstanceId] = RuntimeJson.Deserialize<Dictionary<string, object?>>(part.Json)!;
        }

        return [.. runs.Select(run => inputs.TryGetValue(run.Id, out var input) ? run with { Input = input } : run)];
    }

    public Task<bool> TagAsync(string instanceId, string tag)
    {
        const string Insert = """
            INSERT INTO InstanceParts (InstanceId, Key, Json) VALUES (@p0, @p1, 'true') ON CONFLICT DO NOTHING
            """;
        return store.WriteAsync(session => session.Execute(Insert, instanceId, PartKeys.TagPrefix + tag) > 0);
    }

    public async Task<IReadOnlyList<WorkflowInstance>> ListTaggedAsync(CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        var unfinished = context.Instances
            .Where(row => row.Status == WorkflowStatus.Running)
            .Select(row => row.Id);
        var ids = await context.Parts
            .Where(part => unfinished.Contains(part.InstanceId) && part.Key.StartsWith(PartKeys.TagPrefix))
            .Select(part => part.InstanceId)
            .ToListAsync(cancellationToken);

        var runs = new List<WorkflowInstance>();
        foreach (var id in ids.Distinct())
        {
            if (await FindAsync(id, cancellationToken) is { FinishedAt: null } run)
                runs.Add(run);
        }

        return [.. runs.OrderBy(run => run.CreatedAt)];
    }

    public async Task<Page<JournalEntry>> JournalAsync(
        string instanceId, JournalFilter? filter = null, int skip = 0, int take = 1000, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var query = context.Journal.AsNoTracking().Where(entry => entry.InstanceId == instanceId);
        if (filter?.ActivityIds is { Count: > 0 } activities) query = query.Where(entry => activities.Contains(entry.ActivityId));
        if (filter?.NodeIds is { Count: > 0 } nodes) query = query.Where(entry => nodes.Contains(entry.NodeId));
        if (filter?.ExcludedActivityTypes is { Count: > 0 } excluded) query = query.Where(entry => !excluded.Contains(entry.ActivityType));
        if (filter?.EventNames is { Count: > 0 } names) query = query.Where(entry => names.Contains(entry.EventName));
        var total = await query.LongCountAsync(cancellationToken);
        return new(await query.OrderBy(entry => entry.Sequence).Skip(skip).Take(take).ToListAsync(cancellationToken), total);
    }

    public async Task<IReadOnlyList<ActivityExecutionRecord>> ExecutionsAsync(
        string instanceId, string? nodeId = null, bool? isCompleted = null, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        return await context.Executions.AsNoTracking().Where(record => record.InstanceId == instanceId
            && (nodeId == null || record.NodeId == nodeId) && (isCompleted == null || record.CompletedAt != null == isCompleted))
            .OrderBy(record => record.StartedAt).ThenBy(record => record.NodeId).ToListAsync(cancellationToken);
    }

    public async Task<IReadOnlyList<Incident>> IncidentsAsync(
        string instanceId, bool includeDescendants = true, bool includeResolved = false, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var ids = new List<string> { instanceId };
        if (includeDescendants)
            ids.AddRange((await TreeAsync(context, instanceId, cancellationToken)).Select(row => row.Id));
        var incidents = await context.Incidents.AsNoTracking()
            .Where(incident => ids.Contains(incident.InstanceId) && (includeResolved || incident.ResolvedAt == null))
            .ListWithVersionsAsync(context, cancellationToken);
        return await incidents.DescribeOpenAsync(context, graphs, cancellationToken);
    }

    public async Task<IReadOnlyList<Incident>> OpenIncidentsAsync(CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        return await context.Incidents.AsNoTracking().Where(incident => incident.ResolvedAt == null).OrderBy(incident => incident.Timestamp)
            .ToListAsync(cancellationToken);
    }

    public async Task<IReadOnlyList<WorkflowInstance>> DescendantsAsync(string instanceId, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        return (await TreeAsync(context, instanceId, cancellationToken)).ConvertAll(row => row.ToInstance());
    }

    public async Task<IReadOnlyList<Bookmark>> BookmarksAsync(string instanceId, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var rows = await context.Bookmarks.AsNoTracking().Where(row => row.InstanceId == instanceId).OrderBy(row => row.CreatedAt)
            .ToListAsync(cancellationToken);
        return rows.ConvertAll(row => row.ToBookmark());
    }

    public async Task<JsonObject?> StateAsync(string instanceId, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var row = await context.Instances.AsNoTracking().FirstOrDefaultAsync(candidate => candidate.Id == instanceId, cancellationToken);
        if (row is null)
            return null;
        var parts = await context.Parts.AsNoTracking().Where(part => part.InstanceId == instanceId).ToListAsync(cancellationToken);
        var bookmarks = await context.Bookmarks.AsNoTracking().Where(bookmark => bookmark.InstanceId == instanceId)
            .ToListAsync(cancellationToken);
        var incidents = await context.Incidents.AsNoTracking().Where(incident => incident.InstanceId == instanceId)
            .ToListAsync(cancellationToken);
        return WorkflowStateJson.Of(row, parts, bookmarks, incidents);
    }

    public async Task<int> DeleteAsync(IReadOnlyCollection<string> instanceIds, CancellationToken cancellationToken = default)
    {
        var deleted = 0;
        foreach (var batch in instanceIds.Chunk(DeleteBatch))
            deleted += await store.WriteAsync(session => batch.Sum(id => Delete(session, id)));
        return deleted;
    }

    /// <summary>The dispatched runs, level by level, oldest first.</summary>
    internal static async Task<List<InstanceRow>> TreeAsync(
        RuntimeDbContext context, string instanceId, CancellationToken cancellationToken)
    {
        var found = new List<InstanceRow>();
        var parents = new List<string?> { instanceId };
        while (parents.Count > 0)
        {
            var level = await context.Instances.AsNoTracking().Where(row => parents.Contains(row.ParentInstanceId))
                .OrderBy(row => row.CreatedAt).ToListAsync(cancellationToken);
            found.AddRange(level);
            parents = level.ConvertAll(row => (string?)row.Id);
        }

        return found;
    }

    internal static string? HandledFailureAmong(IEnumerable<InstancePart> parts) =>
        parts.FirstOrDefault(part => part.Key == PartKeys.HandledFailure) is { } mark ? RuntimeJson.Deserialize<string>(mark.Json) : null;

    private static List<string> TagsAmong(IEnumerable<string> keys) => keys
        .Where(key => key.StartsWith(PartKeys.TagPrefix, StringComparison.Ordinal))
        .Select(key => key[PartKeys.TagPrefix.Length..])
        .Order(StringComparer.Ordinal)
        .ToList();

    private static int Delete(WriteSession session, string id)
    {
        if (session.Execute("DELETE FROM Instances WHERE Id=@p0 AND Status=1", id) == 0)
            return 0;
        foreach (var table in PerInstance)
            session.Execute($"DELETE FROM {table} WHERE InstanceId=@p0", id);
        session.FreesSpace = true;
        return 1;
    }

    private static Dictionary<string, object?> Values(List<InstancePart> parts, string key) =>
        parts.Find(part => part.Key == key) is { } part ? RuntimeJson.Deserialize<Dictionary<string, object?>>(part.Json)! : [];
}

public interface IWorkflowInstances
{
    Task<WorkflowInstance?> FindAsync(string instanceId, CancellationToken cancellationToken = default);

    Task<WorkflowInstance> GetAsync(string instanceId, CancellationToken cancellationToken = default);

    Task<Page<WorkflowInstance>> ListAsync(InstanceFilter filter, CancellationToken cancellationToken = default);

    /// <summary>Adds their inputs to those runs of a list that a schedule has started. See <see cref="ScheduleFiring.Of"/>.</summary>
    Task<IReadOnlyList<WorkflowInstance>> WithFiringsAsync(IReadOnlyList<WorkflowInstance> runs, CancellationToken cancellationToken);

    /// <summary>False if the run has the tag already. Its workflow cannot see or change tags.</summary>
    Task<bool> TagAsync(string instanceId, string tag);

    /// <summary>The unfinished runs that have tags, with their tags. Oldest first.</summary>
    Task<IReadOnlyList<WorkflowInstance>> ListTaggedAsync(CancellationToken cancellationToken);

    Task<Page<JournalEntry>> JournalAsync(
        string instanceId, JournalFilter? filter = null, int skip = 0, int take = 1000, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<ActivityExecutionRecord>> ExecutionsAsync(
        string instanceId, string? nodeId = null, bool? isCompleted = null, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<Incident>> IncidentsAsync(
        string instanceId, bool includeDescendants = true, bool includeResolved = false, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<Incident>> OpenIncidentsAsync(CancellationToken cancellationToken = default);

    Task<IReadOnlyList<WorkflowInstance>> DescendantsAsync(string instanceId, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<Authoring.Bookmark>> BookmarksAsync(string instanceId, CancellationToken cancellationToken = default);

    /// <summary>In the format of Elsa's <c>workflowState</c>.</summary>
    Task<System.Text.Json.Nodes.JsonObject?> StateAsync(string instanceId, CancellationToken cancellationToken = default);

    Task<int> DeleteAsync(IReadOnlyCollection<string> instanceIds, CancellationToken cancellationToken = default);
}
