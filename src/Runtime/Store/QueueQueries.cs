using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Store.Engines;

namespace Masterplan.Runtime.Store;

/// <summary>The queries of the hot path, compiled once per database engine.</summary>
internal sealed class QueueQueries
{
    private static readonly ConcurrentDictionary<Type, QueueQueries> OfEngines = new();

    public Func<RuntimeDbContext, string, Task<InstanceRow?>> Instance { get; } = EF.CompileAsyncQuery(
        (RuntimeDbContext context, string id) => context.Instances.AsNoTracking().FirstOrDefault(row => row.Id == id));

    /// <summary>The version with that id, or the published one for null. Omits the document.</summary>
    public Func<RuntimeDbContext, string, string?, CancellationToken, Task<DefinitionRow?>> Definition { get; } = EF.CompileAsyncQuery(
        (RuntimeDbContext context, string id, string? version, CancellationToken _) => context.Definitions
            .Where(row => row.DefinitionId == id && (version == null ? row.IsPublished : row.Id == version))
            .Select(row => new DefinitionRow { Id = row.Id, DefinitionId = row.DefinitionId, Version = row.Version, Json = "" })
            .FirstOrDefault());

    public Func<RuntimeDbContext, string, Task<bool>> IsHeldUp { get; } = EF.CompileAsyncQuery((RuntimeDbContext context, string root) =>
        context.Instances.Any(row => row.RootInstanceId == root && (row.IsPaused || row.IncidentCount > 0)));

    public Func<RuntimeDbContext, string, IAsyncEnumerable<InstancePart>> Parts { get; } = EF.CompileAsyncQuery(
        (RuntimeDbContext context, string id) => context.Parts.AsNoTracking().Where(part => part.InstanceId == id));

    public Func<RuntimeDbContext, string, IAsyncEnumerable<BookmarkRow>> Bookmarks { get; } = EF.CompileAsyncQuery(
        (RuntimeDbContext context, string id) => context.Bookmarks.AsNoTracking().Where(bookmark => bookmark.InstanceId == id));

    public Func<RuntimeDbContext, string, IAsyncEnumerable<WorkItemRow>> WorkItems { get; } = EF.CompileAsyncQuery(
        (RuntimeDbContext context, string id) =>
            context.WorkItems.AsNoTracking().Where(item => item.InstanceId == id).OrderBy(item => item.CreatedAt).ThenBy(item => item.Id)
                .AsQueryable());

    /// <summary>With several hosts, each handles the runs that it executed last. A single host handles all.</summary>
    public Func<RuntimeDbContext, string?, DateTimeOffset, int, int, IAsyncEnumerable<DueBookmark>> Due { get; } = EF.CompileAsyncQuery(
        (RuntimeDbContext context, string? host, DateTimeOffset now, int skip, int take) => context.Bookmarks
            .Where(bookmark => bookmark.DueAt != null && bookmark.DueAt <= now && (host == null || context.Instances.Any(
                instance => instance.Id == bookmark.InstanceId && instance.LeaseOwner == host)))
            .OrderBy(bookmark => bookmark.DueAt).Skip(skip).Take(take)
            .Select(bookmark => new DueBookmark(bookmark.Id, bookmark.InstanceId)));

    public Func<RuntimeDbContext, string?, DateTimeOffset, Task<DateTimeOffset?>> NextDue { get; } = EF.CompileAsyncQuery(
        (RuntimeDbContext context, string? host, DateTimeOffset now) => context.Bookmarks
            .Where(bookmark => bookmark.DueAt != null && bookmark.DueAt > now && (host == null || context.Instances.Any(
                instance => instance.Id == bookmark.InstanceId && instance.LeaseOwner == host)))
            .OrderBy(bookmark => bookmark.DueAt).Select(bookmark => bookmark.DueAt).FirstOrDefault());

    public Func<RuntimeDbContext, DateTimeOffset, int, IAsyncEnumerable<TriggerRow>> DueTriggers { get; } = EF.CompileAsyncQuery(
        (RuntimeDbContext context, DateTimeOffset now, int take) =>
            context.Triggers.AsNoTracking().Where(trigger => trigger.DueAt != null && trigger.DueAt <= now)
            .OrderBy(trigger => trigger.DueAt).Take(take).AsQueryable());

    public Func<RuntimeDbContext, Task<DateTimeOffset?>> NextDueTrigger { get; } = EF.CompileAsyncQuery(
        (RuntimeDbContext context) => context.Triggers.Where(trigger => trigger.DueAt != null).Min(trigger => trigger.DueAt));

    public static QueueQueries Of(StoreEngine engine) => OfEngines.GetOrAdd(engine.GetType(), _ => new());
}
