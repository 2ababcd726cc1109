namespace Masterplan.Server.Pages.Clusters;

internal static class ClusterPath
{
    /// <summary>The form for new clusters has the path of a cluster with this name, so a query selects that cluster's page.</summary>
    public const string New = "new";

    public const string Existing = "existing";

    public static string Of(string cluster) =>
        cluster == New ? $"/clusters/{New}?{Existing}" : $"/clusters/{Uri.EscapeDataString(cluster)}";

    public static string Below(string cluster, string page) => $"/clusters/{Uri.EscapeDataString(cluster)}/{page}";

    public static string OfNode(string cluster, string node) => Below(cluster, $"nodes/{Uri.EscapeDataString(node)}");
}
