using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes;

/// <summary>
/// A kubelet that has reached no API server since its start does no housekeeping, as on a master that has rebooted without a quorum.
/// It does not stop a pod whose manifest is gone, never removes the control group of an ended pod, and remembers both until it restarts.
/// </summary>
internal static class AbandonedPods
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Longer than the grace period of every static pod.</summary>
    private static readonly TimeSpan TimeToStop = TimeSpan.FromSeconds(40);

    private static readonly Lock Gate = new();

    public static void NoteRemoval(ClusterScope scope, INode node) => SinceRemoval(scope, node).Restart();

    /// <summary>For sandboxes that still run without a manifest. They stay while no kubelet could start their successors.</summary>
    public static async Task StopAsync(ClusterScope scope, INode node, IReadOnlyList<string> sandboxes, IReadOnlyList<string> slices)
    {
        if (sandboxes.Count == 0 || SinceRemoval(scope, node).Measure() < TimeToStop)
            return;

        var unready = await node.UnreadyAsync([NodeUnits.Kubelet], scope.CancellationToken);
        if (unready.Count > 0)
            return;

        await node.MustRunAsync(scope.CancellationToken, ["crictl", "stopp", .. sandboxes]);
        await RemoveAsync(scope, node, slices);
        NoteRemoval(scope, node);
    }

    /// <summary>The slices are those that ended pods still have.</summary>
    public static async Task ClearAsync(ClusterScope scope, INode node, IReadOnlyList<string> slices)
    {
        if (slices.Count == 0 || !IsOverdue(scope, $"Ended {node.Name} {slices.Min(StringComparer.Ordinal)}"))
            return;

        await RemoveAsync(scope, node, slices);
    }

    private static async Task RemoveAsync(ClusterScope scope, INode node, IReadOnlyList<string> slices)
    {
        await scope.RestartAsync(node, [NodeUnits.Kubelet]);
        await node.RunAsync(new(["systemctl", "stop", .. slices]), scope.CancellationToken);
    }

    private static StepTimer SinceRemoval(ClusterScope scope, INode node) => new(scope.Context, $"ManifestsRemovedSince {node.Name}");

    /// <summary>A step may ask for several nodes at once.</summary>
    private static bool IsOverdue(ClusterScope scope, string name)
    {
        var property = new StepProperty<string>(name);
        var now = scope.Clock.GetUtcNow();
        lock (Gate)
        {
            var isKnown = DateTimeOffset.TryParse(scope.Context.Get(property), CultureInfo.InvariantCulture, out var since);
            if (isKnown && now - since < scope.Tempo.ToReal(Patience))
                return false;

            scope.Context.Set(property, $"{now:O}");
            return isKnown;
        }
    }
}
