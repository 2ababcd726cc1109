using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;

namespace Masterplan.Activities.Nodes;

/// <summary>
/// A kubelet that has reached no API server since its start does no housekeeping, as on a master that has rebooted without a quorum.
/// It never removes the control group of an ended pod, and it remembers that pod until it restarts.
/// </summary>
internal static class AbandonedPods
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly Lock Gate = new();

    /// <summary>The slices are those that ended pods still have.</summary>
    public static async Task ClearAsync(ClusterScope scope, INode node, IReadOnlyList<string> slices)
    {
        if (slices.Count == 0 || !IsOverdue(scope, $"Ended {node.Name} {slices.Min(StringComparer.Ordinal)}"))
            return;

        await scope.RestartAsync(node, [NodeUnits.Kubelet]);
        await node.RunAsync(new(["systemctl", "stop", .. slices]), scope.CancellationToken);
    }

    /// <summary>A step may ask for several nodes at once.</summary>
    private static bool IsOverdue(ClusterScope scope, string property)
    {
        var now = scope.Clock.GetUtcNow();
        lock (Gate)
        {
            var isKnown = DateTimeOffset.TryParse(scope.Context.GetProperty<string>(property), CultureInfo.InvariantCulture, out var since);
            if (isKnown && now - since < scope.Tempo.ToReal(Patience))
                return false;

            scope.Context.SetProperty(property, $"{now:O}");
            return isKnown;
        }
    }
}
