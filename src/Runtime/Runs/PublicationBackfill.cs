using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

/// <summary>Completes publications that a dying process left unfinished, or that are older than the trigger index.</summary>
internal sealed class PublicationBackfill(
    RuntimeStore store, WorkflowGraphs graphs, TriggerIndexer indexer, IWorkflowDefinitions definitions, ILogger<PublicationBackfill> log)
{
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var updated = new List<string>();
        foreach (var definition in await UnfinishedAsync(cancellationToken))
            try
            {
                var triggers = await indexer.IndexAsync(definition, await graphs.GetAsync(definition.Id), cancellationToken);
                var updatesConsumers = WorkflowActivityDescriptor.UpdatesConsumers(
                    DefinitionReader.Parse(definition.Json, definition.DefinitionId));
                await store.WriteAsync(session => TriggerStatements.IsPublished(session, definition) ? TriggerStatements.Replace(
                    session, definition, triggers, isDone: !updatesConsumers) : 0);
                if (updatesConsumers)
                    updated.Add(definition.DefinitionId);
            }
            catch (DefinitionException e)
            {
                log.LogError(
                    "The triggers of '{DefinitionId}' are disabled until it is fixed and published again. {Message}",
                    definition.DefinitionId, e.Message);
            }

        // After all triggers, because this publishes further versions.
        foreach (var definitionId in updated)
            await definitions.UpdateConsumersAsync(definitionId, cancellationToken);
    }

    private async Task<List<DefinitionRow>> UnfinishedAsync(CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        return await context.Definitions.AsNoTracking().Where(row => row.IsPublished && !row.IsIndexed).ToListAsync(cancellationToken);
    }
}
