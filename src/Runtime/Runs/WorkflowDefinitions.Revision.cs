using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;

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
        var versions = await RowsAsync(IdOf(document), cancellationToken);
        if (!versions.Exists(row => Has(row, document)))
            await PutAsync([], DefinitionDocuments.With(await NewAsync(versions, document), versions.Count == 0, isPublished: false));
    }

    /// <summary>Workflows that go together may embed each other, and a new version may have dropped the step.</summary>
    private async Task<List<(string DefinitionId, DefinitionFault Fault)>> ObstaclesAsync(
        List<DefinitionRow> unwanted, List<Publication> publications)
    {
        if (unwanted.Count == 0)
            return [];

        var staged = publications.ConvertAll(one => one.Row);
        var leaving = unwanted.Concat(staged).Select(row => row.DefinitionId).ToHashSet();
        return await store.WriteAsync(session => unwanted
            .SelectMany(row => ObstaclesOf(session, row), (row, reason) => (row.DefinitionId, new DefinitionFault("$", reason)))
            .Distinct()
            .ToList());

        IEnumerable<string> ObstaclesOf(WriteSession session, DefinitionRow row)
        {
            if (session.Scalar(RunOfVersion, row.DefinitionId, row.Id) is string run)
                yield return $"Run '{run}' still uses it. Cancel that run, or wait for its end.";

            var users = UsersOf(session, row).Where(user => user.HasRun || !leaving.Contains(user.Id)).Select(user => user.Id);
            var files = staged.Where(one => one.Json.Contains(PinOf(row), StringComparison.Ordinal)).Select(one => one.DefinitionId);
            foreach (var user in users.Concat(files))
                yield return $"'{user}' uses it as an activity.";
        }
    }

    private static bool Has(DefinitionRow row, JsonObject document) =>
        References.Parse(row.Json) is { } stored && DefinitionDocuments.HasSameContent(stored, document);

    private sealed class Revision(WorkflowDefinitions definitions, CancellationToken cancellationToken) : IDefinitionRevision
    {
        public Task PublishAsync(JsonObject document) => definitions.PublishAsNewestAsync(document, cancellationToken);

        public async Task<ILookup<string, DefinitionFault>> CheckAllAsync(
            IReadOnlyList<JsonObject> documents, IReadOnlyList<string>? removed = null)
        {
            var publications = await definitions.StageAsync(documents, cancellationToken);
            var unwanted = await VersionsAsync(removed);
            await definitions.PrepareAsync(publications, unwanted, cancellationToken);
            var faults = publications.SelectMany(one => one.Faults, (one, fault) => (one.Row.DefinitionId, Fault: fault));
            var obstacles = await definitions.ObstaclesAsync(unwanted, publications);
            return faults.Concat(obstacles).ToLookup(one => one.DefinitionId, one => one.Fault);
        }

        public async Task PublishAllAsync(IReadOnlyList<JsonObject> documents, IReadOnlyList<string>? removed = null)
        {
            var publications = await definitions.StageAsync(documents, cancellationToken);
            await definitions.PublishAsync(publications, await VersionsAsync(removed), cancellationToken);
        }

        public async Task PublishWithDraftAsync(JsonObject document, JsonObject draft)
        {
            var versions = await definitions.RowsAsync(IdOf(document), cancellationToken);
            var published = await definitions.NewAsync(versions, document);
            var publication = new Publication(versions, published) { NextDraft = await definitions.NewAsync([published], draft) };
            await definitions.PublishAsync([publication], unwanted: [], cancellationToken);
        }

        public Task StoreBesideAsync(JsonObject document) => definitions.StoreBesideAsync(document, cancellationToken);

        private async Task<List<DefinitionRow>> VersionsAsync(IReadOnlyList<string>? ids)
        {
            var versions = new List<DefinitionRow>();
            foreach (var id in ids ?? [])
                versions.AddRange(await definitions.RowsAsync(id, cancellationToken));
            return versions;
        }
    }
}
