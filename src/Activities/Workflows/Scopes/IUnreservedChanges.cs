namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>Only the host knows how the run of a marker has ended.</summary>
internal interface IUnreservedChanges
{
    Task UndoAsync(ClusterScope scope);

    /// <summary>Whether the run with this id still reserves its changes.</summary>
    Task<bool> IsReservedAsync(string id, CancellationToken cancellationToken);
}
