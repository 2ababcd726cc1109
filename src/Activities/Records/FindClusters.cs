namespace Masterplan.Activities.Records;

public abstract class FindClusters : DurableActivity
{
    [Output(DisplayName = "Clusters", Description = "The clusters' names.")]
    public Output<ICollection<string>> Clusters { get; set; } = default!;

    protected abstract Task<bool> IsDueAsync(ActivityExecutionContext context, ClusterPlan plan, DateTimeOffset now,
        CancellationToken cancellationToken);

    protected override async Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var registry = context.GetRequiredService<ClusterRegistry>();
        var now = context.GetRequiredService<TimeProvider>().GetUtcNow();
        var due = new List<string>();
        foreach (var cluster in await registry.ListAsync(cancellationToken))
        {
            try
            {
                if (!await IsDueAsync(context, await registry.PlanAsync(cluster.Name, cancellationToken), now, cancellationToken)
                    || !await IsFreeAsync(context, cluster.Name, cancellationToken))
                    continue;
                // Without its secrets, each firing would leave another suspended run behind.
                context.GetRequiredService<ClusterSecrets>().CheckReadable(cluster.Name);
                due.Add(cluster.Name);
            }
            catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
            {
                context.AddExecutionLogEntry("Warning", $"Cluster '{cluster.Name}' is broken and was skipped: {exception.Message}");
            }
        }

        context.Set(Clusters, due);
        return Progress.Done;
    }

    private static async Task<bool> IsFreeAsync(ActivityExecutionContext context, string cluster, CancellationToken cancellationToken) =>
        await context.GetRequiredService<DisruptionLock>().FindAsync(cluster, cancellationToken) is null
        && !await context.GetRequiredService<IClusterRuns>().IsAnyUnderWayAsync(cluster, cancellationToken);
}

public interface IClusterRuns
{
    Task<bool> IsAnyUnderWayAsync(string cluster, CancellationToken cancellationToken);
}
