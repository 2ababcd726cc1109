using System.ComponentModel;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;

namespace Masterplan.Server.Elsa.Definitions.Files;

/// <summary>Exports published workflows as files, and publishes files.</summary>
internal sealed class WorkflowSync(
    IWorkflowDefinitions definitions, DefinitionModel models, VersionChecks checks, StableForm form, SyncMarks marks,
    Release release, IActivityRegistry registry, ISharedStore store, CalledWorkflows called)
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
        var others = new List<WorkflowDefinition>();
        await definitions.ReviseAsync(ReviseAsync, token);

        var calls = await CallsAsync(files, token);
        var lines = new List<WorkflowFileLine>();
        foreach (var change in changes)
            lines.Add(await LineOfAsync(change, calls, isPublished: !request.DryRun));
        return [.. lines, .. others.Select(other => LineOf(other, request.Prune))];

        async Task ReviseAsync(IDefinitionRevision revision)
        {
            // A file that cannot be read may belong to any workflow.
            if (faults.Count == 0 && (request.Prune || request.ListOthers))
                others = await WithoutFileAsync(files, token);
            var removed = request.Prune ? others : [];
            var ids = removed.ConvertAll(other => other.DefinitionId);

            var refusals = await revision.CheckAllAsync(files.ConvertAll(file => file.Document), ids);
            faults.AddRange(files.SelectMany(file => refusals[file.Id].Select(file.Locate)));
            changes = await CompareAsync(files.FindAll(file => !refusals.Contains(file.Id)), token);
            var changed = changes.FindAll(change => change.IsDue);
            faults.AddRange(changed.SelectMany(change => checks.Faults(change.File.Document).Select(change.File.Locate)));
            if (!request.Overwrite)
                faults.AddRange(await ConflictsAsync(changed));
            faults.AddRange(ids.SelectMany(id => refusals[id], (id, fault) => Kept(id, fault.Message)));
            faults.AddRange(await RemovalConflictsAsync(removed, files, request.Overwrite, token));
            if (faults.Count > 0)
                throw new ConfigurationException(subject, faults);
            if (request.DryRun)
                return;

            await revision.PublishAllAsync(changed.ConvertAll(change => change.File.Document), ids);
            await Task.WhenAll(ids.Select(ForgetAsync));
            await marks.SetAsync(SyncMark.Applied, files.ConvertAll(one => (one.Id, form.Of(one.Document))));
            await Task.WhenAll(files.Select(file => CannedResults.StoreAsync(store, file.Id, file.Canned.Usual)));
        }
    }

    /// <summary>A later workflow with the id of a deleted one must not inherit its mocks.</summary>
    public Task ForgetAsync(string id) => Task.WhenAll(marks.ForgetAsync(id), CannedResults.StoreAsync(store, id, []));

    private async Task<WorkflowCalls> CallsAsync(List<ParsedFile> files, CancellationToken token)
    {
        var stored = await definitions.ListAsync(VersionOptions.Published, token);
        return new(
        [
            .. files.Select(file => file.Document),
            .. stored.Select(one => one.Document),
            .. release.Workflows.Select(shipped => shipped.Document),
        ]);
    }

    private static ConfigurationFault Kept(string id, string reason) => new("--prune", $"'{id}' cannot be deleted. {reason}");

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

    /// <summary>A shipped workflow needs no file, and cannot be deleted.</summary>
    private async Task<List<WorkflowDefinition>> WithoutFileAsync(List<ParsedFile> files, CancellationToken token)
    {
        var published = await definitions.ListAsync(VersionOptions.Published, token);
        var known = files.Select(file => file.Id).Concat(release.Workflows.Select(shipped => shipped.Id));
        return [.. published.ExceptBy(known, one => one.DefinitionId)];
    }

    /// <summary>A deletion takes the history with it, so only a workflow that has been in a file goes without a further flag.</summary>
    private async Task<List<ConfigurationFault>> RemovalConflictsAsync(
        List<WorkflowDefinition> removed, List<ParsedFile> files, bool overwrites, CancellationToken token)
    {
        if (removed.Count == 0)
            return [];

        var ids = removed.Select(one => one.DefinitionId).ToHashSet();
        var calls = await called.RefusalsAsync(one => ids.Contains(one.DefinitionId), files.ConvertAll(file => file.Document), token);
        var faults = calls.ConvertAll(call => new ConfigurationFault("--prune", $"{call} Change the callers first."));
        foreach (var workflow in overwrites ? [] : removed)
        {
            var (id, text) = (workflow.DefinitionId, form.Of(workflow.Document));
            var latest = await definitions.FindAsync(id, VersionOptions.Latest, token) ?? workflow;
            if (!latest.IsPublished && !models.DifferOnlyInLayout(workflow.Document, latest.Document))
                faults.Add(Kept(id, $"Studio has a newer draft, version {latest.Version}. To delete it too, add --overwrite."));
            else if (!await marks.HasAsync(SyncMark.Applied, id, text) && !await marks.HasAsync(SyncMark.Exported, id, text))
                faults.Add(Kept(id, $"Version {workflow.Version} has never been in a file. Export it first, or add --overwrite."));
        }

        return faults;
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

    /// <summary>An unchanged file is not published again, so its faults only warn.</summary>
    private async Task<WorkflowFileLine> LineOfAsync(FileChange change, WorkflowCalls calls, bool isPublished)
    {
        var file = change.File;
        List<string> warnings = checks.Warnings(file.Document).Concat(calls.WarningsFor(file.Id)).Texts();
        if (!change.IsDue)
            warnings.AddRange(checks.Faults(file.Document).Select(fault => fault.Message));
        else if (isPublished && change.Published is not null)
            warnings.AddRange(await checks.LeftBehindAsync(file.Id));

        return new(file.Id, file.Name, change.Change, warnings) { Stops = checks.Stops(file.Document) };
    }

    private static WorkflowFileLine LineOf(WorkflowDefinition other, bool prunes) =>
        new(other.DefinitionId, File: "", prunes ? WorkflowFileLine.Deleted : WorkflowFileLine.WithoutFile, []);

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
    [property: Description("Also replace newer edits from Studio.")] bool Overwrite = false,
    [property: Description("Delete your published workflows that have no file.")] bool Prune = false,
    [property: Description("Also list your published workflows that have no file.")] bool ListOthers = false);

internal sealed record ExportedWorkflow(
    string Workflow,
    [property: Description("The file's text; unset if no version is published.")] string? Json,
    [property: Description("Whether it equals the version that comes with the program.")] bool IsShipped,
    bool HasDraft,
    string? Name = null);

internal sealed record WorkflowFileLine(
    string Workflow,
    string File,
    [property: Description("'new', 'changed' or 'unchanged'; on request also 'deleted' or 'no file'.")] string Change,
    IReadOnlyList<string> Warnings)
{
    public const string Unchanged = "unchanged";
    public const string Deleted = "deleted";
    public const string WithoutFile = "no file";

    [Description("The outcomes that will stop a run.")]
    public IReadOnlyList<string> Stops { get; init; } = [];

    public static string ChangeOf(bool isNew, bool differs) => (isNew, differs) switch
    {
        (true, _) => "new",
        (_, true) => "changed",
        _ => Unchanged,
    };
}
