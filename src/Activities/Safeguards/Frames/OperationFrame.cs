using System.Collections;
using System.ComponentModel;
using System.Text.Json.Serialization;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Safeguards.Gates;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Frames;

[Browsable(false)]
[Activity("Masterplan", "Clusters", "Runs an operation between its opening and its ending.",
    DisplayName = "Operation")]
public sealed class OperationFrame : Frame
{
    private static readonly StepProperty<bool> IsUnattendedKey = new("IsUnattended");
    private static readonly StepProperty<bool> AsksKey = new("AsksForPlan");
    private static readonly StepProperty<string> BackupKey = new("OwedBackup");

    private readonly ConfirmLosses _losses = new() { Id = "Losses" };
    private readonly AcquireDisruptionLock _lock = LockStep("Lock", TimeSpan.FromDays(1));
    private readonly AcquireDisruptionLock _briefLock = LockStep("BriefLock", TimeSpan.FromMinutes(30));
    private readonly NoteBaseline _baseline = new() { Id = "Baseline" };
    private readonly PassGate _newNodes = new() { Id = "NewNodes", OfNewNodes = true };
    private readonly PassGate _tryNewNodes = new() { Id = "TryNewNodes", OfNewNodes = true, MayFail = new(true) };
    private readonly SpreadAddOns _spread = SpreadStep();
    private readonly ReleaseDisruptionLock _release = new() { Id = "Release" };
    private readonly RunJoinHooks _joinHooks = new() { Id = "JoinHooks" };
    private readonly RunJoinHooks _startJoinHooks = new() { Id = "StartJoinHooks", IsUnattended = true };
    private readonly WaitForControlPlane _wait = WaitStep("ControlPlane", minutes: 10, mayFail: false);
    private readonly WaitForControlPlane _tryWait = WaitStep("TryControlPlane", minutes: 1, mayFail: true);
    private readonly PassGate _gate = new() { Id = "Gate", AssumesBaseline = true };

    private readonly CopyBackups _bucket = new()
    {
        Id = "Bucket",
        Name = "Update bucket",
        MayFail = new(true),
        Deadline = new(TimeSpan.FromMinutes(2)),
        AttemptTimeout = new(TimeSpan.FromHours(1)),
    };

    /// <summary>The operation may be the remedy for the fault that prevents backups.</summary>
    private readonly BackupEtcd _overdueBackup = new()
    {
        Id = "OverdueBackup",
        Name = "Take overdue backup",
        IsSafeguard = true,
        MayFail = new(true),
        Deadline = new(TimeSpan.FromSeconds(30)),
    };

    private readonly BackupEtcd _firstBackup = new() { Id = "FirstBackup", Name = "Take first backup", IsSafeguard = true };

    private readonly CopyBackups _firstCopy = new()
    {
        Id = "FirstCopy",
        Name = "Copy first backup",
        IsFirst = true,
        Deadline = new(TimeSpan.FromMinutes(2)),
        AttemptTimeout = new(TimeSpan.FromHours(1)),
    };

    [JsonIgnore]
    public override IEnumerable<IActivity> Steps =>
    [
        _losses, _lock, _briefLock, _overdueBackup, _baseline, _newNodes, _tryNewNodes, _spread, _release, _bucket, _wait, _tryWait, _gate,
        _firstBackup, _firstCopy, _joinHooks, _startJoinHooks,
    ];

    private protected override IEnumerable<IActivity> Drawable => [_lock, _briefLock];

    private OperationRules Rules => SafeguardRules.Operations[Around];

    internal static SpreadAddOns SpreadStep() => new()
    {
        Id = "Spread",
        MayFail = new(true),
        Deadline = new(TimeSpan.FromMinutes(3)),
        Ceiling = new(TimeSpan.FromSeconds(2)),
    };

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        // Elsa forgets these inputs at the first wait, because no workflow declares them.
        context.TryGetWorkflowInput<bool>("Unattended", out var isUnattended);
        var isScheduled = Rules.HasSchedule && InputOf(context, "ParentInstanceId").Length > 0;
        context.Set(IsUnattendedKey, isUnattended || isScheduled);

        NotePurpose(context, Rules.LockPurpose ?? "");
        PassGate.CountNewNodesFromNow(context);
        var run = context.WorkflowExecutionContext.Id;
        if (context.GetService<ILossApprovals>() is { } approvals
            && await approvals.AsksForPlanAsync(run, InputOf(context, "Cluster"), context.CancellationToken))
            context.Set(AsksKey, true);

        if (Rules.BacksUp && InputOf(context, "Cluster") is { Length: > 0 } cluster)
            context.Set(BackupKey, $"{await OwedBackups.FindAsync(context, cluster, Rules.BuildsCluster)}");

        await BeginAsync(context);
    }

    private protected override (IActivity? Step, bool IsDue)[] OrderOf(ActivityExecutionContext context)
    {
        // Such a run only starts a run for each cluster.
        if (Rules.HasSchedule && InputOf(context, "Cluster").Length == 0)
            return [(Body, true)];

        var locks = Rules.LockPurpose is not null;
        var isPart = CallingRun.Of(context) != context.WorkflowExecutionContext.Id;
        var waits = Rules.WaitsForControlPlane && !(isPart && Rules.ChangesOnlyWorkers);
        var onlyWarns = !isPart && OnlyWarns(context);
        var owed = context.Get(BackupKey);
        var isOverdue = owed == nameof(OwedBackup.Overdue);
        var isFirst = owed == nameof(OwedBackup.First);
        return
        [
            (_losses, context.Get(AsksKey)),
            (_lock, locks && !Rules.HasSchedule),
            (_briefLock, locks && Rules.HasSchedule),
            (_overdueBackup, isOverdue),
            (_baseline, Rules.NotesBaseline),
            (Body, true),
            (_newNodes, Rules.TestsNewNodes && !onlyWarns),
            (_tryNewNodes, Rules.TestsNewNodes && onlyWarns),
            (_spread, Rules.MovesPods),
            (_release, Rules.ReleasesLock),
            (_bucket, (Rules.UpdatesBucket || isOverdue) && !isFirst),
            (_wait, waits && !onlyWarns),
            (_tryWait, waits && onlyWarns),
            (_gate, Rules.TestsCluster),
            (_firstBackup, isFirst),
            (_firstCopy, isFirst),
            (_joinHooks, Rules.AddsNodes && !onlyWarns),
            (_startJoinHooks, Rules.AddsNodes && onlyWarns),
        ];
    }

    private protected override ValueTask ScheduleAsync(ActivityExecutionContext context, IActivity step) =>
        context.ScheduleActivityAsync(step, OnStepCompletedAsync);

    private static WaitForControlPlane WaitStep(string id, int minutes, bool mayFail) => new()
    {
        Id = id,
        Name = "Control plane is healthy",
        MayFail = new(mayFail),
        Deadline = new(TimeSpan.FromMinutes(minutes)),
        Ceiling = new(TimeSpan.FromSeconds(5)),
    };

    /// <summary>A suspended run of the autoscaler or of a schedule would stop all that follow.</summary>
    private bool OnlyWarns(ActivityExecutionContext context)
    {
        var hasSkippedMasters = Rules.ChosenMasters is { } variable
            && context.GetVariable<object>(variable) is ICollection { Count: 0 };
        return context.Get(IsUnattendedKey) || hasSkippedMasters;
    }

    private ValueTask OnStepCompletedAsync(ActivityCompletedContext completed) => ContinueAfterAsync(completed);
}
