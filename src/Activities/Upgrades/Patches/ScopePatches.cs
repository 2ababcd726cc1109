using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Upgrades.Patches;

internal static class ScopePatches
{
    public static Task<PatchRecord> PatchesAsync(this ClusterScope scope) =>
        scope.Service<PatchRecords>().ReadAsync(scope.Cluster, scope.CancellationToken);

    public static Task<PatchRecord> ChangePatchesAsync(this ClusterScope scope, Func<PatchRecord, PatchRecord> change) =>
        scope.Service<PatchRecords>().ChangeAsync(scope.Cluster, change, scope.CancellationToken);
}
