namespace Masterplan.Activities.Nodes;

/// <summary>
/// An only master has no API between the removal of a manifest and its return.
/// If this host is gone by then, a timer on the node puts the new manifests in place.
/// </summary>
internal static class ManifestTimer
{
    private const string Unit = "masterplan-manifests";
    private const string Folder = $"{NodePaths.Kubernetes}/next-manifests";

    /// <summary>Every attempt starts this time again. It is longer than an old pod may take to stop.</summary>
    private const int Seconds = 300;

    public static async Task StartAsync(ClusterScope scope, INode node, IEnumerable<StaticPod> pods)
    {
        if (!IsNeeded(scope, node))
            return;

        var copies = pods.Select(CopyOf).ToList();
        await StopAsync(scope, node);
        await node.UploadAsync(copies, scope.CancellationToken);

        string[] timer = ["systemd-run", "--quiet", "--collect", $"--unit={Unit}", $"--on-active={Seconds}"];
        string[] move = ["mv", "-n", .. copies.Select(copy => copy.Path), NodePaths.Manifests];
        await node.MustRunAsync(scope.CancellationToken, [.. timer, "--", .. move]);
    }

    public static async Task StopAsync(ClusterScope scope, INode node)
    {
        if (!IsNeeded(scope, node))
            return;

        // The command fails if there is no timer.
        await node.RunAsync(new("systemctl", "stop", $"{Unit}.timer"), scope.CancellationToken);
        await node.DeleteAsync([$"{Folder}/"], scope.CancellationToken);
    }

    private static bool IsNeeded(ClusterScope scope, INode node) =>
        scope.Preview is null && scope.Plan.Masters is [var only] && only.Name == node.Name;

    private static NodeFile CopyOf(StaticPod pod) =>
        pod.Manifest with { Path = $"{Folder}/{Path.GetFileName(pod.Manifest.Path)}" };
}
