using Masterplan.Activities.Records;

namespace Masterplan.Activities.Scopes;

/// <summary>The simulator holds a run at its changes, and changes the world meanwhile.</summary>
internal interface IChangeWatcher
{
    Task BeforeAsync(ClusterScope scope, IReadOnlyCollection<Change> changes);

    Task AfterAsync(ClusterScope scope, IReadOnlyCollection<Change> changes);
}
