using System.Runtime.CompilerServices;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>
/// Executes the statements that many nodes' steps send at the same time. A host can commit them together.
/// </summary>
internal class RecordWriter(IDbContextFactory<ClusterDatabase> databases)
{
    /// <summary>The statement names its values as {0}, {1} and so on. Returns the number of changed rows.</summary>
    public virtual async Task<int> ExecuteAsync(string statement, object?[] values, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var sql = FormattableStringFactory.Create(statement, values);
        return await database.Database.ExecuteSqlAsync(sql, cancellationToken);
    }
}
