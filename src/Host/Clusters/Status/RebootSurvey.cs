using Masterplan.Activities.Lifecycle;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Host.Clusters.Status;

/// <summary>
/// Asks every ready node whether it waits for a reboot. A process without a cloud has no connectors.
/// </summary>
internal sealed class RebootSurvey(
    ClusterSecrets secrets, IEnumerable<INodeConnector> connectors, TimeProvider clock)
{
    private const int AtOnce = 16;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public async Task<PendingReboots> TakeAsync(ClusterStatus cluster, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);

        var answers = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        var nodes = cluster.Nodes.Where(node => node is { IsReady: true, Address: not null });
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce };
        await Parallel.ForEachAsync(nodes, options, async (node, _) =>
        {
            if (await AskAsync(cluster.Cluster, node, either.Token) is { } isPending)
                answers[node.Name] = isPending;
        });

        var pending = cluster.Nodes.Select(node => node.Name).Where(answers.GetValueOrDefault);
        return new([.. pending], answers.Count);
    }

    private static bool IsNoAnswer(Exception exception) =>
        exception is MasterplanException or OperationCanceledException || Transience.IsTransient(exception);

    private async Task<bool?> AskAsync(string cluster, ClusterNode asked, CancellationToken cancellationToken)
    {
        if (connectors.FirstOrDefault() is not { } connector)
            return null;

        try
        {
            await using var node = await connector.OpenAsync(
                new(cluster, asked.Name, asked.Address!, secrets.SshKey(cluster)), cancellationToken);
            var flags = await node.InspectAsync([RebootNode.Flag], cancellationToken);
            return flags.Count > 0;
        }
        catch (Exception exception) when (IsNoAnswer(exception))
        {
            return null;
        }
    }
}

/// <summary>The nodes that wait for a reboot, and the number of nodes that answered.</summary>
internal sealed record PendingReboots(IReadOnlyList<string> Nodes, int Answered);
