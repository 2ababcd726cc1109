using System.Runtime.ExceptionServices;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Store;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Server.Composition;

/// <summary>
/// Commits statements together with the runtime's checkpoints. SQLite has one writer at a time, so with transactions
/// of their own, the steps of a hundred nodes would sleep for its lock, and flush the disk one by one.
/// </summary>
internal sealed class SharedRecordWriter(IDbContextFactory<ClusterDatabase> databases, ISharedStore store)
    : RecordWriter(databases)
{
    public override async Task<int> ExecuteAsync(string statement, object?[] values, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        object[] names = [.. values.Select((_, index) => $"@p{index}")];
        var sql = string.Format(CultureInfo.InvariantCulture, statement, names);
        try
        {
            return await store.WriteAsync(session => session.Execute(sql, values));
        }
        catch (StoreException failure) when (failure.InnerException is DbException cause)
        {
            // A step decides by SQLite's code whether it tries again.
            ExceptionDispatchInfo.Throw(cause);
            throw;
        }
    }
}
