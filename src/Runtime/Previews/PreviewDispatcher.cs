using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;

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

    public override async Task<DefinitionRow> PublishedAsync(string definitionId)
    {
        if (!unpublished.ContainsKey(definitionId))
            return await base.PublishedAsync(definitionId);

        return new() { Id = Unstored + definitionId, DefinitionId = definitionId, Json = "" };
    }

    public override Task<DefinitionRow> CalledAsync(ActivityExecutionContext caller, string definitionId, bool waits) =>
        PublishedAsync(definitionId);

    public override async Task<WorkflowGraph> GraphAsync(string versionId)
    {
        if (!versionId.StartsWith(Unstored, StringComparison.Ordinal))
            return await base.GraphAsync(versionId);

        var definitionId = versionId[Unstored.Length..];
        var graph = _graphs.GetOrAdd(definitionId, id => new(() => reader.Read(unpublished[id])));
        return graph.Value;
    }
}
