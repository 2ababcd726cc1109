using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Definitions.Expressions;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Execution.Hosts;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

/// <summary>Changes are serialized, so that no two of them create the same version.</summary>
internal sealed partial class WorkflowDefinitions(
    RuntimeStore store,
    DefinitionReader reader,
    WorkflowGraphs graphs,
    DefinitionChanges changes,
    HostNotifications notifications,
    TriggerIndexer triggers,
    DueTimer timer,
    RuntimeOptions options,
    TimeProvider time) : IWorkflowDefinitions, IDisposable
{
    private readonly SemaphoreSlim _changing = new(1, 1);

    public long Changes => changes.Count;

    public Task<WorkflowDefinition> ImportAsync(string json, CancellationToken cancellationToken = default) => ChangeAsync(async () =>
    {
        var document = DefinitionReader.Parse(json, "?");
        reader.Workflows.Pin(document["root"]);
        ReadForPublishing(document);
        var versions = await RowsAsync(IdOf(document), cancellationToken);
        var published = versions.Find(row => row.IsPublished);
        if (published is { IsLatest: true }
            && DefinitionDocuments.HasSameContent(DefinitionReader.Parse(published.Json, published.DefinitionId), document))
            return DefinitionDocuments.Map(published);
        return await PublishAsync(versions, await DraftAsync(versions, document), cancellationToken);
    });

    public Task<WorkflowDefinition> SaveAsync(JsonObject document, CancellationToken cancellationToken = default) =>
        SaveAsync(document, async versions => await PutAsync(versions, await DraftAsync(versions, document)));

    public Task<WorkflowDefinition> SaveEditAsync(JsonObject document, string revision) => SaveAsync(document, async versions =>
    {
        var latest = LatestOf(versions);

        // An editor repeats a save whose answer it has missed.
        if (latest is not null && DefinitionDocuments.HasSameContent(latest.Document, document))
            return latest;
        if (latest is not null && latest.Revision != revision)
            throw new DraftChangedException(latest.DefinitionId, latest.Version);

        return await PutAsync(versions, await DraftAsync(versions, document));
    });

    public Task<WorkflowDefinition> SaveAsNewAsync(JsonObject document) => SaveAsync(document, async versions =>
        LatestOf(versions) is { IsPublished: false } draft && DefinitionDocuments.HasSameContent(draft.Document, document)
            ? draft
            : await PutAsync(versions, await NewAsync(versions, document)));

    public async Task<IReadOnlyList<WorkflowDefinition>> PinnedAsync(string run, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        return (await VersionPins.Replaced(context, run).ToListAsync(cancellationToken)).ConvertAll(DefinitionDocuments.Map);
    }

    public Task<WorkflowDefinition> PublishAsync(
        string definitionId, CancellationToken cancellationToken = default) => ChangeAsync(async () =>
    {
        var versions = await RowsAsync(definitionId, cancellationToken);
        var latest = versions.Find(row => row.IsLatest) ?? throw new DefinitionNotFoundException(definitionId, "stored");
        return latest.IsPublished ? DefinitionDocuments.Map(latest) : await PublishAsync(versions, latest, cancellationToken);
    });

    public Task<WorkflowDefinition> RetractAsync(
        string definitionId, CancellationToken cancellationToken = default) => ChangeAsync(async () =>
    {
        var published = (await RowsAsync(definitionId, cancellationToken)).Find(row => row.IsPublished)
            ?? throw new DefinitionNotFoundException(definitionId, "published");
        var retracted = DefinitionDocuments.With(published, published.IsLatest, isPublished: false);
        await store.WriteAsync(session => DefinitionDocuments.Put(session, retracted) + TriggerStatements.Remove(session, retracted));
        graphs.Forget(retracted.Id);
        return DefinitionDocuments.Map(retracted);
    });

    public Task<WorkflowDefinition> RevertAsync(
        string definitionId, int version, CancellationToken cancellationToken = default) => ChangeAsync(async () =>
    {
        var versions = await RowsAsync(definitionId, cancellationToken);
        var old = versions.Find(row => row.Version == version) ?? throw new DefinitionNotFoundException(definitionId, $"{version}.");
        return await PutAsync(versions, await NewAsync(versions, DefinitionReader.Parse(old.Json, definitionId)));
    });

    public async Task<WorkflowDefinition?> FindAsync(
        string definitionId, VersionOptions version = default, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var row = await context.Definitions.AsNoTracking().Where(version.Predicate)
            .OrderByDescending(candidate => candidate.Version)
            .FirstOrDefaultAsync(candidate => candidate.DefinitionId == definitionId, cancellationToken);
        return row is null ? null : DefinitionDocuments.Map(row);
    }

    public async Task<WorkflowDefinition?> FindByVersionIdAsync(string definitionVersionId, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var row = await context.Definitions.AsNoTracking()
            .FirstOrDefaultAsync(candidate => candidate.Id == definitionVersionId, cancellationToken);
        return row is null ? null : DefinitionDocuments.Map(row);
    }

    public async Task<IReadOnlyList<WorkflowDefinition>> ListAsync(
        VersionOptions version = default, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var rows = await context.Definitions.AsNoTracking().Where(version.Predicate)
            .OrderBy(row => row.DefinitionId).ToListAsync(cancellationToken);
        return rows.ConvertAll(DefinitionDocuments.Map);
    }

    public async Task<IReadOnlyList<WorkflowDefinition>> VersionsAsync(
        string definitionId, CancellationToken cancellationToken = default) =>
        (await RowsAsync(definitionId, cancellationToken)).ConvertAll(DefinitionDocuments.Map);

    public Task<bool> DeleteAsync(
        string definitionId, int? version = null, CancellationToken cancellationToken = default) => ChangeAsync(async () =>
    {
        var unwanted = (await RowsAsync(definitionId, cancellationToken)).FindAll(row => version is null || row.Version == version);
        var deleted = await store.WriteAsync(session =>
        {
            unwanted.ForEach(row => CheckUnused(session, row));
            return unwanted.Sum(row => Delete(session, row));
        });
        await PromoteAsync(definitionId, cancellationToken);
        return deleted > 0;
    });

    public async Task<bool> IsPublishedAsync(string json, CancellationToken cancellationToken = default)
    {
        var document = DefinitionReader.Parse(json, "?");
        return await FindAsync(IdOf(document), VersionOptions.Published, cancellationToken) is { } published
            && DefinitionDocuments.HasSameContent(published.Document, document);
    }

    public IReadOnlyList<DefinitionFault> Validate(string json)
    {
        try
        {
            return PublishingFaults(DefinitionReader.Parse(json, "?"));
        }
        catch (DefinitionException e)
        {
            return e.Faults;
        }
    }

    public IReadOnlyList<StepWarning> Warnings(JsonObject document) =>
    [
        .. IdleTriggers.Warnings(reader.TryRead(document).Graph, time.GetUtcNow()),
        .. reader.IgnoredInputs(document),
        .. ScriptMembers.Warnings(new(document)),
        .. new UnknownVariables(new(document)).Warnings,
    ];

    public IReadOnlyList<VerdictHandling> Verdicts(JsonObject document)
    {
        var nodes = reader.TryRead(document).Graph?.OwnNodes ?? [];
        return [.. nodes.Select(node => node.Handling).OfType<VerdictHandling>()];
    }

    public string? StepThatNeedsInput(JsonObject document)
    {
        var (graph, _) = reader.TryRead(document);
        return graph is null ? null : PublishingChecks.StepThatNeedsInput(graph, options.PublishingCheck);
    }

    public void Dispose() => _changing.Dispose();

    private static string IdOf(JsonObject document) => References.Text(document["definitionId"]) is { Length: > 0 } id
        ? id
        : throw new DefinitionException("?", [new DefinitionFault("definitionId", "The definition has no definitionId.")]);

    private static WorkflowDefinition? LatestOf(List<DefinitionRow> versions) =>
        versions.Find(row => row.IsLatest) is { } latest ? DefinitionDocuments.Map(latest) : null;

    private Task<WorkflowDefinition> SaveAsync(JsonObject document, Func<List<DefinitionRow>, Task<WorkflowDefinition>> put) =>
        ChangeAsync(async () =>
        {
            if (DefinitionSizes.OfTexts(document) is { Count: > 0 } faults)
                throw new DefinitionException("?", faults);

            return await put(await RowsAsync(IdOf(document), CancellationToken.None));
        });

    private List<DefinitionFault> PublishingFaults(JsonObject document)
    {
        var (graph, faults) = reader.TryRead(document);
        return Located(graph is null ? faults : PublishingChecks.Faults(document, graph, reader), document);
    }

    private WorkflowGraph ReadForPublishing(JsonObject document, DefinitionReader? staged = null)
    {
        var graph = (staged ?? reader).Read(document);
        if (PublishingChecks.Faults(document, graph, staged ?? reader) is { Count: > 0 } faults)
            throw new DefinitionException(IdOf(document), faults);
        return graph;
    }

    private async Task<T> ChangeAsync<T>(Func<Task<T>> change)
    {
        await _changing.WaitAsync();
        try
        {
            await using var others = await store.Engine.ExcludeAsync("definitions", CancellationToken.None);
            var changed = await change();
            await store.NoteDefinitionChangeAsync();
            notifications.DefinitionsChanged();
            return changed;
        }
        finally
        {
            changes.Note();
            _changing.Release();
        }
    }

    private async Task<List<DefinitionRow>> RowsAsync(string definitionId, CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        return await context.Definitions.AsNoTracking().Where(row => row.DefinitionId == definitionId)
            .OrderByDescending(row => row.Version).ToListAsync(cancellationToken);
    }

    private async Task PromoteAsync(string definitionId, CancellationToken cancellationToken)
    {
        var left = await RowsAsync(definitionId, cancellationToken);
        if (left.Count > 0 && !left.Exists(row => row.IsLatest))
            await PutAsync([], DefinitionDocuments.With(left[0], isLatest: true, left[0].IsPublished));
    }

    /// <summary>Overwrites the draft, unless a run uses it.</summary>
    private async Task<DefinitionRow> DraftAsync(List<DefinitionRow> versions, JsonObject document) =>
        versions.Find(row => row.IsLatest) is { IsPublished: false } draft && !await IsInUseAsync(draft)
            ? DefinitionDocuments.Row(document, draft.Id, draft.Version, draft.CreatedAt)
            : await NewAsync(versions, document);

    private async Task<DefinitionRow> NewAsync(List<DefinitionRow> versions, JsonObject document)
    {
        // Keeps the version id of an imported file if it is free.
        var wanted = versions.Count == 0 ? References.Text(document["id"]) : null;
        var id = wanted is { Length: > 0 } && await FindByVersionIdAsync(wanted) is null ? wanted : IdentityGenerator.GenerateId();
        return DefinitionDocuments.Row(document, id, versions.Count == 0 ? 1 : versions[0].Version + 1, time.GetUtcNow());
    }

    private async Task<WorkflowDefinition> PutAsync(List<DefinitionRow> versions, DefinitionRow row)
    {
        var before = versions.Where(version => version.IsLatest && version.Id != row.Id)
            .Select(version => DefinitionDocuments.With(version, isLatest: false, version.IsPublished)).ToList();
        await store.WriteAsync(session => before.Append(row).Sum(version => DefinitionDocuments.Put(session, version)));
        graphs.Forget(row.Id);
        return DefinitionDocuments.Map(row);
    }
}
