using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

/// <summary>All set members must match. The default order is newest first.</summary>
public sealed record InstanceFilter
{
    public IReadOnlyCollection<string> Ids { get; init; } = [];

    public string? DefinitionId { get; init; }

    public IReadOnlyCollection<string> DefinitionIds { get; init; } = [];

    public string? ExceptDefinitionId { get; init; }

    public string? DefinitionVersionId { get; init; }

    public int? Version { get; init; }

    public string? CorrelationId { get; init; }

    /// <summary>The runs of these definitions match <see cref="CorrelationId"/> too, if they have none.</summary>
    public IReadOnlyCollection<string> CorrelatedDefinitionIds { get; init; } = [];

    public string? CorrelationIdOrTag { get; init; }

    /// <summary>The runs of these versions count as tagged, if they have no correlation id.</summary>
    public IReadOnlyCollection<string> TaggedVersionIds { get; init; } = [];

    public WorkflowStatus? Status { get; init; }

    public IReadOnlyCollection<WorkflowStatus> Statuses { get; init; } = [];

    public IReadOnlyCollection<WorkflowSubStatus> SubStatuses { get; init; } = [];

    public bool? IsPaused { get; init; }

    /// <summary>Whether the run only records a skipped time of a schedule.</summary>
    public bool? IsSkipped { get; init; }

    /// <summary>With <see cref="RootsOnly"/>, the open incidents of dispatched runs count too.</summary>
    public bool? HasIncidents { get; init; }

    public string? ParentInstanceId { get; init; }

    public string? RootInstanceId { get; init; }

    public string? IdempotencyKey { get; init; }

    /// <summary>Excludes runs that another run waits for.</summary>
    public bool RootsOnly { get; init; }

    /// <summary>Dispatched runs of these definitions count as roots.</summary>
    public IReadOnlyCollection<string> RootDefinitionIds { get; init; } = [];

    /// <summary>The runs among those whose descendants have open incidents.</summary>
    public IReadOnlyCollection<string> SuspendedIds { get; init; } = [];

    public IdleFilter? Idle { get; init; }

    /// <summary>Part of the id, name, correlation id or workflow. A root also matches by its descendants and incidents.</summary>
    public string? SearchTerm { get; init; }

    public IReadOnlyCollection<TimeFilter> Times { get; init; } = [];

    public InstanceOrder OrderBy { get; init; }

    public bool Ascending { get; init; }

    public int Skip { get; init; }

    public int Take { get; init; } = 100;
}

/// <summary>An idle run belongs to one of these workflows, has no correlation id, and succeeded without dispatching a run.</summary>
public sealed record IdleFilter(bool IsIdle, IReadOnlyCollection<string> DefinitionIds);

public enum InstanceOrder
{
    Created,
    UpdatedAt,
    Finished,
    Name,
}

public enum InstanceTime
{
    CreatedAt,
    UpdatedAt,
    FinishedAt,
}

/// <summary>Empty members match everything.</summary>
public sealed record JournalFilter
{
    public IReadOnlyCollection<string> ActivityIds { get; init; } = [];

    public IReadOnlyCollection<string> NodeIds { get; init; } = [];

    public IReadOnlyCollection<string> ExcludedActivityTypes { get; init; } = [];

    public IReadOnlyCollection<string> EventNames { get; init; } = [];
}

public enum TimeComparison
{
    Is,
    IsNot,
    GreaterThan,
    GreaterThanOrEqual,
    LessThan,
    LessThanOrEqual,
}

/// <summary>Does not match if the run has not reached that point.</summary>
public sealed record TimeFilter(InstanceTime Column, TimeComparison Operator, DateTimeOffset Timestamp);

