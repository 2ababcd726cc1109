using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes;

/// <summary>
/// An only master has no API between the removal of a manifest and its successor.
/// If this host is gone by then, or cannot write, a timer on the node puts the old manifests back.
/// </summary>
internal static class ManifestTimer
{
    private const string Unit = "masterplan-manifests";
    private const string Folder = $"{NodePaths.Kubernetes}/old-manifests";

    /// <summary>Every attempt starts this time again. It is longer than an old pod may take to stop.</summary>
    private const int Seconds = 300;

    /// <summary>Of the pods that are due, the old ones still have their manifests.</summary>
    public static async Task StartAsync(
        ClusterScope scope, INode node, IEnumerable<StaticPod> due, IEnumerable<StaticPod> old)
    {
        if (!IsNeeded(scope, node))
            return;

        foreach (var pod in old)
        {
            await node.MustRunAsync(scope.CancellationToken, "mkdir", "-p", Folder);
            await node.MustRunAsync(scope.CancellationToken, "cp", "-p", pod.Manifest.Path, CopyOf(pod));
        }

        await DisarmAsync(scope, node);
        string[] timer = ["systemd-run", "--quiet", "--collect", $"--unit={Unit}", $"--on-active={Seconds}"];
        string[] move = ["mv", "-n", .. due.Select(CopyOf), NodePaths.Manifests];
        await node.MustRunAsync(scope.CancellationToken, [.. timer, "--", .. move]);
    }

    public static async Task StopAsync(ClusterScope scope, INode node)
    {
        if (!IsNeeded(scope, node))
            return;

        await DisarmAsync(scope, node);
        await node.DeleteAsync([$"{Folder}/"], scope.CancellationToken);
    }

    /// <summary>The command fails if there is no timer.</summary>
    private static async Task DisarmAsync(ClusterScope scope, INode node) =>
        await node.RunAsync(new("systemctl", "stop", $"{Unit}.timer"), scope.CancellationToken);

    private static bool IsNeeded(ClusterScope scope, INode node) => scope.Plan.Masters is [var only] && only.Name == node.Name;

    private static string CopyOf(StaticPod pod) => $"{Folder}/{Path.GetFileName(pod.Manifest.Path)}";
}
