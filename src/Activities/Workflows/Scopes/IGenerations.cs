using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>Keeps old records from changing a cluster. Each method throws <see cref="OldRecordsException"/>.</summary>
internal interface IGenerations
{
    /// <summary>Only reads. A cloud or bucket that does not answer is no obstacle.</summary>
    Task CheckAsync(ClusterScope scope);

    /// <summary>Outdates all copies of the records. It needs the cloud, unless the change has begun.</summary>
    Task BeforeChangeAsync(ClusterScope scope, Func<Task<bool>>? hasBegun = null);

    /// <summary>Gives changed records their own generation, and copies them to the bucket.</summary>
    Task SettleAsync(ClusterScope scope);
}

/// <summary>An Elsa server has no generations.</summary>
internal static class ScopeGenerations
{
    public static Task CheckRecordsAsync(this ClusterScope scope) =>
        scope.FindService<IGenerations>()?.CheckAsync(scope) ?? Task.CompletedTask;

    /// <summary>For a record that must reach the bucket before its effect, outside of a change's start.</summary>
    public static Task PublishRecordsAsync(this ClusterScope scope) =>
        scope.FindService<IGenerations>()?.BeforeChangeAsync(scope, () => BegunChanges.IsInRestoreAsync(scope)) ?? Task.CompletedTask;

    public static Task SettleRecordsAsync(this ClusterScope scope) =>
        scope.FindService<IGenerations>()?.SettleAsync(scope) ?? Task.CompletedTask;

    /// <summary>Null unless the records are behind.</summary>
    public static async Task<OldRecordsException?> FindLagAsync(this ClusterScope scope)
    {
        try
        {
            await scope.CheckRecordsAsync();
            return null;
        }
        catch (OldRecordsException behind)
        {
            return behind;
        }
    }
}