internal static class InstanceSelection
{
    public static IQueryable<InstanceRow> Where(RuntimeDbContext context, InstanceFilter filter)
    {
        var rows = context.Instances.AsNoTracking();
        if (filter.Ids.Count > 0) rows = rows.Where(row => filter.Ids.Contains(row.Id));
        if (filter.DefinitionId is { } definition) rows = rows.Where(row => row.DefinitionId == definition);
        if (filter.DefinitionIds.Count > 0) rows = rows.Where(row => filter.DefinitionIds.Contains(row.DefinitionId));
        if (filter.ExceptDefinitionId is { } other) rows = rows.Where(row => row.DefinitionId != other);
        if (filter.DefinitionVersionId is { } version) rows = rows.Where(row => row.DefinitionVersionId == version);
        if (filter.Version is { } number) rows = rows.Where(row => row.Version == number);
        if (filter.CorrelationId is { } correlation) rows = Correlated(rows, correlation, filter.CorrelatedDefinitionIds);
        if (filter.CorrelationIdOrTag is not null) rows = CorrelatedOrTagged(context, rows, filter);
        if (filter.Status is { } status) rows = rows.Where(row => row.Status == status);
        if (filter.Statuses.Count > 0) rows = rows.Where(row => filter.Statuses.Contains(row.Status));
        if (filter.SubStatuses.Count > 0) rows = rows.Where(row => filter.SubStatuses.Contains(row.SubStatus));
        if (filter.IsPaused is { } isPaused)
            rows = rows.Where(row => row.IsPaused == isPaused && row.SubStatus != WorkflowSubStatus.Interrupted);
        if (filter.IsSkipped is { } isSkipped) rows = Skipped(context, rows, isSkipped);
        if (filter.HasIncidents is { } hasIncidents) rows = WithIncidents(context, rows, hasIncidents, filter);
        if (filter.ParentInstanceId is { } parent) rows = rows.Where(row => row.ParentInstanceId == parent);
        if (filter.RootInstanceId is { } root) rows = rows.Where(row => row.RootInstanceId == root);
        if (filter.IdempotencyKey is { } key) rows = rows.Where(row => row.IdempotencyKey == key);
        if (filter.RootsOnly) rows = Roots(rows, filter.RootDefinitionIds);
        if (filter.Idle is { } idle)
            rows = rows.Where(row => idle.IsIdle == (row.CorrelationId == null && idle.DefinitionIds.Contains(row.DefinitionId)
                && row.SubStatus == WorkflowSubStatus.Finished && !context.Instances.Any(child => child.ParentInstanceId == row.Id)));
        rows = filter.Times.Aggregate(rows, Where);
        if (filter.SearchTerm is not { Length: > 0 } term)
            return rows;
        // Independent of the row, so that the database reads each table once.
        var roots = context.Instances
            .Where(row => row.ParentInstanceId != null && (row.Name!.Contains(term) || row.CorrelationId!.Contains(term)))
            .Select(row => row.RootInstanceId)
            .Union(context.Incidents.Where(incident => incident.Message.Contains(term)).Select(incident => incident.RootInstanceId));
        var workflows = context.Definitions.Where(row => row.Name!.Contains(term)).Select(row => row.DefinitionId);
        return rows.Where(row => row.Id.Contains(term)
            || row.Name!.Contains(term)
            || row.CorrelationId!.Contains(term)
            || row.DefinitionId.Contains(term)
            || workflows.Contains(row.DefinitionId)
            || roots.Contains(row.Id));
    }

    public static IQueryable<InstanceRow> OrderBy(IQueryable<InstanceRow> rows, InstanceFilter filter)
    {
        var ordered = (filter.OrderBy, filter.Ascending) switch
        {
            (InstanceOrder.UpdatedAt, true) => rows.OrderBy(row => row.UpdatedAt),
            (InstanceOrder.UpdatedAt, false) => rows.OrderByDescending(row => row.UpdatedAt),
            (InstanceOrder.Finished, true) => rows.OrderBy(row => row.FinishedAt),
            (InstanceOrder.Finished, false) => rows.OrderByDescending(row => row.FinishedAt),
            (InstanceOrder.Name, true) => rows.OrderBy(row => row.Name),
            (InstanceOrder.Name, false) => rows.OrderByDescending(row => row.Name),
            (_, true) => rows.OrderBy(row => row.CreatedAt),
            (_, false) => rows.OrderByDescending(row => row.CreatedAt),
        };
        return filter.Ascending ? ordered.ThenBy(row => row.Id) : ordered.ThenByDescending(row => row.Id);
    }

