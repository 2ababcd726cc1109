using Masterplan.Activities.Nodes;

namespace Masterplan.Host.Pages.Clusters;

/// <summary>Finds the nodes that wait for a reboot. That takes a connection to every node, so a result is kept for a while.</summary>
internal sealed class RebootWatch(ClusterSecrets secrets, IEnumerable<INodeConnector> connectors, TimeProvider clock)
{
    private const int AtOnce = 16;
    private static readonly TimeSpan Fresh = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>A page waits this long for a survey, and is completed later otherwise.</summary>
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(300);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Survey> _surveys = new(StringComparer.Ordinal);

    /// <summary>Null until the first survey has ended. Another occasion, such as the end of a run, starts a new survey.</summary>
    public async Task<PendingReboots?> FindAsync(ClusterStatus cluster, string occasion, CancellationToken cancellationToken)
    {
        var survey = Begin(cluster, occasion);
        if (survey.Before is null)
            await ((Task)survey.Result.WaitAsync(Moment, clock, cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return survey.Latest;
    }

    private Survey Begin(ClusterStatus cluster, string occasion)
    {
        lock (_lock)
        {
            var last = _surveys.GetValueOrDefault(cluster.Cluster);
            var now = clock.GetUtcNow();
            if (last is not null && (!last.Result.IsCompleted || last.Occasion == occasion && now - last.At < Fresh))
                return last;
            return _surveys[cluster.Cluster] = new(occasion, now, Task.Run(() => SurveyAsync(cluster)), last?.Latest);
        }
    }

    private async Task<PendingReboots> SurveyAsync(ClusterStatus cluster)
    {
        using var late = new CancellationTokenSource(Patience, clock);
        var answers = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        var nodes = cluster.Nodes.Where(node => node is { IsReady: true, Address: not null });
        await Parallel.ForEachAsync(nodes, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (node, _) =>
        {
            if (await AskAsync(cluster.Cluster, node, late.Token) is { } isPending)
                answers[node.Name] = isPending;
        });
        return new([.. answers.Where(answer => answer.Value).Select(answer => answer.Key)], answers.Count);
    }

    private async Task<bool?> AskAsync(string cluster, ClusterNode asked, CancellationToken cancellationToken)
    {
        if (connectors.FirstOrDefault() is not { } connector)
            return null;
        try
        {
            await using var node = await connector.OpenAsync(
                new(cluster, asked.Name, asked.Address!, secrets.SshKey(cluster)), cancellationToken);
            return (await node.InspectAsync([RebootNode.Flag], cancellationToken)).Count > 0;
        }
        catch (Exception exception) when (exception is MasterplanException or OperationCanceledException
            || Transience.IsTransient(exception))
        {
            return null;
        }
    }

    private sealed record Survey(string Occasion, DateTimeOffset At, Task<PendingReboots> Result, PendingReboots? Before)
    {
        public PendingReboots? Latest => Result.IsCompletedSuccessfully ? Result.Result : Before;
    }
}

internal sealed record PendingReboots(HashSet<string> Nodes, int Answered);
