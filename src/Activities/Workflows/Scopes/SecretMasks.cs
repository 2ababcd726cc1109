using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

internal static class SecretMasks
{
    /// <summary>It knows all secrets that users have stored for the cluster, because an earlier step may have left one in a file.</summary>
    public static SecretMask MaskOf(this ClusterSecrets secrets, string cluster) =>
        new(secrets.OwnNames(cluster).SelectMany(name => LinesOf(secrets.FindOwn(cluster, name) ?? "")), "***");

    private static IEnumerable<string> LinesOf(string secret) => secret.Split('\n', StringSplitOptions.TrimEntries).Append(secret);
}
