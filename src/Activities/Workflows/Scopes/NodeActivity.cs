using Masterplan.Activities.Claims;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Records;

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
        if (context.GetService<IUsersRuns>()?.RefusalOf(context, () => ClusterOf(context)) is { } refusal)
            throw new StepInputException(refusal);
    }

    /// <summary>Throws if the cluster is unknown. From now on, the run is listed under it.</summary>
    private protected async Task<ClusterScope> EnterAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        if (ReadingTurn.Surrounds(context) && !ReadingTurn.Allows(GetType()))
            throw new StepInputException(ReadingTurn.RefusalOf(Name ?? Id));

        var registry = context.GetRequiredService<ClusterRegistry>();
        var plan = await registry.PlanAsync(ClusterOf(context), cancellationToken);
        var scope = new ClusterScope(context, plan, cancellationToken);
        if (scope.FindService<IUsersRuns>() is { } runs)
        {
            await runs.AdmitAsync(context.WorkflowExecutionContext.Id, GetType(), cancellationToken);
            await runs.RecordClusterAsync(scope.Run, scope.Cluster, cancellationToken);

            var isChild = scope.Run != context.WorkflowExecutionContext.Id;
            if (isChild && context.TryGetWorkflowInput<string>("Node", out var node) && node is [_, ..])
                await scope.ClaimNodeAsync(node);
        }

        return scope;
    }
}

public abstract class ClusterActivity : NamedClusterActivity
{
    protected abstract Task<Progress> AttemptAsync(ClusterScope scope);

    protected sealed override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var scope = await EnterAsync(context, cancellationToken);
        try
        {
            var progress = await AttemptAsync(scope);
            if (progress.IsDone && context.GetProperty<bool>(StopClaim.Property))
                StopClaim.End(scope.Service<ClaimBook>(), scope.Cluster, scope.Execution);
            return progress.IsDone && this is IOnlyChanges && !scope.HasChanged ? Progress.Skipped : progress;
        }
        catch (NotYetException reason) when (Freeze.Holds(context))
        {
            return Freeze.Wait(reason, context.Get(Deadline));
        }
    }
}

public abstract class NodeActivity : ClusterActivity
{
    [Required]
    [Input(
        DisplayName = "Node",
        Description = "The node's name. Inside 'For each node', leave it empty.",
        Order = -9)]
    public Input<string> Node { get; set; } = default!;

    protected abstract Task<Progress> AttemptAsync(ClusterScope scope, string name);

    protected sealed override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        var isBeginning = Spent(scope.Context) == TimeSpan.Zero || Freeze.Holds(scope.Context);
        if (this is IDisruptsNode && isBeginning)
            await Freeze.PassAsync(scope, name);

        // A person may have skipped the step with which the turn begins.
        if (scope.Preview is null && Turn.NodeOf(scope.Context) == name && !ReadingTurn.Surrounds(scope.Context))
            await scope.ClaimNodeAsync(name);

        return await AttemptAsync(scope, name);
    }

    /// <summary>Whether the step cleans up after this node, which the spec may no longer have.</summary>
    private protected virtual bool CleansUpAfter(ClusterScope scope, string name) => false;

    internal override bool HasDefault(ActivityExecutionContext context, string input) =>
        input == nameof(Node) && TypedNode(context).Length > 0;

    private protected override string? SubjectOf(ActivityExecutionContext context) => TypedNode(context);

    internal string TypedNode(ActivityExecutionContext context)
    {
        var typed = (context.Get(Node) ?? "").Trim();
        if (typed.Length > 0 || !Node.IsWritten())
            return typed;

        return Turn.NodeOf(context) ?? "";
    }

    private protected string NodeOf(ClusterScope scope)
    {
        var typed = TypedNode(scope.Context);
        string[] spellings = [typed, $"{scope.Cluster}-{typed}"];
        return Array.Find(spellings, name => CleansUpAfter(scope, name)) ?? scope.NodeNamed(typed).Name;
    }
}
