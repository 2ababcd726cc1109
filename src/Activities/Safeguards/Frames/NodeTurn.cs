using System.ComponentModel;
using System.Text.Json.Serialization;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Nodes.Workers;
using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Safeguards.Gates;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Frames;

/// <summary>The one way to change a node: around a shipped workflow, or around the body of a loop.</summary>
[Browsable(false)]
[Activity("Masterplan", "Nodes", "Changes one node, between its safeguards.", DisplayName = "Node's turn")]
[GeneralStep]
public sealed class NodeTurn : Frame, ICatchesFaults
{
    internal static readonly StepProperty<bool> IsGoneKey = new("IsGone");
    internal static readonly StepProperty<bool> HasHooksKey = new("HasHooks");

    private static readonly StepProperty<bool> IsNestedKey = new("IsNested");

    private readonly CheckWorker _worker = new() { Id = "Worker", Node = new("") };
    private readonly AcquireDisruptionLock _lock = LockStep("Lock", TimeSpan.FromHours(12));
    private readonly AcquireDisruptionLock _briefLock = LockStep("BriefLock", TimeSpan.FromMinutes(30));
    private readonly BeginNodeTurn _begin = new() { Id = "Begin" };
    private readonly RunHooksBefore _hooksBefore = new() { Id = "HooksBefore" };
    private readonly AcquireDisruptionLock _lockAgain = LockStep("LockAgain", TimeSpan.FromHours(12));
    private readonly BeginNodeTurn _beginAgain = new() { Id = "BeginAgain" };
    private readonly RunHooksAfter _hooksAfter = new() { Id = "HooksAfter" };
    private readonly CheckSuccessor _successor = new() { Id = "Successor", Node = new("") };
    private readonly TakeRebootLock _rebootLock = new() { Id = "RebootLock", Node = new("") };
    private readonly DrainNode _drain = DrainStep("Drain", forGood: false);
    private readonly DrainNode _lastDrain = DrainStep("LastDrain", forGood: true);
    private readonly PassGate _gate = new() { Id = "Gate" };
    private readonly UncordonNode _uncordon = new() { Id = "Uncordon", Node = new("") };
    private readonly GiveRebootLockBack _rebootUnlock = new() { Id = "RebootUnlock", Node = new("") };
    private readonly WaitForWorkloads _workloads = new() { Id = "Workloads" };

    private readonly WaitForNodeReturn _return = new()
    {
        Id = "Return",
        Node = new(""),
        Ceiling = new(TimeSpan.FromSeconds(2)),
    };

    [JsonIgnore]
    public override IEnumerable<IActivity> Steps =>
    [
        _hooksBefore, _lockAgain, _beginAgain, _hooksAfter,
        _worker, _lock, _briefLock, _begin, _successor, _rebootLock, _drain, _lastDrain,
        _return, _gate, _uncordon, _rebootUnlock, _workloads,
    ];

    private protected override IEnumerable<IActivity> Drawable => [_rebootLock, _drain, _lastDrain];

    bool ICatchesFaults.Catches(ActivityExecutionContext context, ActivityExecutionContext child) =>
        LoopOf(context) is { } loop && child.Activity == loop.Body && loop.ContinuesPastFailure(context);

    /// <summary>A user's loop may run beside an operation, whose cordons must stay.</summary>
    internal static NodeTurn ForLoop()
    {
        var turn = new NodeTurn { Id = "Turn" };
        turn._uncordon.OnlyOwn = true;
        return turn;
    }

    /// <summary>Null if the turn surrounds a workflow.</summary>
    internal static INodeLoop? LoopOf(ActivityExecutionContext turn) =>
        turn.ParentActivityExecutionContext?.Activity as INodeLoop;

