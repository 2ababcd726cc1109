using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Runtime.Runs;

internal sealed partial class WorkflowDefinitions
{
    public Task ReviseAsync(Func<IDefinitionRevision, Task> revise, CancellationToken cancellationToken = default) =>
        ChangeAsync(async () =>
        {
            changes.SetRevising(true);
            try
            {
                await revise(new Revision(this, cancellationToken));
                return true;
            }
            finally
            {
                changes.SetRevising(false);
            }
        });

    private async Task PublishAsNewestAsync(JsonObject document, CancellationToken cancellationToken)
    {
        var versions = await RowsAsync(IdOf(document), cancellationToken);
        if (versions.Exists(row => row is { IsLatest: true, IsPublished: true } && Has(row, document)))
            return;
        var isStored = versions is [var newest, ..] && Has(newest, document);
        await PublishAsync(versions, isStored ? versions[0] : await NewAsync(versions, document), cancellationToken);
    }

    private async Task StoreBesideAsync(JsonObject document, CancellationToken cancellationToken)
    {
        reader.Read(document);
        var versions = await RowsAsync(IdOf(document), cancellationToken);
        if (!versions.Exists(row => Has(row, document)))
            await PutAsync([], DefinitionDocuments.With(await NewAsync(versions, document), versions.Count == 0, isPublished: false));
    }

    private static bool Has(DefinitionRow row, JsonObject document) =>
        References.Parse(row.Json) is { } stored && DefinitionDocuments.HasSameContent(stored, document);

    private sealed class Revision(WorkflowDefinitions definitions, CancellationToken cancellationToken) : IDefinitionRevision
    {
        public Task PublishAsync(JsonObject document) => definitions.PublishAsNewestAsync(document, cancellationToken);

        public async Task<ILookup<string, DefinitionFault>> CheckAllAsync(
            IReadOnlyList<JsonObject> documents)
        {
            var publications = await definitions.StageAsync(documents, cancellationToken);
            await definitions.PrepareAsync(publications, cancellationToken);
            return publications.SelectMany(one => one.Faults, (one, fault) => (one.Row.DefinitionId, fault))
                .ToLookup(one => one.DefinitionId, one => one.fault);
        }

        public async Task PublishAllAsync(IReadOnlyList<JsonObject> documents)
        {
            var publications = await definitions.StageAsync(documents, cancellationToken);
            await definitions.PublishAsync(publications, cancellationToken);
        }

        public async Task PublishWithDraftAsync(JsonObject document, JsonObject draft)
        {
            var versions = await definitions.RowsAsync(IdOf(document), cancellationToken);
            var published = await definitions.NewAsync(versions, document);
            var publication = new Publication(versions, published) { NextDraft = await definitions.NewAsync([published], draft) };
            await definitions.PublishAsync([publication], cancellationToken);
        }

        public Task StoreBesideAsync(JsonObject document) => definitions.StoreBesideAsync(document, cancellationToken);
    }
}
