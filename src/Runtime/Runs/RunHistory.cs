using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

internal sealed class RunHistory(RuntimeStore store, WorkflowGraphs graphs) : IRunHistory
{
    public async Task<ActivityExecutionRecord?> FindExecutionAsync(string id, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        return await context.Executions.AsNoTracking().FirstOrDefaultAsync(record => record.Id == id, cancellationToken);
    }

    public async Task<IReadOnlyList<ActivityStats>> StatsAsync(
        string instanceId, IReadOnlyCollection<string> nodeIds, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        return await context.Executions
            .Where(record => record.InstanceId == instanceId && (nodeIds.Count == 0 || nodeIds.Contains(record.NodeId)))
            .GroupBy(record => new { record.ActivityId, record.NodeId })
            .Select(group => new ActivityStats(
                group.Key.ActivityId, group.Key.NodeId, group.Count(),
                group.Sum(record => record.Status == ActivityStatus.Completed ? 1 : 0),
                group.Sum(record => record.HasBookmarks ? 1 : 0) > 0,
                group.Sum(record => record.Status == ActivityStatus.Faulted ? 1 : 0)))
            .ToListAsync(cancellationToken);
    }

    public async Task<RunTree> TreeAsync(
        string instanceId, IReadOnlyCollection<string> eventNames, CancellationToken cancellationToken = default)
    {
        var tree = await ReadTreeAsync(instanceId, eventNames, cancellationToken);
        return tree with { Blocked = await BlockedAsync(tree) };
    }

    /// <summary>A run that nothing has woken since an update has no incident yet.</summary>
    private async Task<string?> BlockedAsync(RunTree tree)
    {
        var unfinished = tree.Instances.Where(run => run.Status == WorkflowStatus.Running);
        foreach (var run in unfinished.DistinctBy(run => run.DefinitionVersionId))
        {
            try
            {
                await graphs.GetAsync(run.DefinitionVersionId);
            }
            catch (Exception e) when (BlockedRuns.Blocks(e, store.Engine))
            {
                if (!BlockedRuns.LacksActivity(e))
                    return BlockedRuns.Describe(run, e);
            }
        }

        return tree.Incidents.FirstOrDefault(one => one is { ResolvedAt: null, ExceptionType: BlockedRuns.IncidentType })?.Message;
    }

    private async Task<RunTree> ReadTreeAsync(
        string instanceId, IReadOnlyCollection<string> eventNames, CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        await using var snapshot = await store.SnapshotAsync(context, cancellationToken);
        var run = await context.Instances.AsNoTracking().FirstOrDefaultAsync(row => row.Id == instanceId, cancellationToken)
            ?? throw new RunNotFoundException(instanceId);
        var rows = (await WorkflowInstances.TreeAsync(context, instanceId, cancellationToken)).Prepend(run).ToList();
        var ids = rows.ConvertAll(row => row.Id);
        var inputs = await context.Parts.AsNoTracking().Where(part => ids.Contains(part.InstanceId) && part.Key == PartKeys.Input)
            .ToDictionaryAsync(part => part.InstanceId, part => part.Json, cancellationToken);
        var due = await context.Bookmarks.AsNoTracking().Where(bookmark => ids.Contains(bookmark.InstanceId) && bookmark.DueAt != null)
            .ToListAsync(cancellationToken);
        var executions = context.Executions.AsNoTracking().Where(record => ids.Contains(record.InstanceId));
        var journal = context.Journal.AsNoTracking().Where(entry => ids.Contains(entry.InstanceId) && eventNames.Contains(entry.EventName));
        var incidents = await context.Incidents.AsNoTracking()
            .Where(incident => ids.Contains(incident.InstanceId))
            .ListWithVersionsAsync(context, cancellationToken);
        return new RunTree(
            rows.ConvertAll(row => row.ToInstance() with { Input = InputOf(row.Id) }),
            await executions.OrderBy(record => record.StartedAt).ToListAsync(cancellationToken),
            await journal.OrderBy(entry => entry.Sequence).ToListAsync(cancellationToken),
            due.ConvertAll(row => row.ToBookmark()),
            await incidents.DescribeOpenAsync(context, graphs, cancellationToken));

        Dictionary<string, object?> InputOf(string id) =>
            inputs.TryGetValue(id, out var json) ? RuntimeJson.Deserialize<Dictionary<string, object?>>(json)! : [];
    }

    public async Task<IReadOnlyList<JournalLine>> LinesAsync(
        string rootInstanceId, long afterPosition, int take, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        return await JournalQuery.ReadAsync(context, store.Engine, rootInstanceId, afterPosition, take, cancellationToken);
    }
}

public sealed record ActivityStats(string ActivityId, string ActivityNodeId, int StartedCount, int CompletedCount, bool IsBlocked,
    int AggregateFaultCount)
{
    public bool IsFaulted => AggregateFaultCount > 0;

    public int UncompletedCount => StartedCount - CompletedCount;
}

public interface IRunHistory
{
    Task<ActivityExecutionRecord?> FindExecutionAsync(string id, CancellationToken cancellationToken = default);

    /// <summary>Empty <c>nodeIds</c> select all nodes.</summary>
    Task<IReadOnlyList<ActivityStats>> StatsAsync(
        string instanceId, IReadOnlyCollection<string> nodeIds, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads a run and all that it dispatched. The journal contains only entries with these event names. Throws
    /// <see cref="RunNotFoundException"/>.
    /// </summary>
    Task<RunTree> TreeAsync(string instanceId, IReadOnlyCollection<string> eventNames, CancellationToken cancellationToken = default);

    /// <summary>Reads the journal of a run and all that it dispatched after a position, in commit order.</summary>
    Task<IReadOnlyList<JournalLine>> LinesAsync(
        string rootInstanceId, long afterPosition, int take, CancellationToken cancellationToken = default);
}

/// <summary>Positions increase in commit order over all runs. The payload is JSON.</summary>
public sealed record JournalLine(
    long Position, string InstanceId, string EventName, string? Message, string ActivityInstanceId, string ActivityId, string ActivityType,
    string DisplayName, DateTimeOffset Timestamp, string? Payload);

/// <summary>
/// All parts are from the same snapshot. The first instance is the run, the others are the dispatched ones, oldest first. Each has its
/// input.
/// </summary>
public sealed record RunTree(IReadOnlyList<WorkflowInstance> Instances, IReadOnlyList<ActivityExecutionRecord> Executions,
    IReadOnlyList<JournalEntry> Journal, IReadOnlyList<Bookmark> Due, IReadOnlyList<Incident> Incidents)
{
    /// <summary>Why the run or one of its children cannot be loaded; null if all can.</summary>
    public string? Blocked { get; init; }
}
