using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Clusters.Health;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator;

/// <summary>
/// A fixed design in which any 30 consecutive seeds aim every kind of event at every operation.
/// So a seed chooses pairs that its neighbours have not met, and can still be replayed alone.
/// </summary>
internal static class Pairing
{
    public const int Seeds = 30;

    /// <summary>A target is in every second history, and gets another share of the kinds each time.</summary>
    private const int Shares = Seeds / 2;

    /// <summary>No later event would meet the run, so these strike last.</summary>
    private static readonly string[] Final =
        ["cancel", "host-killed", "restore", "rollback", "masters-lost", "host-lost", "older-copy", "second-copy"];

    private static readonly EventKind ThreeMasters =
        Before("spec-masters", scene => scene.Plan.Masters is [_]);

    /// <summary>Neighbours in this list are in different histories.</summary>
    private static readonly Target[] Targets =
    [
        new([(WorkflowIds.Upgrade, "upgrade")]),
        new([(WorkflowIds.Patch, "patch")]),
        new([(WorkflowIds.Rollback, "rollback")], Before("upgrade", HasFirstVersion)),
        new([(WorkflowIds.Rotation, "rotation")]),
        new([(WorkflowIds.Bootstrap, "spec-flag")]),
        new([(WorkflowIds.Apply, "apply")]),
        new([Alike(WorkflowIds.WorkerAdd)]),
        new([Alike(WorkflowIds.WorkerReplace)]),
        new([Alike(WorkflowIds.WorkerRemove)], Before(WorkflowIds.WorkerAdd, HasFewWorkers)),
        new([(WorkflowIds.WorkerRepair, "worker-dies")]),
        new([Alike(WorkflowIds.MasterReplace)], ThreeMasters),
        new([Alike(WorkflowIds.MasterRemove)], ThreeMasters),
        new([(WorkflowIds.Renewal, "renew")]),
        new([(Operation.Of<KeyRotationOperation>().Id, "rotate-key")]),
        new([(WorkflowIds.Recovery, "masters-lost")]),
        new([(WorkflowIds.Restore, "restore")]),
        new([Alike(WorkflowIds.DrainCleanup)]),
        new([(WorkflowIds.Maintenance, "maintenance")]),
        new([(WorkflowIds.Undelete, "namespace-deleted")], Before("namespace-deleted", LacksNamespace)),
        new([(WorkflowIds.Unprotect, "unprotect")]),
        new([Alike(UsersWorkflowEvents.Drain)]),
        new([Alike(UsersWorkflowEvents.Reboot)]),
        new([Alike(RunbookEvents.Chore)]),
        new([Alike(RunbookEvents.Cut)]),
        new(
        [
            (WorkflowIds.DressRehearsal, "dress-rehearsal"), (WorkflowIds.Drill, "drill"),
            (WorkflowIds.Backup, "backup"), (Operation.Of<CompactionOperation>().Id, "compact"),
            (WorkflowIds.ScheduledBackup, "backup-due"), (Operation.Of<HealthOperation>().Id, "health"),
        ]),
        new([(WorkflowIds.MasterRepair, "master-dies")], ThreeMasters),
    ];

    public static IEnumerable<(Target Target, List<EventKind> Strikes)> Of(long seed) =>
        from index in Enumerable.Range(0, Targets.Length)
        where (seed + index) % 2 == 0
        select (Targets[index], ShareOf(index, turn: seed / 2));

    public static bool AimsAtMasterRepair(int seed) =>
        Of(seed).Any(part => part.Target.Runs is [(WorkflowIds.MasterRepair, _)]);

    public static List<EventKind> OfTeardown(int seed) => ShareOf(Targets.Length, turn: seed);

    /// <summary>
    /// The kinds are dealt out by family, so that no share has two faults of machines or two final events.
    /// Commands come first, because a fault may stop the run at its step.
    /// </summary>
    private static List<EventKind> ShareOf(int target, long turn)
    {
        var kinds = EventKind.All.ToArray();
        new Random(History.Scramble(target)).Shuffle(kinds);
        return [.. kinds.OrderBy(FamilyOf).Where((_, index) => (index + target + turn) % Shares == 0)];
    }

    private static int FamilyOf(EventKind kind) => kind switch
    {
        _ when Final.Contains(kind.Name) => 4,
        _ when MachineEvents.All.Contains(kind) => 3,
        _ when TrafficEvents.All.Contains(kind) => 2,
        _ => kind.NeedsHost ? 0 : 1,
    };

    /// <summary>The event has the name of the workflow that it starts.</summary>
    private static (string Workflow, string Start) Alike(string name) => (name, name);

    private static EventKind Before(string kind, Func<Scene, bool> isNeeded) =>
        EventKind.Named(kind).OnlyIf(isNeeded);

    private static bool HasFirstVersion(Scene scene) =>
        scene.Plan.Spec.Kubernetes.Version == scene.History.Spec.Kubernetes.Version;

    private static bool HasFewWorkers(Scene scene) => scene.Plan.Workers.Count < 3;

    private static bool LacksNamespace(Scene scene) => WorstDayEvents.FindSpace(scene) is null;

    /// <summary>Operations that run side by side, each with the kind of event that starts it.</summary>
    internal sealed record Target((string Workflow, string Start)[] Runs, EventKind? Preparation = null);
}
