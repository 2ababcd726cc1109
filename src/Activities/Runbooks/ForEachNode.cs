using System.Text.Json.Serialization;
using Masterplan.Activities.Drains;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Runbooks;

[Activity("Masterplan", "Actions",
    "Runs its body for one node after another. It takes the disruption lock, drains the node, "
    + "and continues only after the node has passed the gate.",
    DisplayName = "For each node")]
public sealed class ForEachNode : NodeSelection, IComposite, IPreviewed
{
    private readonly NodeTurn _turn = new() { Id = "Turn" };
    private readonly ReleaseDisruptionLock _release = new() { Id = "Release" };

    private readonly SpreadAddOns _spread = new()
    {
        Id = "Spread",
        MayFail = new(true),
        Deadline = new(TimeSpan.FromMinutes(3)),
    };

    [Input(DisplayName = "Drain", Order = -8, DefaultValue = true,
        Description = "Drains each node before the body, and uncordons it after the gate.")]
    public Input<bool> Drain { get; set; } = new(true);

    [Input(DisplayName = "In parallel", Order = -7, DefaultValue = false,
        Description = "After the first node, takes maintenance.maxUnavailable workers at a time.")]
    public Input<bool> InParallel { get; set; } = new(false);

    [Port]
    public IActivity? Body { get; set; }

    [JsonIgnore]
    public IEnumerable<IActivity> Steps => [_turn, _spread, _release];

    bool IComposite.Supplies(IActivity step, string input) =>
        (step, input) is (NamedClusterActivity, nameof(Cluster)) or (NodeActivity, nameof(NodeActivity.Node));

    ValueTask IComposite.ScheduleAsync(ActivityExecutionContext context) => EndAsync(context);

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var nodes = await SelectAsync(scope);
        if (nodes.Count == 0)
        {
            scope.Warn("'For each node' found no matching node.");
            return Progress.Skipped;
        }

        var holding = await scope.DisruptionLock.FindAsync(scope.Cluster, scope.CancellationToken);
        var atOnce = scope.Context.Get(InParallel) ? scope.Plan.Spec.Maintenance.MaxUnavailable : 1;
        var loop = new NodeLoop(NodeLoop.Batch(nodes, atOnce))
        {
            Drains = scope.Context.Get(Drain),
            KeepsLock = holding?.Owner == scope.Run,
        };
        if (scope.Preview is not null && loop.Drains)
            DrainPreview.Of(scope).AtOnce = loop.Batches.Max(batch => batch.Length);

        loop.Store(scope.Context);
        scope.Context.SetProperty(Turn.ClusterKey, scope.Cluster);
        return Progress.Done;
    }

    /// <summary>A batch begins only after the whole batch before it, so a failure stops the loop.</summary>
    private protected override async ValueTask EndAsync(ActivityExecutionContext context)
    {
        if (NodeLoop.Of(context) is not { Batches: [var batch, .. var later] } loop)
        {
            await base.EndAsync(context);
            return;
        }

        (loop with { Batches = later, Starting = batch, Active = batch.Length }).Store(context);
        foreach (var _ in batch)
            await context.ScheduleActivityAsync(_turn, OnTurnCompletedAsync);
    }

    private async ValueTask OnTurnCompletedAsync(ActivityCompletedContext completed)
    {
        var context = completed.TargetContext;
        var loop = NodeLoop.Of(context)!;
        (loop with { Active = loop.Active - 1 }).Store(context);
        if (loop.Active > 1)
            return;

        if (loop.Batches.Length > 0)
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

/// <summary>The progress of 'For each node'. The batches have not begun.</summary>
internal sealed record NodeLoop(string[][] Batches)
{
    private const string Property = "Loop";

    public bool Drains { get; init; }

    /// <summary>The workflow took the disruption lock before the loop.</summary>
    public bool KeepsLock { get; init; }

    /// <summary>The nodes of the current batch that no turn has taken yet.</summary>
    public string[] Starting { get; init; } = [];

    /// <summary>The number of unfinished turns.</summary>
    public int Active { get; init; }

    public static NodeLoop? Of(ActivityExecutionContext context) =>
        context.GetProperty<string>(Property) is { } json ? JsonSerializer.Deserialize<NodeLoop>(json) : null;

    /// <summary>The first worker is alone, so that a bad change reaches no other. So is each master.</summary>
    public static string[][] Batch(IEnumerable<PlannedNode> nodes, int atOnce)
    {
        var names = nodes.ToLookup(node => node.Role, node => node.Name);
        var workers = names[NodeRole.Worker].ToList();
        return
        [
            .. workers.Take(1).Chunk(1),
            .. workers.Skip(1).Chunk(Math.Max(1, atOnce)),
            .. names[NodeRole.Master].Chunk(1),
        ];
    }

    public void Store(ActivityExecutionContext context) =>
        context.SetProperty(Property, JsonSerializer.Serialize(this));
}
