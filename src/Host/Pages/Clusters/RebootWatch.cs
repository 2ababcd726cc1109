using Masterplan.Host.Clusters.Status;

namespace Masterplan.Host.Pages.Clusters;

/// <summary>A survey of pending reboots takes a connection to every node, so its result is kept for a while.</summary>
internal sealed class RebootWatch(RebootSurvey surveys, TimeProvider clock)
{
    private static readonly TimeSpan Fresh = TimeSpan.FromMinutes(1);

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
            var result = Task.Run(() => surveys.TakeAsync(cluster, CancellationToken.None));
            return _surveys[cluster.Cluster] = new(occasion, now, result, last?.Latest);
        }
    }

    private sealed record Survey(string Occasion, DateTimeOffset At, Task<PendingReboots> Result, PendingReboots? Before)
    {
        public PendingReboots? Latest => Result.IsCompletedSuccessfully ? Result.Result : Before;
    }
}
