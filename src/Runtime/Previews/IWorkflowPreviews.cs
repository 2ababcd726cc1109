using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Previews;

/// <summary>
/// Walks a published workflow and its children in memory.
/// Decisions, loops and variables work as in a run.
/// Every other step goes to the visitor, and nothing is stored.
/// </summary>
public interface IWorkflowPreviews
{
    /// <summary>
    /// The documents in <paramref name="unpublished"/> replace the published versions of their ids.
    /// </summary>
    Task WalkAsync(
        string definitionId,
        IDictionary<string, object?> input,
        IReadOnlyDictionary<string, JsonObject> unpublished,
        IStepVisitor visitor,
        CancellationToken cancellationToken) =>
        WalkAsync(definitionId, triggerActivityId: null, input, unpublished, visitor, cancellationToken);

    /// <summary>Begins at a trigger, as a run that this trigger has started.</summary>
    Task WalkAsync(
        string definitionId,
        string? triggerActivityId,
        IDictionary<string, object?> input,
        IReadOnlyDictionary<string, JsonObject> unpublished,
        IStepVisitor visitor,
        CancellationToken cancellationToken);

    /// <summary>
    /// Executes one step if it is a part of the flow or an HTTP request. Any other step, and the steps inside it, are walked.
    /// Throws <see cref="Definitions.DefinitionException"/> for a fault of this step, but not for those of others.
    /// </summary>
    Task<TestedStep> TestAsync(StepTest test, IStepVisitor visitor, CancellationToken cancellationToken);
}

/// <summary>Children that run side by side call it at the same time.</summary>
public interface IStepVisitor
{
    /// <summary>
    /// Stands in for a step that could have an effect, and may set its outputs.
    /// An exception ends the whole walk.
    /// </summary>
    Task VisitAsync(ActivityExecutionContext context, VisitedStep step);

    /// <summary>A step has written a warning to its journal.</summary>
    void Warn(string warning);

    /// <summary>The walk leaves out the rest of this step's workflow, and continues in its parent.</summary>
    void GiveUp(VisitedStep step, string reason);

    /// <summary>A decision or a loop has chosen its way without an output that a run would have.</summary>
    void Guess(VisitedStep step, string missingOutput);
}

/// <summary>The title is the text that the designer shows.</summary>
public sealed record VisitedStep(string Workflow, string Title, string Type)
{
    /// <summary>For a step that has failed: see <see cref="ActivityExecutionContext.MissingOutput"/>.</summary>
    public string? MissingOutput { get; init; }
}
