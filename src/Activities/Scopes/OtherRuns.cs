using Masterplan.Activities.Records;

namespace Masterplan.Activities.Scopes;

internal static class OtherRuns
{
    public static Task<IReadOnlyList<ActiveRun>> ActiveRunsAsync(this ClusterScope scope) =>
        scope.Service<IClusterRuns>().ActiveAsync(scope.Cluster, scope.CancellationToken);

    public static async Task<IReadOnlyList<ActiveRun>> OtherRunsAsync(this ClusterScope scope) =>
        [.. (await scope.ActiveRunsAsync()).Where(run => run.Id != scope.Run)];
}
