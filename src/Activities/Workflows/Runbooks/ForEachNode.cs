using System.Text.Json.Serialization;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Runbooks;

[Activity("Masterplan", "Actions",
    "Runs its body for one node after another. It takes the disruption lock, drains the node, "
    + "and continues only after the node has passed the gate. With 'Only read', it asks all nodes in parallel instead.",
    DisplayName = "For each node")]
public sealed class ForEachNode : NodeSelection, IComposite, INodeLoop, IPreviewed
{
    private const int MostReadAtOnce = 20;

    /// <summary>Elsa's Break sets it.</summary>
    private static readonly StepProperty<bool> IsBreakingKey = new("IsBreaking");

    private readonly NodeTurn _turn = NodeTurn.ForLoop();
    private readonly SpreadAddOns _spread = OperationFrame.SpreadStep();
    private readonly ReleaseDisruptionLock _release = new() { Id = "Release" };

    [Input(DisplayName = "New nodes", Order = -8.8f, DefaultValue = false,
        Description = "Selects the nodes of the spec that are not built yet, masters first. They need no lock, drain or gate.")]
    public Input<bool> NewNodes { get; set; } = new(false);

    [Input(DisplayName = "Only read", Order = -8.6f, DefaultValue = false,
        Description = "For a body that changes nothing: no lock, drain or gate, and up to 20 nodes at a time.")]
    public Input<bool> OnlyRead { get; set; } = new(false);

    [Input(DisplayName = "Continue past failed nodes", Order = -8.3f, DefaultValue = false,
        Description = "A failure in the body becomes the node's result and a warning. Locks and gates still stop the run.")]
    public Input<bool> ContinuePastFailures { get; set; } = new(false);

    [Input(DisplayName = "Drain", Order = -8, DefaultValue = true,
        Description = "Drains each node before the body, and uncordons it after the gate. 'Only read' never drains.")]
    public Input<bool> Drain { get; set; } = new(true);

    [Input(DisplayName = "In parallel", Order = -7, DefaultValue = false,
        Description = "After the first node, takes maintenance.maxUnavailable workers at a time.")]
    public Input<bool> InParallel { get; set; } = new(false);

    [Output(DisplayName = "Results",
        Description = "A list with node, succeeded, error, exitCode and output for each node. Its variable needs the type Object.")]
    public Output<object> Results { get; set; } = default!;

    [Port]
    public IActivity? Body { get; set; }

    [JsonIgnore]
    public IEnumerable<IActivity> Steps => [_turn, _spread, _release];

    bool IComposite.Supplies(IActivity step, string input) =>
        (step, input) is (NamedClusterActivity, nameof(Cluster)) or (NodeActivity, nameof(NodeActivity.Node));

    ValueTask IComposite.ScheduleAsync(ActivityExecutionContext context) => EndAsync(context);

    string INodeLoop.TakeNode(ActivityExecutionContext turn)
    {
        var loop = LoopOf(turn);
        (loop with { Starting = loop.Starting[1..] }).Store(turn.ParentActivityExecutionContext!);
        return loop.Starting[0];
    }

    TurnRules INodeLoop.RulesOf(ActivityExecutionContext turn)
    {
        var drains = LoopOf(turn).Drains;
        return new(Turn.OfRunbook, "work on each node") { Drains = drains, Uncordons = drains, IsOfNewNode = LoopOf(turn).HasNewNodes };
    }

    bool INodeLoop.ContinuesPastFailure(ActivityExecutionContext turn) =>
        LoopOf(turn).MayFail.Contains(turn.Get(Turn.NodeKey)!);

    void INodeLoop.NoteEnd(ActivityExecutionContext turn, ActivityExecutionContext body)
    {
        if (turn.Get(IsBreakingKey))
            (LoopOf(turn) with { Batches = [] }).Store(turn.ParentActivityExecutionContext!);

        NodeResult.Store(turn, turn.Get(Turn.NodeKey)!, body.GetFailure());
    }

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var nodes = await SelectAsync(scope);
        if (nodes.Count == 0)
        {
            scope.Warn("'For each node' found no matching node.");
            return Progress.Skipped;
        }

        var context = scope.Context;
        var loop = await LoopOverAsync(scope, nodes);

