using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Findings;

namespace Masterplan.Operations.Catalog;

/// <summary>A postcondition of an operation. Its function returns what a run has left undone, or null.</summary>
internal sealed record Goal(Func<OperationScope, Task<string?>> MissedAsync)
{
    private static readonly Condition Subject = new("goal", "goal");

    /// <summary>The cluster or the cloud must show it, whatever the records say.</summary>
    public bool IsLive { get; init; }

    public async Task<Condition> ReadAsync(OperationScope scope)
    {
        try
        {
            return await MissedAsync(scope) is { } missed
                ? Subject.Fails("A run has missed its goal", missed)
                : Subject.Holds();
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, scope.CancellationToken))
        {
            return Subject.Unknown($"its goal could not be checked. {exception.Message.TrimEnd('.')}");
        }
    }
}
