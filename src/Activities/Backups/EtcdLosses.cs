using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups;

/// <summary>Each source of etcd's new data is a loss of its own, so an answer covers only the source that it has shown.</summary>
internal static class EtcdLosses
{
    public static Loss Since(string cluster, string backup) =>
        new(LossKind.EtcdData, $"{cluster}/{backup}", $"Cluster '{cluster}' returns to backup {backup}. Later changes are lost.");

    public static Loss BeyondSurvivors(string cluster) => new(
        LossKind.EtcdData,
        $"{cluster}/survivors",
        $"Cluster '{cluster}' continues with the data of its surviving masters. Writes that they had not applied are lost.");

    public static Loss Everything(string cluster) => new(
        LossKind.EtcdData,
        $"{cluster}/empty",
        "The cluster starts empty, without its objects. Its backups are kept until the teardown.");

    /// <summary>A recovery restores the backup that it has just taken from its survivors.</summary>
    public static async Task ConfirmRestoreAsync(ClusterScope scope, EtcdBackup backup)
    {
        var isOfSurvivors = backup.Run == scope.Run && (await scope.FootprintAsync()).IsRecovery;
        var loss = isOfSurvivors ? BeyondSurvivors(scope.Cluster) : Since(scope.Cluster, backup.Id);
        await DataLoss.OfEtcd(scope.Cluster, loss).ConfirmAsync(scope);
    }

    /// <summary>The cluster and the backup that this loss names. Null if it names none.</summary>
    public static (string Cluster, string Backup)? BackupOf(Loss loss)
    {
        if (loss.Kind == LossKind.EtcdData && loss.Key.Split('/') is [var cluster, var source] && BackupIds.TimeOf(source) is not null)
            return (cluster, source);

        return null;
    }
}
