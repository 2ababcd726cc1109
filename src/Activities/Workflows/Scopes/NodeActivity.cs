using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>A step that works on one node: the node of its input, or else that of the turn around it.</summary>
public abstract class NodeActivity : ClusterActivity
{
    [Required]
    [Input(
        DisplayName = "Node",
        Description = "The node's name. Inside 'For each node', leave it empty.",
        Order = -9)]
    public Input<string> Node { get; set; } = default!;

    /// <summary>One attempt on the node of this name, which is also the step's plan. It must be safe to repeat.</summary>
    protected abstract Task<Progress> AttemptAsync(ClusterScope scope, string name);

    protected sealed override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        var isBeginning = Spent(scope.Context) == TimeSpan.Zero || Freeze.Holds(scope.Context);
        if (this is IDisruptsNode && isBeginning)
            await Freeze.PassAsync(scope, name);

        // A person may have skipped the step with which the turn begins.
        var isInChangingTurn = Turn.NodeOf(scope.Context) == name && !ReadingTurn.Surrounds(scope.Context);
        if (isInChangingTurn)
            await scope.ReserveNodeAsync(name);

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

    internal sealed override string NodeIn(ClusterScope scope) => NodeOf(scope);

    private protected string NodeOf(ClusterScope scope)
    {
        var typed = TypedNode(scope.Context);
        string[] spellings = [typed, $"{scope.Cluster}-{typed}"];
        return Array.Find(spellings, name => CleansUpAfter(scope, name)) ?? scope.NodeNamed(typed).Name;
    }
}
