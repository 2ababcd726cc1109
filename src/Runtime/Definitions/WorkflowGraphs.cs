using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Definitions;

/// <summary>
/// Caches executable definitions. Versions never change once a run may use them. Drafts are removed from the cache when they are saved.
/// </summary>
internal sealed class WorkflowGraphs(RuntimeStore store, DefinitionReader reader, DefinitionChanges changes)
{
    private readonly ConcurrentDictionary<string, WorkflowGraph> _graphs = new();

    public async Task<WorkflowGraph> GetAsync(string definitionVersionId)
    {
        if (_graphs.TryGetValue(definitionVersionId, out var known))
            return known;
        await using var context = store.Read();
        var row = await context.Definitions.AsNoTracking().FirstOrDefaultAsync(candidate => candidate.Id == definitionVersionId)
            ?? throw new DefinitionNotFoundException(definitionVersionId, "stored");
        return _graphs.GetOrAdd(definitionVersionId, reader.Read(DefinitionReader.Parse(row.Json, row.DefinitionId)));
    }

    /// <summary>The named version, else the published one. Waits for a revision that may still publish it.</summary>
    public async Task<DefinitionRow> RowAsync(string definitionId, string? versionId, CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = changes.NextOfRevision;
            if (await FindRowAsync(definitionId, versionId, cancellationToken) is { } row)
                return row;
            if (next is null)
                throw new DefinitionNotFoundException(definitionId, versionId is null ? "published" : $"'{versionId}'");

            await next.WaitAsync(cancellationToken);
        }
    }

    public void ForgetAll() => _graphs.Clear();

    public void Forget(string definitionVersionId) => _graphs.TryRemove(definitionVersionId, out _);

    private async Task<DefinitionRow?> FindRowAsync(string definitionId, string? versionId, CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        return await store.Queries.Definition(context, definitionId, versionId, cancellationToken);
    }
}
