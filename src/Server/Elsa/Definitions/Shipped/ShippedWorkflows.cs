using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;

namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>
/// Publishes a release's workflows, but never over a user's edit. There, the release's version is stored beside the edit and offered.
/// </summary>
internal sealed class ShippedWorkflows(Release release, ISharedStore store, IServiceProvider services)
{
    private readonly ShippedStates _states = new(store);

    /// <summary>Resolved on use, because `masterplan status` needs none of its parts.</summary>
    private IWorkflowDefinitions Definitions => services.GetRequiredService<IWorkflowDefinitions>();

    /// <summary>Completes when a new data folder has all its workflows.</summary>
    public Task Providing { get; private set; } = Task.CompletedTask;

    public bool Has(string id) => release.Find(id) is not null;

    /// <summary>By id: what <see cref="ProvideAsync(CancellationToken)"/> would publish. Changes nothing.</summary>
    public async Task<IReadOnlyDictionary<string, JsonObject>> UnpublishedAsync() => (await DecideAsync(release.Workflows))
        .Where(decision => decision.Action == ShippedAction.Publish)
        .ToDictionary(decision => decision.Workflow.Id, decision => decision.Workflow.Document, StringComparer.Ordinal);

    public async Task ProvideAsync(CancellationToken cancellationToken)
    {
        if ((await DecideAsync(release.Workflows)).Count > 0)
            await Definitions.ReviseAsync(revision => ProvideAsync(revision, first: null), cancellationToken);
    }

    /// <summary>
    /// In a new data folder, returns as soon as this workflow is published. Its run waits for a child that is still missing.
    /// Other folders get all workflows first, so that no run mixes two releases.
    /// </summary>
    public async Task ProvideForAsync(string first, CancellationToken cancellationToken)
    {
        if ((await _states.ReadAsync()).Stored.Count > 0)
        {
            await ProvideAsync(cancellationToken);
            return;
        }

        var awaited = new FirstWorkflow(first, new(TaskCreationOptions.RunContinuationsAsynchronously));
        Providing = Task.Run(() => ProvideBesideRunAsync(awaited), CancellationToken.None);
        await await Task.WhenAny(awaited.Published.Task, Providing);
    }

    /// <summary>The workflows whose new version waits for a choice. Changes nothing, and works before the release is provided.</summary>
    public async Task<IReadOnlyList<string>> OfferedAsync()
    {
        var records = await _states.ReadAsync();
        if (records.Stored.Count == 0)
            return [];
        var decisions = await DecideAsync(release.Workflows, records);
        return [.. decisions.Where(decision => decision.Action == ShippedAction.Offer).Select(decision => decision.Workflow.Id)];
    }

    /// <summary>Publishes the release's version. The user's versions and drafts stay in the history.</summary>
    public Task TakeAsync(string id, CancellationToken cancellationToken) => Definitions.ReviseAsync(async revision =>
    {
        var shipped = release.Find(id)!;
        await revision.PublishAsync(shipped.Document);
        var known = (await _states.ReadAsync()).States.GetValueOrDefault(id);
        var (_, state) = ShippedDecision.Of(release.Version, shipped, known, await _states.VersionsAsync(id));
        await _states.WriteAsync([(id, state with { Basis = shipped.Fingerprint })]);
    }, cancellationToken);

    /// <summary>Ends the offer until a release changes the workflow again. Does nothing if there is no offer.</summary>
    public Task KeepAsync(string id, CancellationToken cancellationToken) => Definitions.ReviseAsync(async revision =>
    {
        if (await DecideAsync([release.Find(id)!]) is not [{ Action: ShippedAction.Offer } offer])
            return;
        await OfferAsync(revision, offer);
        await _states.WriteAsync([(id, offer.State with { IsOffered = false })]);
    }, cancellationToken);

