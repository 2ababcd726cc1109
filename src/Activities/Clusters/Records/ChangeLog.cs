using System.Linq.Expressions;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>Changes are recorded before they are made, so that a killed host leaves no gap.</summary>
internal sealed class ChangeLog(IDbContextFactory<ClusterDatabase> databases, TimeProvider clock)
{
    private const string Begun = "Run = {0} AND IsMade = FALSE";
    private const string Given = "(Kind, What) IN (SELECT column1, column2 FROM given)";

    internal RecordWriter Writer { get; init; } = new(databases);

    /// <summary>Records a repeated change once, and forgets changes that were not made.</summary>
    public async Task<T> MakeAsync<T>(string run, string cluster, IReadOnlyCollection<Change> changes, Func<Task<T>> make,
        Func<T, bool>? isMade = null, CancellationToken cancellationToken = default)
    {
        // One statement for all rows. EF Core would insert and update them one by one.
        var rows = string.Join(", ", changes.Select((_, i) => Placeholders(first: 3 + (3 * i))));
        object[] values = [run, cluster, ClusterDatabase.Stamps.ConvertToProviderTyped(clock.GetUtcNow()),
            .. changes.SelectMany(change => new[] { Word(change.Kind), change.What, change.Data.ToJson() })];
        // SQLite compares each row with the whole result of NOT IN, so that leaves out other nodes' changes.
        var added = await ExecuteAsync($$"""
            INSERT INTO Changes (Run, Cluster, At, IsMade, Kind, What, Data)
            SELECT {0}, {1}, {2}, FALSE, column1, column2, column3 FROM given
            WHERE (column1, column2) NOT IN (SELECT Kind, What FROM Changes WHERE {{Begun}} AND {{Given}})
            """);
        var answer = await make();
        await ExecuteAsync(isMade is null || isMade(answer)
            ? $"UPDATE Changes SET IsMade = TRUE WHERE {Begun} AND {Given}"
            // An earlier attempt may have made the change, so its row stays.
            : $"DELETE FROM Changes WHERE Id IN (SELECT Id FROM Changes WHERE {Begun} AND {Given} ORDER BY Id DESC LIMIT {added})");
        return answer;

        Task<int> ExecuteAsync(string statement) => changes.Count == 0
            ? Task.FromResult(0)
            : Writer.ExecuteAsync($"WITH given AS (VALUES {rows}) {statement}", values, cancellationToken);
    }

    /// <summary>Records changes that the run has tried in vain.</summary>
    public async Task NoteAttemptAsync(string run, string cluster, IEnumerable<Change> changes, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        database.Changes.AddRange(changes.Select(change => new ChangeRow
        {
            Run = run, Cluster = cluster, At = clock.GetUtcNow(), Kind = Word(change.Kind), What = change.What, Data = change.Data.ToJson(),
        }));
        await database.SaveChangesAsync(cancellationToken);
    }

    /// <summary>By node: whether the run has last cordoned it, or has last tried to uncordon it.</summary>
    public async Task<Dictionary<string, bool>> CordonsAsync(string run, string cluster, CancellationToken cancellationToken)
    {
        var rows = await RowsAsync(row => row.Run == run && row.Cluster == cluster, cancellationToken);
        return rows.Select(row => ChangeOf(row).Data)
            .Where(change => change.Verb is Verbs.Cordon or Verbs.Uncordon)
            .GroupBy(change => change.Name)
            .ToDictionary(ofNode => ofNode.Key, ofNode => ofNode.Last().Verb == Verbs.Cordon);
    }

    public Task<int> CountAsync(string run, CancellationToken cancellationToken = default) => CountAsync(run, null, cancellationToken);

    public Task<int> CountAsync(string run, string? what, CancellationToken cancellationToken) => databases.UseAsync(
        database => RecordQueries.Of(database).Changes(database, run, what, cancellationToken), cancellationToken);

    public Task<IReadOnlyList<string>> ListAsync(
        string run, CancellationToken cancellationToken = default) => databases.UseAsync<IReadOnlyList<string>>(
        async database => await database.Changes.Where(row => row.Run == run).OrderBy(row => row.Id)
            .Select(row => row.Kind + ": " + row.What).ToListAsync(cancellationToken), cancellationToken);

    /// <summary>How often the run has begun this change, whatever its wording was.</summary>
    internal async Task<int> TimesAsync(string run, Change change, CancellationToken cancellationToken)
    {
        var (kind, data) = (Word(change.Kind), change.Data.ToJson());
        var rows = await RowsAsync(row => row.Run == run && row.Kind == kind && row.Data == data, cancellationToken);
        return rows.Count;
    }

    internal async Task<List<Change>> ReadAsync(string run, CancellationToken cancellationToken = default)
    {
        var rows = await RowsAsync(row => row.Run == run, cancellationToken);
        return rows.ConvertAll(ChangeOf);
    }

    /// <summary>By node: when the run has restarted the unit there.</summary>
    internal async Task<ILookup<string?, DateTimeOffset>> RestartsAsync(
        string run, string unit, DateTimeOffset since, CancellationToken cancellationToken)
    {
        var kind = Word(ChangeKind.Restart);
        var rows =
            await RowsAsync(row => row.Run == run && row.At >= since && row.Kind == kind, cancellationToken);
        return rows.Select(row => (ChangeOf(row).Data, row.At))
            .Where(one => one.Data.Verb == Verbs.Restart && one.Data.Name == unit)
            .ToLookup(one => one.Data.Node, one => one.At, StringComparer.Ordinal);
    }

    /// <summary>The nodes on which the run has begun a change since then.</summary>
    internal async Task<HashSet<string>> NodesSinceAsync(string run, DateTimeOffset since, CancellationToken cancellationToken)
    {
        var rows = await RowsAsync(row => row.Run == run && row.At >= since, cancellationToken);
        return [.. rows.Select(row => ChangeOf(row).Data.Node).OfType<string>()];
    }

    /// <summary>Null if the run has changed nothing yet.</summary>
    internal async Task<DateTimeOffset?> FirstTimeAsync(string run, CancellationToken cancellationToken) =>
        (await RowsAsync(row => row.Run == run, cancellationToken)).Min(row => (DateTimeOffset?)row.At);

    public Task DeleteAsync(string run, CancellationToken cancellationToken = default) => databases.UseAsync(
        database => database.Changes.Where(row => row.Run == run).ExecuteDeleteAsync(cancellationToken), cancellationToken);

    internal static string Word(ChangeKind kind) => kind.ToString().ToLowerInvariant();

    internal static ChangeKind KindOf(string word) =>
        Enum.TryParse<ChangeKind>(word, ignoreCase: true, out var kind) ? kind : ChangeKind.Api;

    private static string Placeholders(int first) => $"({{{first}}}, {{{first + 1}}}, {{{first + 2}}})";

    private static Change ChangeOf(ChangeRow row) => new(KindOf(row.Kind), row.What, ChangeData.FromJson(row.Data));

    private Task<List<ChangeRow>> RowsAsync(
        Expression<Func<ChangeRow, bool>> filter, CancellationToken token) =>
        databases.UseAsync(
            database =>
                database.Changes.AsNoTracking().Where(filter).OrderBy(row => row.Id).ToListAsync(token),
            token);
}
