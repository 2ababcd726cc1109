using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Store.Engines;
using Masterplan.Runtime.Store.Migrations;

namespace Masterplan.Runtime.Store;

internal sealed class RuntimeStore(
    RuntimeOptions options, StoreEngine engine, IDbContextFactory<RuntimeDbContext> contexts, Schema schema,
    StoreAvailability availability, TimeProvider time) : ISharedStore, IAsyncDisposable
{
    private readonly Lock _opening = new();
    private StoreWriter? _writer;
    private readonly DateTimeOffset _createdAt = time.GetUtcNow();
    private bool _isClosed;

    public QueueQueries Queries { get; } = QueueQueries.Of(engine);

    public StoreEngine Engine => engine;

    public StoreWriter Open()
    {
        lock (_opening)
        {
            if (_isClosed)
                throw new StoreException(StoreFault.Other, $"The database '{engine.Name}' is closed.");
            return _writer ??= new StoreWriter(engine, () => engine.Open(schema), availability, time, options.WriteTime);
        }
    }

    void ISharedStore.Open() => Open();

    public RuntimeDbContext Read()
    {
        Open();
        return contexts.CreateDbContext();
    }

    /// <summary>All reads of the context see the same state. Dispose of the result before the context.</summary>
    public async Task<IAsyncDisposable> SnapshotAsync(RuntimeDbContext context, CancellationToken cancellationToken)
    {
        await context.Database.OpenConnectionAsync(cancellationToken);
        var transaction = await engine.BeginSnapshotAsync(context.Database.GetDbConnection(), cancellationToken);
        await context.Database.UseTransactionAsync(transaction, cancellationToken);
        return transaction;
    }

    public Task<T> WriteAsync<T>(Func<WriteSession, T> write) => Open().WriteAsync(write);

    Task<T> ISharedStore.WriteAsync<T>(Func<IWriteSession, T> write) => WriteAsync<T>(write);

    public Task WriteAsync(Action<WriteSession> write) => Open().WriteAsync(session =>
    {
        write(session);
        return true;
    });

    /// <summary>Releases the leases of a process that has died, and the space that an earlier release has left unused.</summary>
    public Task TakeOverAsync() => WriteAsync(session =>
    {
        session.FreesSpace = true;
        return session.Execute(Sql.TakeOver);
    });

    public Task RenewLeasesAsync() =>
        WriteAsync(session => session.Execute(Sql.Renew, options.HostName, time.GetUtcNow() + options.LeaseDuration));

    /// <summary>Other hosts can lease the runs at once. Checkpoints under the old leases are refused.</summary>
    public Task ReleaseLeasesAsync() => WriteAsync(session => session.Execute(Sql.ReleaseAll, options.HostName));

    /// <summary>Increases with each change of definitions by any host. Always 0 with a single host.</summary>
    public async Task<long> DefinitionChangesAsync(CancellationToken cancellationToken)
    {
        if (engine.DefinitionChanges is not { } sql)
            return 0;
        await using var context = Read();
        return await context.Database.SqlQueryRaw<long>(sql).SingleAsync(cancellationToken);
    }

    public Task NoteDefinitionChangeAsync() =>
        engine.NoteDefinitionChange is { } sql ? WriteAsync(session => session.Scalar(sql)) : Task.CompletedTask;

    public async Task<bool> IsElsewhereAsync(string id)
    {
        await using var context = Read();
        return await context.Instances.AnyAsync(row => row.Id == id && row.LeaseUntil != null && row.LeaseOwner != options.HostName);
    }

    /// <summary>Leases and loads a run. Returns null if it is finished, unknown, or leased to another host.</summary>
    public async Task<LoadedInstance?> AcquireAsync(string id)
    {
        if (!options.IsExclusive)
        {
            var now = time.GetUtcNow();
            if (!await ChangesAsync(new SqlStatement(engine.Acquire, id, options.HostName, now + options.LeaseDuration, now)))
                return null;
        }

        await using var context = Read();
        await context.Database.OpenConnectionAsync();
        var row = await Queries.Instance(context, id);
        if (row is null || row.Status == Authoring.WorkflowStatus.Finished)
            return null;
        // A single host takes no leases. If a run was active before this process started, the previous process may have died in it.
        if (options.IsExclusive && row.UpdatedAt < _createdAt && row.Interruptions < 2)
            row.Interruptions++;
        return new LoadedInstance(
            row,
            await Queries.Parts(context, id).ToListAsync(),
            await Queries.Bookmarks(context, id).ToListAsync(),
            await Queries.WorkItems(context, id).ToListAsync());
    }

    /// <summary>Stored before a step runs that may have ended previous hosts.</summary>
    public Task NoteInterruptionsAsync(InstanceRow row, int count) =>
        ChangesAsync(new SqlStatement(Sql.NoteInterruptions, row.Id, row.Fencing, count));

    public IAsyncEnumerable<DueBookmark> Due(RuntimeDbContext context, DateTimeOffset now, int skip, int take) =>
        Queries.Due(context, options.IsExclusive ? null : options.HostName, now, skip, take);

    public Task<DateTimeOffset?> NextDueAsync(RuntimeDbContext context, DateTimeOffset now) =>
        Queries.NextDue(context, options.IsExclusive ? null : options.HostName, now);

    public async Task<List<WorkItemRow>> WorkItemsAsync(string id)
    {
        await using var context = Read();
        return await Queries.WorkItems(context, id).ToListAsync();
    }

    /// <summary>
    /// Throws <see cref="LeaseLostException"/> if another host has taken over, and <see cref="AlreadyRunningException"/> if a dispatched
    /// run may not start.
    /// </summary>
    public async Task CommitAsync(Checkpoint checkpoint)
    {
        var now = time.GetUtcNow();
        checkpoint.Instance.UpdatedAt = now;
        var statements = CheckpointStatements.Of(checkpoint, now);
        await WriteAsync(session => Write(session, checkpoint, statements, now));
        checkpoint.Instance.Revision++;
        checkpoint.Instance.Interruptions = 0;
        foreach (var (key, json) in checkpoint.Parts)
            if (json is null)
                checkpoint.StoredParts.Remove(key);
            else
                checkpoint.StoredParts.Add(key);
    }

    public Task ReleaseAsync(InstanceRow row) => ChangesAsync(new SqlStatement(Sql.ReleaseUnchanged, row.Id, row.Fencing));

    public async ValueTask DisposeAsync()
    {
        StoreWriter? writer;
        lock (_opening)
        {
            writer = _writer;
            _writer = null;
            _isClosed = true;
        }

        if (writer is not null)
            await writer.DisposeAsync();
    }

    private async Task<bool> ChangesAsync(SqlStatement statement)
    {
        var changed = 0;
        await WriteAsync(session => session.Add(statement, rows => changed = rows));
        return changed > 0;
    }

    private void Write(WriteSession session, Checkpoint checkpoint, List<SqlStatement> statements, DateTimeOffset now)
    {
        // First, because a refusal must not leave earlier statements behind.
        for (var i = 0; i < checkpoint.Children.Count; i++)
            ActivationRule.Check(session, checkpoint.Children[i], checkpoint.Children.Take(i));
        var row = checkpoint.Instance;
        var (owner, until) = (options.HostName, checkpoint.Release ? (DateTimeOffset?)null : now + options.LeaseDuration);
        var save = new SqlStatement(
            Sql.SaveInstance,
            row.Status, row.SubStatus, row.IsPaused, row.IsRunnable, row.CorrelationId, row.Name, row.IncidentCount, row.LogSequence,
            row.WorkSequence, owner, until, row.UpdatedAt, row.FinishedAt, row.Id, row.Fencing, row.Revision);
        session.Add(save, saved =>
        {
            if (saved == 0)
                throw new LeaseLostException(row.Id);
        });
        session.Add(statements);
        checkpoint.Signals.Clear();
        checkpoint.Published.Clear();
        if (checkpoint.Children.Count > 0)
            StartQueue.Enter(session, checkpoint.Children);
        if (row.Status == WorkflowStatus.Finished)
            StartQueue.Leave(session, checkpoint, now);
        CancelChildren(session, checkpoint, now);
        foreach (var published in checkpoint.PublishedEvents)
            checkpoint.Published.Add(EventPublication.Publish(session, published, now));
    }

    private static void CancelChildren(WriteSession session, Checkpoint checkpoint, DateTimeOffset now)
    {
        var children = checkpoint.CancelAllChildren ? session.Strings(Sql.ChildrenOfInstance, checkpoint.Instance.Id) : [];
        foreach (var activity in checkpoint.CancelChildrenOf)
            children.AddRange(session.Strings(Sql.ChildrenOfActivity, activity));
        foreach (var child in children.Distinct())
        {
            session.Add(new SqlStatement(Sql.InsertWorkItem, $"{child}-cancel", child, WorkItemKind.Cancel, null, null, now));
            checkpoint.Signals.Add(child);
        }
    }
}