    /// <summary>The user's version is the latest one. The basis is null if it was deleted.</summary>
    public async Task<ShippedComparison> CompareAsync(string id)
    {
        var (shipped, versions) = (release.Find(id)!, await VersionsAsync(id));
        var known = (await _states.ReadAsync()).States.GetValueOrDefault(id);
        var (action, state) = ShippedDecision.Of(release.Version, shipped, known, versions);
        var published = versions.FirstOrDefault(version => version.IsPublished);
        var yours = versions.FirstOrDefault(version => version.IsLatest && version.Fingerprint != shipped.Fingerprint) ?? published;
        var edit = (yours, published) switch
        {
            _ when action == ShippedAction.Publish => WorkflowEdit.None,
            (_, null) => WorkflowEdit.Retracted,
            ({ IsPublished: false }, _) => WorkflowEdit.Draft,
            _ => published.Fingerprint == shipped.Fingerprint ? WorkflowEdit.None : WorkflowEdit.Published,
        };
        var basis = versions.FirstOrDefault(version => version.Fingerprint == state.Basis);
        return new(shipped, edit, action == ShippedAction.Offer, edit == WorkflowEdit.None ? null : yours, basis)
        {
            Published = published,
            IsBehind = state.Fingerprint == shipped.Fingerprint && state.Basis != shipped.Fingerprint,
        };
    }

    public async Task<WorkflowDifference> DifferenceAsync(string id, ClaimsPrincipal reader)
    {
        var comparison = await CompareAsync(id);
        var offer = MergeOffer.Of(comparison, services);
        return WorkflowDifference.Of(comparison, services.GetRequiredService<IActivityRegistry>(), reader) with
        {
            CanMerge = offer is { Conflicts: [] },
            Conflicts = offer?.Conflicts ?? [],
        };
    }

    /// <summary>Publishes the user's version with the release's changes. A conflict changes nothing.</summary>
    public Task MergeAsync(string id, CancellationToken cancellationToken) =>
        Definitions.ReviseAsync(revision => MergeAsync(revision, id), cancellationToken);

    /// <summary>The shipped version is stored as the basis of the next merge. The offer ends last, so a crash leaves it open.</summary>
    private async Task MergeAsync(IDefinitionRevision revision, string id)
    {
        if (MergeOffer.Of(await CompareAsync(id), services) is not { } offer)
            return;

        var faults = offer.Conflicts.Select(conflict => new ConfigurationFault(conflict.Title, conflict.Reason));
        if (offer.Conflicts.Count > 0)
            throw new ConfigurationException($"The merge of the workflow '{id}'", [.. faults]);

        var shipped = release.Find(id)!;
        var known = (await _states.ReadAsync()).States.GetValueOrDefault(id);
        var (action, state) = ShippedDecision.Of(release.Version, shipped, known, await VersionsAsync(id));
        await OfferAsync(revision, new(shipped, action, state));
        if (offer.Draft is { } draft)
            await revision.PublishWithDraftAsync(offer.Published!, draft);
        else
            await revision.PublishAsync(offer.Published!);
        await _states.WriteAsync([(id, state with { Basis = shipped.Fingerprint, IsOffered = false })]);
    }

    /// <summary>It cannot be cancelled, because a run that has begun would then fail for a missing child.</summary>
    private async Task ProvideBesideRunAsync(FirstWorkflow first)
    {
        try
        {
            await Definitions.ReviseAsync(revision => ProvideAsync(revision, first), CancellationToken.None);
        }
        catch (RuntimeException exception) when (first.Published.Task.IsCompleted)
        {
            services.GetRequiredService<ILogger<ShippedWorkflows>>().LogError("{Message}", exception.Message);
        }
    }

    private async Task ProvideAsync(IDefinitionRevision revision, FirstWorkflow? first)
    {
        var decisions = await DecideAsync(release.Workflows);
        var settled = new List<(string, ShippedState)>();
        foreach (var decision in decisions.OrderBy(decision => decision.Workflow.Id != first?.Id))
        {
            if (decision.Action == ShippedAction.Offer)
                await OfferAsync(revision, decision);
            else if (decision.Action == ShippedAction.None || await TryPublishAsync(revision, decision))
                settled.Add((decision.Workflow.Id, decision.State));
            first?.Published.TrySetResult();
        }

        await _states.WriteAsync(settled);
    }

