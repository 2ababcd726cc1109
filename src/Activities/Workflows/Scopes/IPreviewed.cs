namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>A step that can say what it would change. A plan only lists the names of other steps.</summary>
internal interface IPreviewed
{
    /// <summary>An attempt, whose scope lists the changes instead of making them. Only a forecast needs code of its own.</summary>
    Task PreviewAsync(ClusterScope scope) => ((ClusterActivity)this).WorkAsync(scope);
}

/// <summary>
/// A step whose outputs decide how its workflow continues. A plan follows the way of success.
/// </summary>
internal interface ISucceedsInPreview : IPreviewed
{
    void Succeed(ActivityExecutionContext context);
}

/// <summary>
/// A step that only waits, reports, or keeps Masterplan's own records. A plan leaves it out.
/// </summary>
internal interface IUnplanned;

/// <summary>The host walks the published workflows for previews.</summary>
internal interface IWorkflowWalk
{
    /// <summary>Previews each step of a workflow and of its children.</summary>
    Task WalkAsync(
        string workflow,
        IDictionary<string, object?> input,
        Preview preview,
        CancellationToken cancellationToken);

    /// <summary>The inputs are those of a request that starts the operation.</summary>
    Task WalkOperationAsync(
        string operation, JsonObject inputs, Preview preview, CancellationToken cancellationToken);

    /// <summary>
    /// Walks the workflow of an active run from its start, so the preview gets what is still to do.
    /// </summary>
    Task WalkRunAsync(string run, Preview preview, CancellationToken cancellationToken);
}
