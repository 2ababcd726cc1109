using Masterplan.Activities.Records;

namespace Masterplan.Activities.Scopes;

/// <summary>Only the host knows how the run of a marker has ended.</summary>
internal interface IUnclaimedChanges
{
    Task UndoAsync(ClusterScope scope);

    /// <summary>Whether the run with this id still claims its changes.</summary>
    Task<bool> IsClaimedAsync(string id, CancellationToken cancellationToken);
}