    internal static TurnRules RulesOf(ActivityExecutionContext turn) =>
        LoopOf(turn)?.RulesOf(turn)
        ?? SafeguardRules.Turns.GetValueOrDefault((turn.Activity as NodeTurn)?.Around ?? "")
        ?? throw new StepInputException("Only 'For each node' runs this step.");

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var rules = RulesOf(context);
        var node = LoopOf(context)?.TakeNode(context) ?? InputOf(context, "Node");
        var outer = Turn.AroundOrCalling(context);
        context.Set(IsNestedKey, outer == node || outer == $"{InputOf(context, "Cluster")}-{node}");
        context.Set(Turn.NodeKey, node);
        context.Set(Turn.ReasonKey, rules.Reason);
        if (rules.Drains)
            context.Set(rules.Removes ? Turn.DrainsForGoodKey : Turn.DrainsKey, true);
        if (rules.Reboots)
            context.Set(Turn.RebootsKey, true);
        NotePurpose(context, rules.LockPurpose);
        return BeginAsync(context);
    }

    private protected override (IActivity? Step, bool IsDue)[] OrderOf(ActivityExecutionContext context)
    {
        var (rules, loop) = (RulesOf(context), LoopOf(context));
        var body = loop?.Body ?? Body;
        if (context.Get(IsGoneKey))
            return [];
        if (loop is not null && (rules.IsOfNewNode || ReadingTurn.Surrounds(context)))
            return [(body, true)];

        // Otherwise, the turn is a part of another turn of the same node, as a removal is of a replacement.
        var isOutermost = !context.Get(IsNestedKey);
        var hasHooks = isOutermost && context.Get(HasHooksKey);
        return
        [
            (_worker, rules.RefusesMasters),
            (_lock, loop is not null),
            (_briefLock, loop is null),
            (_begin, isOutermost || !rules.Removes),
            (_successor, rules.Replaces),
            (_hooksBefore, hasHooks),

            // A hook may take hours, in which the run lends its lock and etcd may lose a member.
            (_lockAgain, hasHooks),
            (_beginAgain, hasHooks),
            (_rebootLock, rules.Reboots),
            (_drain, rules.Drains && !rules.Removes),
            (_lastDrain, rules.Drains && rules.Removes),
            (body, true),
            (_return, !rules.Removes),
            (_gate, !rules.Removes && rules.PassesGate),
            (_uncordon, rules.Uncordons),
            (_rebootUnlock, rules.Reboots),
            (_workloads, isOutermost),
            (_hooksAfter, hasHooks),
        ];
    }

    private protected override ValueTask ScheduleAsync(ActivityExecutionContext context, IActivity step)
    {
        Variable[] variables = LoopOf(context) is null ? [] : [CurrentNode(context)];
        return context.ScheduleActivityAsync(step, OnStepCompletedAsync, variables: variables);
    }

    private protected override ValueTask EndAsync(ActivityExecutionContext context)
    {
        var node = context.Get(Turn.NodeKey)!;
        var cluster = Turn.ClusterOf(context) ?? InputOf(context, "Cluster");
        var reservation = new NodeReservation(context.WorkflowExecutionContext.Id, node);
        if (!ReadingTurn.Surrounds(context))
            reservation.End(context.GetRequiredService<ReservationBook>(), cluster);

        return base.EndAsync(context);
    }

    private static DrainNode DrainStep(string id, bool forGood) => new()
    {
        Id = id,
        Node = new(""),
        ForGood = new(forGood),
        Deadline = new(TimeSpan.FromHours(1)),
    };

    private static Variable CurrentNode(ActivityExecutionContext context)
    {
        var variable = new Variable("CurrentNode", context.Get(Turn.NodeKey), null);
#if ELSA
        (variable.Id, variable.StorageDriverType) = (context.Id, typeof(WorkflowInstanceStorageDriver));
#endif
        return variable;
    }

    private ValueTask OnStepCompletedAsync(ActivityCompletedContext completed)
    {
        var (turn, step) = (completed.TargetContext, completed.ChildContext);
        if (LoopOf(turn) is { } loop && step.Activity == loop.Body)
            loop.NoteEnd(turn, step);

        return ContinueAfterAsync(completed);
    }
}