    private static IQueryable<InstanceRow> Roots(IQueryable<InstanceRow> rows, IReadOnlyCollection<string> definitions) =>
        definitions.Count == 0
            ? rows.Where(row => row.ParentActivityInstanceId == null)
            : rows.Where(row => row.ParentActivityInstanceId == null || definitions.Contains(row.DefinitionId));

    private static IQueryable<InstanceRow> Skipped(RuntimeDbContext context, IQueryable<InstanceRow> rows, bool isSkipped) =>
        rows.Where(row => isSkipped == (row.SubStatus == WorkflowSubStatus.Cancelled && context.Parts.Any(
            part => part.InstanceId == row.Id && part.Key == PartKeys.Input && part.Json.Contains(SkippedRun.Mark))));

    private static IQueryable<InstanceRow> Correlated(IQueryable<InstanceRow> rows, string id, IReadOnlyCollection<string> definitions) =>
        definitions.Count == 0
            ? rows.Where(row => row.CorrelationId == id)
            : rows.Where(row => row.CorrelationId == id || (row.CorrelationId == null && definitions.Contains(row.DefinitionId)));

    private static IQueryable<InstanceRow> CorrelatedOrTagged(
        RuntimeDbContext context, IQueryable<InstanceRow> rows, InstanceFilter filter)
    {
        var (name, versions) = (filter.CorrelationIdOrTag, filter.TaggedVersionIds);
        var key = PartKeys.TagPrefix + name;
        var tagged = context.Parts.Where(part => part.Key == key).Select(part => part.InstanceId);
        if (versions.Count == 0)
            return rows.Where(row => row.CorrelationId == name || tagged.Contains(row.Id));

        return rows.Where(row => row.CorrelationId == name
            || tagged.Contains(row.Id)
            || (row.CorrelationId == null && versions.Contains(row.DefinitionVersionId)));
    }

    private static IQueryable<InstanceRow> WithIncidents(
        RuntimeDbContext context, IQueryable<InstanceRow> rows, bool hasIncidents, InstanceFilter filter)
    {
        if (!filter.RootsOnly)
            return rows.Where(row => row.IncidentCount > 0 == hasIncidents);
        var roots = context.Incidents.Where(incident => incident.ResolvedAt == null).Select(incident => incident.RootInstanceId);
        return rows.Where(row => (row.IncidentCount > 0 || roots.Contains(row.Id) || filter.SuspendedIds.Contains(row.Id)) == hasIncidents);
    }

    private static IQueryable<InstanceRow> Where(IQueryable<InstanceRow> rows, TimeFilter filter)
    {
        var time = filter.Timestamp;
        var column = filter.Column;
        var times = rows.Select(row => new
        {
            Row = row,
            Time = column == InstanceTime.FinishedAt ? row.FinishedAt : column == InstanceTime.UpdatedAt ? row.UpdatedAt : row.CreatedAt,
        });
        return (filter.Operator switch
        {
            TimeComparison.Is => times.Where(item => item.Time == time),
            TimeComparison.IsNot => times.Where(item => item.Time != time),
            TimeComparison.GreaterThan => times.Where(item => item.Time > time),
            TimeComparison.GreaterThanOrEqual => times.Where(item => item.Time >= time),
            TimeComparison.LessThan => times.Where(item => item.Time < time),
            _ => times.Where(item => item.Time <= time),
        }).Select(item => item.Row);
    }
}
