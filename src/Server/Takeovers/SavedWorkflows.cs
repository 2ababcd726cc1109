using Masterplan.Activities.Backups;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Server.Elsa.Definitions.Shipped;

namespace Masterplan.Server.Takeovers;

/// <summary>A user's own workflow, or an edit of a shipped one. A retraction has no text.</summary>
internal sealed record SavedWorkflow(string Id, string? Text)
{
    /// <summary>The shipped version from which the edit began.</summary>
    public string? Basis { get; init; }

    /// <summary>The versions that it has replaced. An older copy of the database has one of them.</summary>
    public IReadOnlyList<string> Replaced { get; init; } = [];
}

/// <summary>The workflows in which a host differs from a new one.</summary>
internal sealed class SavedWorkflows(
    IWorkflowDefinitions definitions,
    StableForm form,
    Release release,
    ShippedWorkflows shipped,
    ISharedStore store)
{
    private readonly ShippedStates _states = new(store);
    private Reading? _last;

    public async Task<IReadOnlyList<SavedWorkflow>> ReadAsync(CancellationToken token)
    {
        await shipped.Providing;
        var changes = definitions.Changes;
        if (_last is { } last && last.Changes == changes)
            return last.Workflows;

        var (states, stored) = await _states.ReadAsync();
        var saved = new List<SavedWorkflow>();
        foreach (var id in stored.Order(StringComparer.Ordinal))
        {
            if (await FindAsync(id, states.GetValueOrDefault(id)?.Basis, token) is { } workflow)
                saved.Add(workflow);
        }

        _last = new(changes, saved);
        return saved;
    }

    public async Task RestoreAsync(
        IReadOnlyList<SavedWorkflow> saved, Restored report, CancellationToken token)
    {
        var present = (await ReadAsync(token)).ToDictionary(workflow => workflow.Id);
        var differing =
            saved.Where(one => !present.TryGetValue(one.Id, out var own) || own.Text != one.Text).ToList();
        if (differing.Count == 0)
            return;

        // Users' workflows may embed shipped ones.
        await shipped.ProvideAsync(token);
        var due = new List<SavedWorkflow>();
        foreach (var workflow in differing.Where(one => one.Text is not null || shipped.Has(one.Id)))
        {
            if (await MayReplaceAsync(workflow, token))
                due.Add(workflow);
            else
                await KeepAsync(workflow, report, token);
        }

        await PublishAsync(due.FindAll(workflow => workflow.Text is not null), report, token);
        foreach (var retracted in due.Where(workflow => workflow.Text is null))
        {
            await definitions.RetractAsync(retracted.Id, token);
            report.Add($"the retraction of workflow '{retracted.Id}'");
        }
    }

    private static string FingerprintOf(WorkflowDefinition version) =>
        StoredVersion.FingerprintOf(version.Document.ToJsonString());

    private static string IdentityOf(WorkflowDefinition version) =>
        $"{version.Id} {version.CreatedAt.ToUnixTimeSeconds()}";

    private static JsonObject Parse(string? text) => JsonNode.Parse(text!)!.AsObject();

    private bool IsShipped(WorkflowDefinition version, string? basis = null)
    {
        var fingerprint = FingerprintOf(version);
        return fingerprint == basis || fingerprint == release.Find(version.DefinitionId)?.Fingerprint;
    }

    private async Task<SavedWorkflow?> FindAsync(string id, string? basis, CancellationToken token)
    {
        try
        {
            if (await definitions.FindAsync(id, VersionOptions.Published, token) is not { } version)
                return shipped.Has(id) ? new(id, Text: null) : null;

            return IsShipped(version, basis) ? null : await DescribeAsync(version, basis, token);
        }
        catch (JsonException)
        {
            // A damaged document must not keep the cluster's keys from the bucket.
            return null;
        }
    }

    private async Task<SavedWorkflow> DescribeAsync(
        WorkflowDefinition version, string? basis, CancellationToken token)
    {
        var versions = await definitions.VersionsAsync(version.DefinitionId, token);
        var original = basis is null ? null : versions.FirstOrDefault(one => FingerprintOf(one) == basis);
        return new(version.DefinitionId, form.Of(version.Document))
        {
            Basis = original?.Document.ToJsonString(),
            Replaced = [.. versions.Where(one => one.Version < version.Version).Select(IdentityOf)],
        };
    }

    /// <summary>Only if nobody has changed the workflow here since the saved version began.</summary>
    private async Task<bool> MayReplaceAsync(SavedWorkflow saved, CancellationToken token)
    {
        var versions = await definitions.VersionsAsync(saved.Id, token);
        if (versions.FirstOrDefault(version => version.IsLatest) is not { } latest)
            return true;
        if (!latest.IsPublished)
            return false;

        var wasGivenUp = versions.Any(version => form.Of(version.Document) == saved.Text);
        return saved.Replaced.Contains(IdentityOf(latest)) || (IsShipped(latest) && !wasGivenUp);
    }

    private async Task KeepAsync(SavedWorkflow saved, Restored report, CancellationToken token)
    {
        report.Keep($"workflow '{saved.Id}'");
        if (saved.Text is { } text && definitions.Validate(text).Count == 0)
            await definitions.ReviseAsync(revision => revision.StoreBesideAsync(Parse(text)), token);
    }

    /// <summary>A workflow that this release refuses must not cost the others.</summary>
    private async Task PublishAsync(List<SavedWorkflow> due, Restored report, CancellationToken token)
    {
        var refused = new List<SavedWorkflow>();
        await definitions.ReviseAsync(ReviseAsync, token);
        due.ForEach(workflow => report.Add($"workflow '{workflow.Id}'"));
        foreach (var workflow in refused)
            await definitions.SaveAsync(Parse(workflow.Text), token);

        List<JsonObject> Documents() => due.ConvertAll(workflow => Parse(workflow.Text));

        async Task ReviseAsync(IDefinitionRevision revision)
        {
            while ((await revision.CheckAllAsync(Documents())).FirstOrDefault() is { } faults)
            {
                refused.Add(due.Single(workflow => workflow.Id == faults.Key));
                due.Remove(refused[^1]);
                var cause = faults.First().Message;
                report.Warnings.Add($"Workflow '{faults.Key}' is back only as a draft: {cause}");
            }

            foreach (var edit in due.Where(workflow => workflow.Basis is not null))
                await OfferReleaseAsync(revision, edit);

            await revision.PublishAllAsync(Documents());
        }
    }

    /// <summary>An edit of an earlier release's workflow gets the same offer as after an update.</summary>
    private async Task OfferReleaseAsync(IDefinitionRevision revision, SavedWorkflow edit)
    {
        var basis = StoredVersion.FingerprintOf(edit.Basis!);
        var state = (await _states.ReadAsync()).States.GetValueOrDefault(edit.Id);
        if (state is null || state.Basis == basis)
            return;

        if (definitions.Validate(edit.Basis!).Count == 0)
            await revision.StoreBesideAsync(Parse(edit.Basis));
        await _states.WriteAsync([(edit.Id, state with { Basis = basis, IsOffered = true })]);
    }

    private sealed record Reading(long Changes, IReadOnlyList<SavedWorkflow> Workflows);
}
