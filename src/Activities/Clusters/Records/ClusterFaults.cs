using System.Data.Common;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>For loops over all clusters, in which one broken cluster must not stop the others.</summary>
internal static class ClusterFaults
{
    /// <summary>True for every fault except a cancellation and a failure of the database, which concern all clusters.</summary>
    public static bool IsOfOneCluster(Exception exception, CancellationToken cancellationToken) =>
        !cancellationToken.IsCancellationRequested && exception is not DbException && exception.InnerException is not DbException;

    /// <summary>Throws if a secret that all nodes share cannot be decrypted.</summary>
    public static void CheckReadable(this ClusterSecrets secrets, string cluster) => secrets.Missing(cluster);
}
