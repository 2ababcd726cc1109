using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>
/// Retries transient faults of a backup's volumes. The step's own retries would end in an incident,
/// but a backup must complete without the volumes that it cannot save.
/// </summary>
internal static class SnapshotRetries
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    /// <summary>The time for retries begins again whenever <paramref name="progress"/> has changed since the last fault.</summary>
    public static async Task RunAsync(ClusterScope scope, Func<int> progress, Func<Task> work)
    {
        long? firstFault = null;
        while (true)
        {
            var before = progress();
            try
            {
                await work();
                return;
            }
            catch (Exception fault) when (Transience.IsTransient(fault))
            {
                if (firstFault is null || progress() != before)
                    firstFault = scope.Clock.GetTimestamp();
                if (scope.Clock.GetElapsedTime(firstFault.Value) >= scope.Tempo.ToReal(Patience))
                    throw;
            }

            await Task.Delay(scope.Tempo.ToReal(Pause), scope.Clock, scope.CancellationToken);
        }
    }
}
