using System.ComponentModel;
using Masterplan.Activities.Steps;
using Masterplan.Host.Clusters.Runbooks;
using Masterplan.Host.Elsa.Definitions.Shipped;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;

namespace Masterplan.Host.Elsa.Definitions.Files;

/// <summary>Exports published workflows as files, and publishes files.</summary>
internal sealed class WorkflowSync(
    IWorkflowDefinitions definitions, DefinitionModel models, StableForm form, SyncMarks marks,
    Release release, IActivityRegistry registry, ISharedStore store)
{
    /// <summary>Only the export of an admin lets later files replace an edit from Studio.</summary>
    public async Task<IReadOnlyList<ExportedWorkflow>> ExportAsync(bool isAdmin, CancellationToken token)
    {
        var published = (await definitions.ListAsync(VersionOptions.Published, token))
            .ToDictionary(version => version.DefinitionId, version => form.Of(version.Document));
        var exported = new List<ExportedWorkflow>();
        foreach (var latest in await definitions.ListAsync(VersionOptions.Latest, token))
        {
            var text = published.GetValueOrDefault(latest.DefinitionId);
            var isShipped = text is not null && text == ShippedText(latest.DefinitionId);
            exported.Add(new(latest.DefinitionId, text, isShipped, HasDraft: !latest.IsPublished, latest.Name));
        }

        if (isAdmin)
            await marks.SetAsync(SyncMark.Exported, [.. published.Select(one => (one.Key, one.Value))]);
        return exported;
    }

    public async Task<IReadOnlyList<WorkflowFileLine>> ApplyAsync(
        ApplyFilesRequest request, string subject, CancellationToken token)
    {
        var faults = new List<ConfigurationFault>();
        var files = Parse(request.Files, faults);
        var changes = new List<FileChange>();
        await definitions.ReviseAsync(ReviseAsync, token);

        var stored = await definitions.ListAsync(VersionOptions.Published, token);
        var calls = new WorkflowCalls(
        [
            .. files.Select(file => file.Document),
            .. stored.Select(one => one.Document),
            .. release.Workflows.Select(shipped => shipped.Document),
        ]);
        return changes.ConvertAll(change => LineOf(change, calls));

        async Task ReviseAsync(IDefinitionRevision revision)
        {
            var refusals = await revision.CheckAllAsync(files.ConvertAll(file => file.Document));
            faults.AddRange(files.SelectMany(file => refusals[file.Id].Select(file.Locate)));
            changes = await CompareAsync(files.FindAll(file => !refusals.Contains(file.Id)), token);
            var changed = changes.FindAll(change => change.IsDue);
            if (!request.Overwrite)
                faults.AddRange(await ConflictsAsync(changed));
            if (faults.Count > 0)
                throw new ConfigurationException(subject, faults);
            if (request.DryRun)
                return;

            await revision.PublishAllAsync(changed.ConvertAll(change => change.File.Document));
            await marks.SetAsync(SyncMark.Applied, files.ConvertAll(one => (one.Id, form.Of(one.Document))));
            await Task.WhenAll(files.Select(file => CannedResults.StoreAsync(store, file.Id, file.Canned.Usual)));
        }
    }

    /// <summary>Refuses two files with one id, because a forgotten copy would replace the edit.</summary>
    private static List<ParsedFile> Parse(IReadOnlyList<WorkflowFile> files, List<ConfigurationFault> faults)
    {
        var parsed = new OrderedDictionary<string, ParsedFile>();
        foreach (var file in files.Select(one => one.Parse(faults)).OfType<ParsedFile>())
        {
            if (parsed.TryAdd(file.Id, file))
                continue;
            var cause = $"'{parsed[file.Id].Name}' also defines '{file.Id}'. Remove one of them.";
            faults.Add(new(file.Name, $"definitionId: {cause}"));
        }

        return [.. parsed.Values];
    }

    private async Task<List<FileChange>> CompareAsync(List<ParsedFile> files, CancellationToken token)
    {
        var changes = new List<FileChange>();
        foreach (var file in files)
        {
            var versions = await definitions.VersionsAsync(file.Id, token);
            var change = new FileChange(file, form.Of(file.Document), versions);
            change.IsDue = change.Published is null || form.Of(change.Published.Document) != change.Text;
            changes.Add(change);
        }

        // A parent is pinned to one version of each embedded child, so it is published with the child.
        while (changes.Find(parent => !parent.IsDue && parent.File.Steps.Any(EmbedsChange)) is { } outdated)
            outdated.IsDue = true;
        return changes;

        bool EmbedsChange(JsonObject step)
        {
            var child = References.Text(step["workflowDefinitionId"])
                ?? registry.Find($"{step["type"]}")?.WorkflowDefinitionId;
            return changes.Exists(change => change.IsDue && change.File.Id == child);
        }
    }

    private async Task<List<ConfigurationFault>> ConflictsAsync(List<FileChange> changes)
    {
        var faults = new List<ConfigurationFault>();
        foreach (var change in changes.Where(one => one.Versions.Count > 0))
        {
            if ((await DraftConflictAsync(change) ?? await PublishedConflictAsync(change)) is { } conflict)
                faults.Add(new(change.File.Name, $"{conflict} To publish the file, add --overwrite."));
        }

        return faults;
    }

    private async Task<string?> DraftConflictAsync(FileChange change)
    {
        if (change.Versions.FirstOrDefault(one => one.IsLatest) is not { IsPublished: false } draft)
            return null;

        var text = form.Of(draft.Document);
        var wasPublished = await marks.HasAsync(SyncMark.Applied, draft.DefinitionId, text)
            || await marks.HasAsync(SyncMark.Exported, draft.DefinitionId, text);
        if (change.Published is null && wasPublished)
            return "The workflow was retracted in Studio. To keep it so, delete the file.";

        var onlyMoves = change.Published is { } published
            && models.DifferOnlyInLayout(published.Document, draft.Document);
        if (onlyMoves || text == change.Text)
            return null;
        return $"Studio has a newer draft, version {draft.Version}. To keep it, publish and export it.";
    }

    private async Task<string?> PublishedConflictAsync(FileChange change)
    {
        if (change.Published is not { } published)
            return null;
        var (id, text) = (published.DefinitionId, form.Of(published.Document));
        if (text == change.Text || await marks.HasAsync(SyncMark.Applied, id, text))
            return null;

        // The export may have gone to another checkout, and this one still has an earlier version.
        var isOutdated = change.Versions.Any(
            old => old.Version < published.Version && form.Of(old.Document) == change.Text);
        var isKnown = text == ShippedText(id) || await marks.HasAsync(SyncMark.Exported, id, text);
        if (isKnown && !isOutdated)
            return null;
        return $"Version {published.Version} is newer, from Studio or a release. To keep it, export it.";
    }

    private WorkflowFileLine LineOf(FileChange change, WorkflowCalls calls)
    {
        var file = change.File;
        List<string> warnings = [.. models.Warnings(file.Document), .. calls.WarningsFor(file.Id)];
        return new(file.Id, file.Name, change.Change, warnings) { Stops = models.Stops(file.Document) };
    }

    private string? ShippedText(string id) =>
        release.Find(id) is { } shipped ? form.Of(shipped.Document) : null;

    private sealed record FileChange(ParsedFile File, string Text, IReadOnlyList<WorkflowDefinition> Versions)
    {
        public bool IsDue { get; set; }

        public WorkflowDefinition? Published => Versions.FirstOrDefault(version => version.IsPublished);

        public string Change => WorkflowFileLine.ChangeOf(isNew: Published is null, differs: IsDue);
    }
}

internal sealed record ApplyFilesRequest(
    IReadOnlyList<WorkflowFile> Files,
    [property: Description("Only check and compare.")] bool DryRun = false,
    [property: Description("Also replace newer edits from Studio.")] bool Overwrite = false);

internal sealed record ExportedWorkflow(
    string Workflow,
    [property: Description("The file's text; unset if no version is published.")] string? Json,
    [property: Description("Whether it equals the version that comes with the program.")] bool IsShipped,
    bool HasDraft,
    string? Name = null);

internal sealed record WorkflowFileLine(
    string Workflow,
    string File,
    [property: Description("'new', 'changed' or 'unchanged'.")] string Change,
    IReadOnlyList<string> Warnings)
{
    public const string Unchanged = "unchanged";

    [Description("The outcomes that will stop a run.")]
    public IReadOnlyList<string> Stops { get; init; } = [];

    public static string ChangeOf(bool isNew, bool differs) => (isNew, differs) switch
    {
        (true, _) => "new",
        (_, true) => "changed",
        _ => Unchanged,
    };
}
