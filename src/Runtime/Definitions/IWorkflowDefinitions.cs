using System.Diagnostics.CodeAnalysis;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Definitions;

/// <summary>Throws <see cref="DefinitionException"/> with every fault if a definition cannot run.</summary>
public interface IWorkflowDefinitions
{
    /// <summary>Lets caches of definitions detect that they are out of date.</summary>
    long Changes { get; }

    /// <summary>Publishes a definition file, unless the published version has the same content.</summary>
    Task<WorkflowDefinition> ImportAsync(string json, CancellationToken cancellationToken = default);

    /// <summary>Calls the function while no other change of definitions is possible, on any host.</summary>
    Task ReviseAsync(Func<IDefinitionRevision, Task> revise, CancellationToken cancellationToken = default);

    /// <summary>Overwrites the draft, or creates one. Drafts may have faults, but must be valid JSON.</summary>
    Task<WorkflowDefinition> SaveAsync(JsonObject document, CancellationToken cancellationToken = default);

    /// <summary>
    /// The same for an editor. Throws <see cref="DraftChangedException"/> unless the latest version has this
    /// <see cref="WorkflowDefinition.Revision"/>. The content of a published version gets no draft.
    /// </summary>
    Task<WorkflowDefinition> SaveEditAsync(JsonObject document, string revision);

    /// <summary>Creates a draft. An earlier one stays in the history.</summary>
    Task<WorkflowDefinition> SaveAsNewAsync(JsonObject document);

    /// <summary>The versions that a run calls, as far as newer ones have replaced them.</summary>
    Task<IReadOnlyList<WorkflowDefinition>> PinnedAsync(string run, CancellationToken cancellationToken = default);

    /// <summary>With the option <c>autoUpdateConsumingWorkflows</c>, also updates the definitions that embed this one.</summary>
    Task<WorkflowDefinition> PublishAsync(string definitionId, CancellationToken cancellationToken = default);

    /// <summary>
    /// Updates the definitions that embed this one to its published version. Drafts stay drafts. Definitions that could not run with the
    /// new version stay unchanged.
    /// </summary>
    Task<IReadOnlyList<ConsumerUpdate>> UpdateConsumersAsync(string definitionId, CancellationToken cancellationToken = default);

    /// <summary>The version remains as a draft. Unfinished runs keep it.</summary>
    Task<WorkflowDefinition> RetractAsync(string definitionId, CancellationToken cancellationToken = default);

    Task<WorkflowDefinition> RevertAsync(string definitionId, int version, CancellationToken cancellationToken = default);

    Task<WorkflowDefinition?> FindAsync(
        string definitionId, VersionOptions version = default, CancellationToken cancellationToken = default);

    Task<WorkflowDefinition?> FindByVersionIdAsync(string definitionVersionId, CancellationToken cancellationToken = default);

    /// <summary>The version that this activity runs; null if the activity is no embedded workflow.</summary>
    Task<WorkflowDefinition?> FindEmbeddedAsync(JsonObject activity, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<WorkflowDefinition>> ListAsync(VersionOptions version = default, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<WorkflowDefinition>> VersionsAsync(string definitionId, CancellationToken cancellationToken = default);

    /// <summary>Deletes all versions, or one. Throws <see cref="RunStateException"/> if an unfinished run uses one.</summary>
    Task<bool> DeleteAsync(string definitionId, int? version = null, CancellationToken cancellationToken = default);

    /// <summary>Compares the published version with a definition file.</summary>
    Task<bool> IsPublishedAsync(string json, CancellationToken cancellationToken = default);

    /// <summary>Empty if the definition can run.</summary>
    IReadOnlyList<DefinitionFault> Validate(string json);

    /// <summary>What is probably a mistake, but does not prevent publishing, such as an unknown input.</summary>
    IReadOnlyList<StepWarning> Warnings(JsonObject document);

    /// <summary>What the workflow does with the verdicts of its steps. Empty if it cannot run.</summary>
    IReadOnlyList<VerdictHandling> Verdicts(JsonObject document);

    /// <summary>Names a step that passes the host's publishing check only with a workflow input.</summary>
    string? StepThatNeedsInput(JsonObject document);
}

/// <summary>No method overwrites a draft. Faults are <see cref="DefinitionException"/>s.</summary>
public interface IDefinitionRevision
{
    /// <summary>Makes the document the latest and the published version.</summary>
    Task PublishAsync(JsonObject document);

    /// <summary>The same, with a draft. Masterplan's store makes that the latest version, in the same transaction.</summary>
    async Task PublishWithDraftAsync(JsonObject document, JsonObject draft)
    {
        await StoreBesideAsync(draft);
        await PublishAsync(document);
    }

    /// <summary>The faults by definition id, if the documents were published together, and the removed workflows deleted.</summary>
    Task<ILookup<string, DefinitionFault>> CheckAllAsync(IReadOnlyList<JsonObject> documents, IReadOnlyList<string>? removed = null);

    /// <summary>Publishes a new version of each document and deletes the removed workflows, all in one transaction.</summary>
    Task PublishAllAsync(IReadOnlyList<JsonObject> documents, IReadOnlyList<string>? removed = null);

    /// <summary>Adds the document to the history, unless a version has its content. The latest version stays the latest.</summary>
    Task StoreBesideAsync(JsonObject document);
}

public sealed record WorkflowDefinition : DefinitionSummary
{
    [SetsRequiredMembers]
    internal WorkflowDefinition(DefinitionRow row) : base(row)
    {
        Document = (JsonObject)JsonNode.Parse(row.Json)!;
        IsReadonly = References.IsTrue(Document["isReadonly"]);
    }

    /// <summary>Changes with the content, but not when the version is published.</summary>
    public string Revision => DefinitionDocuments.DigestOf(Document);

    /// <summary>The whole JSON, including unknown members.</summary>
    public required JsonObject Document { get; init; }

    /// <summary>True for workflows that only other workflows start: <c>customProperties.internal</c>.</summary>
    public bool IsInternal => References.IsTrue((Document["customProperties"] as JsonObject)?["internal"]);

    /// <summary>The definitions that embed this one and were updated with it. Filled by publishing only.</summary>
    public IReadOnlyList<ConsumerUpdate> Consumers { get; init; } = [];
}
