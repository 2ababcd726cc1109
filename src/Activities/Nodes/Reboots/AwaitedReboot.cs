using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.Reboots;

/// <summary>The first node that waits for a reboot, and when a window first found it. The node is null if none waits.</summary>
internal sealed record AwaitedReboot(string? Node, DateTimeOffset Since)
{
    public static Task<AwaitedReboot?> FindAsync(ClusterScope scope) =>
        scope.Databases.FindDocumentAsync<AwaitedReboot>(DocumentOf(scope), scope.CancellationToken);

    public static Task NoteAsync(ClusterScope scope, string? node) =>
        ChangeAsync(scope, known => known?.Node == node ? null : new(node, scope.Clock.GetUtcNow()));

    public static Task EndAsync(ClusterScope scope, string node) =>
        ChangeAsync(scope, known => known?.Node == node ? new(null, scope.Clock.GetUtcNow()) : null);

    private static Task<AwaitedReboot?> ChangeAsync(
        ClusterScope scope, Func<AwaitedReboot?, AwaitedReboot?> change) =>
        scope.Databases.ChangeDocumentAsync(DocumentOf(scope), change, scope.CancellationToken);

    private static string DocumentOf(ClusterScope scope) => $"{ClusterRegistry.FindingsOf(scope.Cluster)}reboot";
}