        // The body of a master may fail at a quorum check, such as that of a reboot.
        var dispensable = nodes.Where(node => loop.OnlyReads || node.Role == NodeRole.Worker);
        loop = loop with
        {
            Nodes = [.. nodes.Select(node => node.Name)],
            MayFail = context.Get(ContinuePastFailures) ? [.. dispensable.Select(node => node.Name)] : [],
        };
        loop.Store(context);
        context.Set(Turn.ClusterKey, scope.Cluster);
        context.Set(ReadingTurn.Key, loop.OnlyReads);
        return Progress.Done;
    }

    private protected override async Task<IReadOnlyList<PlannedNode>> EligibleAsync(ClusterScope scope)
    {
        if (!scope.Context.Get(NewNodes))
            return await base.EligibleAsync(scope);

        var built = (await scope.NodesAsync()).Where(row => row.ConfiguredAt is not null).Select(row => row.Name);
        return [.. scope.Plan.AllNodes.ExceptBy(built, node => node.Name)];
    }

    /// <summary>Begins the next batch, or ends the loop.</summary>
    private protected override async ValueTask EndAsync(ActivityExecutionContext context)
    {
        if (NodeLoop.Of(context) is not { Batches: [var batch, .. var later] } loop)
        {
            Report(context);
            await base.EndAsync(context);
            return;
        }

        (loop with { Batches = later, Starting = [.. loop.Starting, .. batch], Active = loop.Active + batch.Length }).Store(context);
        foreach (var _ in batch)
            await context.ScheduleActivityAsync(_turn, OnTurnCompletedAsync);
    }

    private static NodeLoop LoopOf(ActivityExecutionContext turn) =>
        NodeLoop.Of(turn.ParentActivityExecutionContext!)!;

    private async Task<NodeLoop> LoopOverAsync(ClusterScope scope, List<PlannedNode> nodes)
    {
        if (scope.Context.Get(OnlyRead))
            return ReadingLoop(scope.Context, nodes);
        if (!scope.Context.Get(NewNodes))
            return await ChangingLoopAsync(scope, nodes);

        var mastersFirst = nodes.OrderBy(node => node.Role == NodeRole.Worker).Select(node => node.Name);
        return new([.. mastersFirst.Chunk(1)]) { HasNewNodes = true };
    }

    private static NodeLoop ReadingLoop(ActivityExecutionContext context, List<PlannedNode> nodes)
    {
#if ELSA
        var sharesValues = true;
#else
        var sharesValues = context.GetRequiredService<ISharedValues>().AreUsedBelow(context);
#endif
        var atOnce = sharesValues ? 1 : MostReadAtOnce;
        var names = nodes.ConvertAll(node => node.Name);
        return new([[.. names.Take(atOnce)], .. names.Skip(atOnce).Chunk(1)]) { OnlyReads = true };
    }

    private async Task<NodeLoop> ChangingLoopAsync(ClusterScope scope, List<PlannedNode> nodes)
    {
        var holding = await scope.DisruptionLock.FindAsync(scope.Cluster, scope.CancellationToken);
        var atOnce = scope.Context.Get(InParallel) ? scope.Plan.Spec.Maintenance.MaxUnavailable : 1;
        var loop = new NodeLoop(NodeLoop.Batch(nodes, atOnce))
        {
            Drains = scope.Context.Get(Drain),
            KeepsLock = holding?.Owner == scope.Run,
        };
        if (loop.Drains)
            scope.Assumed<DrainPreview>()?.AtOnce = loop.Batches.Max(batch => batch.Length);

        return loop;
    }

    private void Report(ActivityExecutionContext context)
    {
        var results = NodeResult.ListOf(context, NodeLoop.Of(context)?.Nodes ?? []);
        context.Set(Results, (object)results.ConvertAll(result => result.ToFields()));

        var failed = results.FindAll(result => result.Error is not null);
        var names = string.Join(", ", failed.Select(result => result.Node));
        if (failed.Count > 0)
            context.AddExecutionLogEntry("Warning", $"{failed.Count} of {results.Count} nodes failed, and the run continued: {names}.");
    }

    /// <summary>A loop that changes nodes waits for its whole batch, so that a failure stops it.</summary>
    private async ValueTask OnTurnCompletedAsync(ActivityCompletedContext completed)
    {
        var context = completed.TargetContext;
        var loop = NodeLoop.Of(context)!;
        (loop with { Active = loop.Active - 1 }).Store(context);
        var hasSuccessor = loop is { OnlyReads: true, Batches.Length: > 0 };
        if (loop.Active > 1 && !hasSuccessor)
            return;

        if (loop.Batches.Length > 0 || loop.OnlyReads || loop.HasNewNodes)
            await EndAsync(context);
        else if (loop.Drains)
            await context.ScheduleActivityAsync(_spread, ReleaseAsync);
        else
            await ReleaseAsync(completed);
    }

    private ValueTask ReleaseAsync(ActivityCompletedContext completed)
    {
        var context = completed.TargetContext;
        if (NodeLoop.Of(context)!.KeepsLock)
            return EndAsync(context);

        return context.ScheduleActivityAsync(_release, OnReleasedAsync);
    }

    private ValueTask OnReleasedAsync(ActivityCompletedContext completed) => EndAsync(completed.TargetContext);
}
