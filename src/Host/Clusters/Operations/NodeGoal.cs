using Masterplan.Activities.Nodes;

namespace Masterplan.Host.Clusters.Operations;

/// <summary>A goal that is checked on each of these machines. The function returns null if it holds.</summary>
internal sealed record NodeGoal(
    IReadOnlyList<PlannedNode> Nodes, Func<INode, CancellationToken, Task<string?>> MissedAsync);

/// <summary>Asks the machines side by side. One that does not answer proves nothing against the run.</summary>
internal sealed class NodeGoalCheck(OperationScope scope, ClusterPlan plan, IReadOnlyList<LedgerEntry> held)
{
    private const int AtOnce = 16;

    public async Task<string?> MissedAsync(NodeGoal goal, IEnumerable<string> nodes, CancellationToken token)
    {
        var machines = held
            .Where(entry => entry is { Kind: ResourceKinds.Instance, SshAddress: not null })
            .IntersectBy(nodes, entry => entry.Name);

        var missed = new ConcurrentBag<string>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce };
        await Parallel.ForEachAsync(machines, options, async (machine, _) =>
        {
            if (await AskAsync(goal, machine, token) is { } text)
                missed.Add(text);
        });

        return missed.Min(StringComparer.Ordinal);
    }

    private async Task<string?> AskAsync(NodeGoal goal, LedgerEntry machine, CancellationToken token)
    {
        try
        {
            var target = NodeTarget.Of(plan, machine, held, scope.Get<ClusterSecrets>());
            await using var node = await scope.Get<INodeConnector>().OpenAsync(target, token);
            return await goal.MissedAsync(node, token);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, scope.CancellationToken))
        {
            return null;
        }
    }
}
