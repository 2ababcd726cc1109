using Masterplan.Runtime.Activities;

namespace Masterplan.Runtime.Previews;

/// <summary>Also finds definitions that are not stored yet.</summary>
internal sealed class PreviewDispatcher(
    RuntimeStore store,
    WorkflowGraphs graphs,
    RuntimeOptions options,
    DefinitionReader reader,
    IReadOnlyDictionary<string, JsonObject> unpublished)
    : ChildDispatcher(store, graphs, options)
{
    private const string Unstored = "unstored:";

    private readonly ConcurrentDictionary<string, Lazy<WorkflowGraph>> _graphs = new(StringComparer.Ordinal);

    public override async Task<DefinitionRow> PublishedAsync(string definitionId) => unpublished.ContainsKey(definitionId)
        ? new() { Id = Unstored + definitionId, DefinitionId = definitionId, Json = "" }
        : await base.PublishedAsync(definitionId);

    public override async Task<WorkflowGraph> GraphAsync(string versionId) => versionId.StartsWith(Unstored, StringComparison.Ordinal)
        ? _graphs.GetOrAdd(versionId[Unstored.Length..], id => new(() => reader.Read(unpublished[id]))).Value
        : await base.GraphAsync(versionId);
}
