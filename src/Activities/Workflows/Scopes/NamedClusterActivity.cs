using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>A step that has the name of a cluster. The cluster need not exist yet.</summary>
public abstract class NamedClusterActivity : DurableActivity
{
    [Input(
        DisplayName = "Cluster",
        Description = "The cluster's name; empty takes the workflow's input 'Cluster'.",
        Order = -10)]
    public Input<string> Cluster { get; set; } = new("");

    /// <summary>
    /// A script or variable that yields nothing is a mistake, and must not select another cluster.
    /// </summary>
    protected internal string ClusterOf(ActivityExecutionContext context)
    {
        var named = context.Get(Cluster) ?? "";
        if (named.Length > 0 || !Cluster.IsWritten())
            return named;

        context.TryGetWorkflowInput<string>("Cluster", out var input);
        return Turn.ClusterOf(context) ?? input ?? "";
    }

    private protected override string? SubjectOf(ActivityExecutionContext context) => ClusterOf(context);

    private protected sealed override void CheckRights(ActivityExecutionContext context)
    {
        // The lines of a run show the run's cluster, unless the journal names another.
        if (context.Get(Cluster) is { Length: > 0 } named)
            context.JournalData[Turn.ClusterKey.Name] = named;

        var refusal = context.GetService<IUsersRuns>()?.RefusalOf(context, () => ClusterOf(context));
        if (refusal is not null)
            throw new StepInputException(refusal);
    }

    /// <summary>Throws if the cluster is unknown. From now on, the run is listed under it.</summary>
    private protected async Task<ClusterScope> EnterAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        if (ReadingTurn.Surrounds(context) && !ReadingTurn.Allows(GetType()) && !ClusterActivity.IsOwn(GetType()))
            throw new StepInputException(ReadingTurn.RefusalOf(Name ?? Id));

        var registry = context.GetRequiredService<ClusterRegistry>();
        var plan = await registry.PlanAsync(ClusterOf(context), cancellationToken);
        var scope = new ClusterScope(context, plan, cancellationToken);
        var runs = scope.FindService<IUsersRuns>();
        if (runs is null)
            return scope;

        await runs.RecordClusterAsync(scope.Run, scope.Cluster, cancellationToken);

        var isChild = scope.Run != context.WorkflowExecutionContext.Id;
        if (isChild && context.TryGetWorkflowInput<string>("Node", out var node) && !string.IsNullOrEmpty(node))
            await scope.ReserveNodeAsync(node);

        return scope;
    }
}
