using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

public abstract class FindClusters : DurableActivity, IPreviewed
{
    private static readonly StepProperty<bool> PreviewProperty = new("IsPreview");

    [Output(DisplayName = "Clusters", Description = "The clusters' names.")]
    public Output<ICollection<string>> Clusters { get; set; } = default!;

    /// <summary>
    /// The workflow that is started for each cluster. Without one, every active run excludes its cluster.
    /// </summary>
    private protected virtual string? Workflow => null;

    private protected virtual bool NeedsLock => true;

    private protected abstract Task<bool> IsDueAsync(
        ActivityExecutionContext context,
        ClusterPlan plan,
        DateTimeOffset now,
        CancellationToken cancellationToken);

    /// <summary>In a plan, the search stores nothing.</summary>
    private protected static bool IsPreview(ActivityExecutionContext context) => context.Get(PreviewProperty);

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        scope.Context.Set(PreviewProperty, true);
        return AttemptAsync(scope.Context, scope.CancellationToken);
    }

    protected override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var registry = context.GetRequiredService<ClusterRegistry>();
        var now = context.GetRequiredService<TimeProvider>().GetUtcNow();
        var due = new List<string>();
        foreach (var cluster in await registry.ListAsync(cancellationToken))
        {
            try
            {
                var plan = await registry.PlanAsync(cluster.Name, cancellationToken);
                if (!await IsDueAsync(context, plan, now, cancellationToken))
                    continue;
                if (!await IsFreeAsync(context, cluster.Name, cancellationToken))
                {
                    context.AddExecutionLogEntry(
                        "Warning", $"Cluster '{cluster.Name}' is due, but has to wait for another run.");
                    continue;
                }

                // Without its secrets, each firing would leave another suspended run behind.
                context.GetRequiredService<ClusterSecrets>().CheckReadable(cluster.Name);
                if (!IsPreview(context))
                    await new ClusterScope(context, plan, cancellationToken).CheckRecordsAsync();
                due.Add(cluster.Name);
            }
            catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
            {
                context.AddExecutionLogEntry(
                    "Warning", $"Cluster '{cluster.Name}' is broken and was skipped: {exception.Message}");
            }
        }

        context.Set(Clusters, due);
        return Progress.Done;
    }

    private async Task<bool> IsFreeAsync(
        ActivityExecutionContext context, string cluster, CancellationToken cancellationToken)
    {
        var runs = context.GetRequiredService<IClusterRuns>();
        var mayStart = Workflow is null
            ? !await runs.IsAnyUnderWayAsync(cluster, cancellationToken)
            : await runs.MayStartAsync(Workflow, cluster, cancellationToken);
        if (!mayStart)
            return false;
        var disruption = context.GetRequiredService<DisruptionLock>();
        if (!NeedsLock || await disruption.FindAsync(cluster, cancellationToken) is not { } holding)
            return true;

        var active = await runs.ActiveAsync(cluster, cancellationToken);
        return Arbiter.Decide(new Request.ExpectLock(holding.Owner, IsRecovery: false), new(active)).IsYes;
    }
}
