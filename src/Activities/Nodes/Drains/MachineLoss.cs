using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>The deletion of a node's machine needs consent, even if Kubernetes knows of no data on its disk.</summary>
internal static class MachineLoss
{
    public static async Task ConfirmAsync(ClusterScope scope, string node)
    {
        if (await IsTemporaryAsync(scope, node))
            return;

        // A plan names the loss at its end, when it knows whether the node gets a new machine.
        var loss = Loss.OfMachine(node, $"Instance '{node}' is deleted with everything on its disk.");
        await scope.WaitAsync(() => DataLoss.OfResource($"Delete the machine of '{node}'", loss).ConfirmAsync(scope));
    }

    /// <summary>No plan lists a surge node, or a machine that the run itself has ordered.</summary>
    private static async Task<bool> IsTemporaryAsync(ClusterScope scope, string node)
    {
        var machine = await scope.FindInstanceAsync(node);
        if (machine is null || machine.Run == scope.Run)
            return true;

        var spares = await scope.Service<DrainRecords>().SparesAsync(scope.Cluster, scope.CancellationToken);
        return spares.Any(spare => spare.Name == node);
    }
}
