using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Upgrades.Patches;

internal static class ScopePatches
{
    public static Task<PatchRecord> PatchesAsync(this ClusterScope scope) =>
        scope.Service<PatchRecords>().ReadAsync(scope.Cluster, scope.CancellationToken);

    public static async Task<PatchRecord> ChangePatchesAsync(
        this ClusterScope scope, Func<PatchRecord, PatchRecord> change)
    {
        if (scope.Preview is not null)
            return change(await scope.PatchesAsync());

        return await scope.Service<PatchRecords>().ChangeAsync(
            scope.Cluster, change, scope.CancellationToken);
    }
}
