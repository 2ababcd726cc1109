using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>The simulator holds a run at its changes, and changes the world meanwhile.</summary>
internal interface IChangeWatcher
{
    Task BeforeAsync(ClusterScope scope, IReadOnlyCollection<Change> changes);

    Task AfterAsync(ClusterScope scope, IReadOnlyCollection<Change> changes);
}
