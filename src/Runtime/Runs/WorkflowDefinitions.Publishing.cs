using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

internal sealed partial class WorkflowDefinitions
{
    private async Task<WorkflowDefinition> PublishAsync(
        List<DefinitionRow> versions, DefinitionRow row, CancellationToken cancellationToken) =>
        (await PublishAsync([new Publication(versions, row)], unwanted: [], cancellationToken))[0];

    private async Task<List<WorkflowDefinition>> PublishAsync(
        List<Publication> publications, List<DefinitionRow> unwanted, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await PrepareAsync(publications, unwanted, cancellationToken);
        if (publications.Find(one => one.Faults.Count > 0) is { } refused)
            throw new DefinitionException(refused.Row.DefinitionId, refused.Faults);

        await store.WriteAsync(session =>
        {
            unwanted.ForEach(row => CheckWithoutRun(session, row));
            return unwanted.Sum(row => Delete(session, row)) + publications.Sum(one => one.Write(session) + one.WriteDraft(session));
        });
        publications.ForEach(one => graphs.Forget(one.Row.Id));
        var dues = publications.SelectMany(one => one.Triggers).Select(trigger => trigger.DueAt);
        foreach (var due in dues.OfType<DateTimeOffset>())
            timer.Expect(due);
        changes.Note();

        var published = new List<WorkflowDefinition>();
        foreach (var publication in publications)
        {
            IReadOnlyList<ConsumerUpdate> consumers = [];
            if (publication.UpdatesConsumers)
                consumers = await UpdateConsumersAsync(publication.Document, CancellationToken.None);
            published.Add(DefinitionDocuments.Map(publication.Row) with { Consumers = consumers });
        }

        return published;
    }

    private async Task<List<Publication>> StageAsync(
        IReadOnlyList<JsonObject> documents, CancellationToken cancellationToken)
    {
        var publications = new List<Publication>();
        foreach (var document in documents)
        {
            var versions = await RowsAsync(IdOf(document), cancellationToken);
            publications.Add(new(versions, await NewAsync(versions, document)));
        }

        return publications;
    }

    /// <summary>Pins embedded workflows, and finds the triggers and faults. Stores nothing.</summary>
    private async Task PrepareAsync(List<Publication> publications, List<DefinitionRow> unwanted, CancellationToken cancellationToken)
    {
        var staged = reader.With(publications.Select(one => one.Document));
        foreach (var publication in publications)
        {
            publication.Pin(staged.Workflows);
            try
            {
                var graph = ReadForPublishing(publication.Document, staged);
                publication.Triggers = await triggers.IndexAsync(publication.Row, graph, cancellationToken);
            }
            catch (DefinitionException refusal)
            {
                publication.Faults.AddRange(Located(refusal.Faults, publication.Document));
            }
        }

        if (publications.TrueForAll(one => one.Triggers.Count == 0))
            return;
        var replaced = publications.Select(one => one.Row).Concat(unwanted).Select(row => row.DefinitionId).ToList();
        var paths = await store.WriteAsync(session => new HttpPaths(session, replaced));
        foreach (var publication in publications)
            publication.Faults.AddRange(Located(paths.Take(publication.Row, publication.Triggers), publication.Document));
    }

    private List<DefinitionFault> Located(IEnumerable<DefinitionFault> faults, JsonObject document) =>
        StepNames.Locate(faults, document, reader.Registry);

    private sealed class Publication(List<DefinitionRow> versions, DefinitionRow draft)
    {
        public DefinitionRow Row { get; private set; } = draft;

        public JsonObject Document { get; } = DefinitionReader.Parse(draft.Json, draft.DefinitionId);

        public List<TriggerRow> Triggers { get; set; } = [];

        public List<DefinitionFault> Faults { get; } = [];

        public bool UpdatesConsumers => WorkflowActivityDescriptor.UpdatesConsumers(Document);

        public DefinitionRow? NextDraft { get; init; }

        public int WriteDraft(WriteSession session)
        {
            if (NextDraft is null)
                return 0;

            var published = DefinitionDocuments.With(Row, isLatest: false, isPublished: true);
            return DefinitionDocuments.Put(session, published) + DefinitionDocuments.Put(session, NextDraft);
        }

        public void Pin(WorkflowActivities workflows)
        {
            workflows.Pin(Document["root"]);
            (Document["isLatest"], Document["isPublished"]) = (true, true);
            var json = Document.ToJsonString(RuntimeJson.Options);
            Row = Row with { IsLatest = true, IsPublished = true, Json = json };
        }

        public int Write(WriteSession session)
        {
            foreach (var old in versions.Where(one => one.Id != Row.Id && (one.IsPublished || one.IsLatest)))
                DefinitionDocuments.Put(session, DefinitionDocuments.With(old, false, false));
            DefinitionDocuments.Put(session, Row);
            return TriggerStatements.Replace(session, Row, Triggers, isDone: !UpdatesConsumers);
        }
    }
}