    /// <summary>A user's own workflow may have taken the HTTP path of a shipped one. That must not keep the host from starting.</summary>
    private async Task<bool> TryPublishAsync(IDefinitionRevision revision, Decision decision)
    {
        try
        {
            await revision.PublishAsync(decision.Workflow.Document);
            return true;
        }
        catch (DefinitionException exception) when (Definitions.Validate(decision.Workflow.Document.ToJsonString()).Count == 0)
        {
            services.GetRequiredService<ILogger<ShippedWorkflows>>().LogError("{Message}", exception.Message);
            return false;
        }
    }

    /// <summary>The state is written first. Without it, the stored version would look like the one that the user has edited.</summary>
    private async Task OfferAsync(IDefinitionRevision revision, Decision offer)
    {
        if (Definitions.Validate(offer.Workflow.Document.ToJsonString()) is [_, ..] faults)
            throw new DefinitionException(offer.Workflow.Id, faults);
        await _states.WriteAsync([(offer.Workflow.Id, offer.State)]);
        await revision.StoreBesideAsync(offer.Workflow.Document);
    }

    private async Task<List<Decision>> DecideAsync(IReadOnlyList<ShippedWorkflow> workflows) =>
        await DecideAsync(workflows, await _states.ReadAsync());

    /// <summary>Leaves out the workflows that need nothing, without reading their versions.</summary>
    private async Task<List<Decision>> DecideAsync(IReadOnlyList<ShippedWorkflow> workflows, ShippedRecords records)
    {
        var (states, stored) = records;
        var decisions = new List<Decision>();
        foreach (var workflow in workflows)
        {
            var (known, isStored) = (states.GetValueOrDefault(workflow.Id), stored.Contains(workflow.Id));
            var isSettled = known?.Release == release.Version && known.IsSettledFor(workflow.Source);
            if (isStored && (isSettled || known?.Supersedes(release.Version, workflow.Source) == true))
                continue;
            var (action, state) = ShippedDecision.Of(
                release.Version, workflow, known, isStored ? await VersionsAsync(workflow.Id) : []);
            decisions.Add(new(workflow, action, state));
        }

        return decisions;
    }

    /// <summary>Leaves out a draft that only moves steps. Earlier releases saved those, and an edit that is undone leaves one.</summary>
    private async Task<List<StoredVersion>> VersionsAsync(string id)
    {
        var versions = await _states.VersionsAsync(id);
        if (versions.Find(version => version is { IsLatest: true, IsPublished: false }) is { } draft
            && versions.Find(version => version.IsPublished) is { } published
            && (References.Parse(draft.Json), References.Parse(published.Json)) is ({ } edited, { } original)
            && ActivatorUtilities.CreateInstance<DefinitionModel>(services).DifferOnlyInLayout(edited, original))
            versions.Remove(draft);
        return versions;
    }

    private sealed record FirstWorkflow(string Id, TaskCompletionSource Published);

    private sealed record Decision(ShippedWorkflow Workflow, ShippedAction Action, ShippedState State);
}

/// <summary>How the database differs from the shipped workflow.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<WorkflowEdit>))]
internal enum WorkflowEdit
{
    [JsonStringEnumMemberName("none")]
    None,

    [JsonStringEnumMemberName("published")]
    Published,

    [JsonStringEnumMemberName("draft")]
    Draft,

    [JsonStringEnumMemberName("retracted")]
    Retracted,
}

internal sealed record ShippedComparison(
    ShippedWorkflow Shipped, WorkflowEdit Edit, bool IsOffered, StoredVersion? Yours, StoredVersion? Basis)
{
    public StoredVersion? Published { get; init; }

    /// <summary>The user's edit began from an earlier shipped version.</summary>
    public bool IsBehind { get; init; }
}
