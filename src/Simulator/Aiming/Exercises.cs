using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Clusters.Health;
using Masterplan.Simulator.Events;
using static Masterplan.Simulator.Aiming.HostHazards;
using static Masterplan.Simulator.Aiming.Situations;

namespace Masterplan.Simulator.Aiming;

/// <summary>
/// For each shipped workflow, the situations in which it works and the faults that it guards against.
/// </summary>
internal static class Exercises
{
    private const string BootstrapAddOns = "bootstrap-add-ons";
    private const string BootstrapFinish = "bootstrap-finish";
    private const string BootstrapJoinWorkers = "bootstrap-join-workers";
    private const string MasterConfigure = "master-configure";
    private const string MasterUpdateNodes = "master-update-nodes";
    private const string NodeLaunch = "node-launch";
    private const string PatchInstall = "patch-install";
    private const string RenewalAddOns = "renewal-add-ons";
    private const string RepairRestart = "repair-restart";
    private const string RollbackNodes = "rollback-nodes";
    private const string RollbackVersions = "rollback-versions";
    private const string UpgradeWorkers = "upgrade-workers";

    public static Exercise Bootstrap { get; } = new(
        "a bootstrap",
        [
            WorkflowIds.Bootstrap, WorkflowIds.CloudResources, WorkflowIds.FirstMaster,
            "bootstrap-control-plane", "bootstrap-launch-workers", BootstrapJoinWorkers,
            BootstrapAddOns, BootstrapFinish, NodeLaunch, MasterConfigure, "worker-configure",
        ],
        trial => trial.HappenAsync(OperationEvents.Bootstrap))
    {
        Masters = 3,
        Adjust = WithIngress,
        Hazards = [BadChange.OfWorker, Slowness],
        Missed = Shortfalls.Unfurnished,
        NeedsCluster = false,
        IsRepeatable = false,
    };

    public static IReadOnlyList<Exercise> All => field ??=
    [
        Bootstrap, .. OfWorkers, .. OfRepairs, .. OfVersions, .. OfRollbacks, .. OfPatches,
        .. OfMasters, .. OfSpec, NewAddOn, BadFlag, RevertedRestarts, MasterInError, ApprovedLoss, ApprovedRestore,
        .. OfKeys, .. OfCare, SelftestExercise.Whole,
    ];

    private static Exercise[] OfWorkers =>
    [
        new("reboots", [WorkflowIds.Maintenance, WorkflowIds.NodeReboot], Event("maintenance"))
        {
            Masters = 3,
            Hazards =
            [
                BadChange.OfWorker, HeldRebootLock, HeldLock, BadChange.OfMaster,
                .. EtcdHazards.BetweenMasters,
            ],
        },
        new("a blocked reboot", [WorkflowIds.NodeReboot], Event("maintenance")) { Hazards = [StrictBudget] },
        new("reboots in windows", [WorkflowIds.Maintenance], RebootInWindowsAsync)
        {
            Missed = Shortfalls.NotRebooted,
        },
        new("a replaced worker", [WorkflowIds.WorkerReplace, WorkflowIds.NodeRemove],
            OnLastWorker("worker-replace NAME"))
        {
            Masters = 3,
            Adjust = WithIngress,
            Hazards = [BadChange.OfWorker, HeldLock, NoQuota, EtcdHazards.AtLastChange],
            Missed = Shortfalls.Unfurnished,
        },
        new("a new worker", [WorkflowIds.WorkerAdd], AddWorkerAsync)
        {
            Masters = 3,
            Adjust = WithIngress,
            Hazards = [BadChange.OfWorker, EtcdHazards.AtLastChange],
            Missed = Shortfalls.Unfurnished,
        },
        new("a removed worker", [WorkflowIds.WorkerRemove, WorkflowIds.NodeRemove],
            OnLastWorker("worker-remove NAME --node"))
        {
            Masters = 3,
            PrepareAsync = AddWorkerAsync,
            Hazards = [HeldLock, EtcdHazards.AtLastChange, Cancel, StrictBudget],
            Missed = Shortfalls.StrayNode,
        },
    ];

    private static Exercise[] OfRepairs =>
    [
        new("a hanging worker",
            [WorkflowIds.RepairCheck, WorkflowIds.WorkerRepair, RepairRestart, "repair-version"],
            Failure("worker-hangs"))
        {
            Missed = Shortfalls.NeedlessReplacement,
        },
        new("a stopped kubelet", [RepairRestart], Failure("kubelet-stops"))
        {
            Missed = Shortfalls.NeedlessReboot,
        },
        new("a dead worker", [WorkflowIds.WorkerRepair, "repair-replace"], Failure("worker-dies"))
        {
            Adjust = WithAddOns,
        },
        new("a dead master", [WorkflowIds.MasterRepair], Failure("master-dies"))
        {
            Masters = 3,
            PrepareAsync = Command("backup NAME"),
            Adjust = spec => spec with { Repair = spec.Repair with { Masters = true } },
        },
        new("a repair with hooks", [RunDetachedHooks.Workflow], Failure("worker-dies"))
        {
            PrepareAsync = Event("hooks"),
        },
        new("a cleanup", [WorkflowIds.DrainCleanup], LeaveSpareAsync) { Adjust = WithSpare },
    ];

    private static Exercise[] OfVersions =>
    [
        new("an upgrade", [WorkflowIds.Upgrade, WorkflowIds.UpgradePrepare, UpgradeWorkers, WorkflowIds.NodeUpgrade],
            Upgrade(""))
        {
            Masters = 3,
            NeedsBackup = true,
            Hazards =
            [
                BadChange.OfWorker, HeldLock, EtcdHazards.AtLastChange, BadChange.OfMaster,
                .. EtcdHazards.BetweenMasters, .. EtcdHazards.BusyPort, FlappingEndpoints,
            ],
        },
        new("an upgrade that restarts etcd", [WorkflowIds.NodeUpgrade], Upgrade(""))
        {
            Masters = 3,
            PrepareAsync = EtcdHazards.ExposeManifestsAsync,
            Hazards = [.. EtcdHazards.BetweenMasters, EtcdHazards.CancelAfterLongWait],
        },
        new("an upgrade with a surge node", [UpgradeWorkers, WorkflowIds.SparesLaunch, "spares-delete"],
            Upgrade(""))
        {
            Adjust = WithSpare,
            Hazards = [BadChange.OfWorker],
        },
        new("a soak", [WorkflowIds.Upgrade, "upgrade-soak", "soak-wait"], SoakAsync)
        {
            NeedsBackup = true,
            Hazards = [Rejection, HeldLock],
        },
    ];

    private static Exercise[] OfRollbacks =>
    [
        new("a rollback", [WorkflowIds.Rollback, RollbackVersions, RollbackNodes],
            Command("rollback NAME"))
        {
            Masters = 3,
            PrepareAsync = trial => trial.TypeAsync($"upgrade NAME --to {NewPatch(trial)}"),
            NeedsBackup = true,
            Hazards = [HeldLock, EtcdHazards.AtLastChange],
        },
        new("the rollback of a minor version", [RollbackVersions, RollbackNodes],
            Command("rollback NAME"))
        {
            PrepareAsync = Upgrade(""),
        },
    ];

    private static Exercise[] OfPatches =>
    [
        new("an automatic patch", [WorkflowIds.PatchCheck, WorkflowIds.Patch, PatchInstall],
            PatchInWindowAsync)
        {
            Adjust = WithPatches,
            Missed = Shortfalls.NotPatched,
        },
        new("a bad patch", [WorkflowIds.Patch, PatchInstall], InstallBadPatchAsync)
        {
            Adjust = WithPatches,
            Missed = trial => trial.Scene.Internet.IsShopDown ? "the application still fails" : null,
        },
        new("a dress rehearsal", [WorkflowIds.DressRehearsal], Upgrade(" --rehearse")),
        new("a staged upgrade", [WorkflowIds.StagedUpgrade], StartByHandAsync)
        {
            Missed = trial => trial.WasAsked ? Shortfalls.NotPatched(trial) : "nobody was asked for approval",
        },
    ];

    private static Exercise[] OfMasters =>
    [
        new("a replaced master",
            [WorkflowIds.MasterReplace, MasterUpdateNodes, "master-wait", MasterConfigure],
            Command("master-replace NAME NAME-master-3"))
        {
            Masters = 3,
            Hazards = [.. EtcdHazards.AtStart, HeldLock, EtcdHazards.AtLastChange],
        },
        new("fewer masters", [WorkflowIds.MasterRemove, WorkflowIds.MasterWithdraw, MasterUpdateNodes],
            Command("master-remove NAME --masters 1"))
        {
            Masters = 3,
            NeedsBackup = true,
            Hazards = [.. EtcdHazards.AtStart, HeldLock, BadChange.OfAllWorkers],
            IsRepeatable = false,
        },
        new("a restore", [WorkflowIds.Restore, "restore-masters", "restore-control-plane"], RestoreAsync)
        {
            Masters = 3,
            PrepareAsync = Command("backup NAME"),
            NeedsBackup = true,
            Hazards = [HeldLock, Slowness],
            Missed = Shortfalls.NotRestored,
        },
        new("a lost master", [WorkflowIds.Recovery, WorkflowIds.RecoveryMasters], Loss(masters: 1)) { Masters = 3 },
        new("a stopped master", [WorkflowIds.Recovery, WorkflowIds.RecoveryMasters], RecoverStoppedMasterAsync)
        {
            Masters = 3,
            PrepareAsync = Command("backup NAME"),
            Hazards = [LateApiServer],
        },
        new("a lost quorum", [WorkflowIds.Recovery, WorkflowIds.RecoveryQuorum], Loss(masters: 2))
        {
            Masters = 3,
            PrepareAsync = Command("backup NAME"),
            Hazards = [EtcdHazards.LostMastersReturn],
        },
    ];

    private static Exercise BadFlag => new("a bad flag", [BootstrapJoinWorkers], Change(WithBadFlag))
    {
        Suspends = true,
        RepeatsPairs = true,
    };

    private static Exercise RevertedRestarts => new("reverted restarts", [BootstrapJoinWorkers],
        Change(spec => WithBadFlag(WithKubeletAndProxySettings(spec))))
    {
        Suspends = true,
    };

    private static Exercise MasterInError => new("a master in state error", [NodeLaunch], EtcdHazards.BootstrapMasterInErrorAsync)
    {
        Masters = 3,
        Hazards = [EtcdHazards.BeforeDeletion],
    };

    private static Exercise ApprovedLoss => new("an approved loss", [WorkflowIds.NodeRemove], ReplaceByTriggerAsync)
    {
        RepeatsPairs = true,
    };

    private static Exercise ApprovedRestore => new("an approved restore", [WorkflowIds.Restore], RestoreByTriggerAsync)
    {
        Adjust = spec => spec with { Backup = spec.Backup with { Keep = 1, KeepDaily = 0, KeepWeekly = 0 } },
        PrepareAsync = BackUpEarlierAsync,
        NeedsBackup = true,
    };

    private static Exercise NewAddOn => new("a new add-on", [BootstrapAddOns], AddMetricsServerAsync)
    {
        Adjust = spec => WithMetricsServer(spec, isOn: false) with { Health = new() { Gates = false } },
        IsRepeatable = false,
    };

    private static Exercise[] OfSpec =>
    [
        new("another flannel", [BootstrapJoinWorkers], Change(WithNextFlannel))
        {
            Hazards = [BadChange.OfWorker],
        },
        new("other settings", [WorkflowIds.Bootstrap, BootstrapJoinWorkers, BootstrapFinish],
            Change(WithOtherFlag))
        {
            Masters = 3,
            Hazards = [EtcdHazards.AtLastChange],
        },
        new("a switch of WireGuard", [BootstrapFinish], Event("encryption"))
        {
            Adjust = spec => spec with { Network = spec.Network with { Encryption = NetworkRules.NoEncryption } },
        },
        new("larger disks", [WorkflowIds.Bootstrap, "bootstrap-replace-machines"], Event("spec-machines"))
        {
            Adjust = WithSpare,
            Missed = Shortfalls.OldWorker,
        },
        new("an apply", [WorkflowIds.Apply], ApplyAsync)
        {
            PrepareAsync = AddWorkerAsync,
            Missed = Shortfalls.NotPatched,
        },
        new("a protection", [WorkflowIds.Unprotect], Command("unprotect NAME"))
        {
            PrepareAsync = Change(spec => spec with { Protected = true }),
            Missed = trial => trial.Scene.Plan.Spec.Protected ? "the cluster is still protected" : null,
        },
        new("a teardown", [WorkflowIds.Teardown, "teardown-cloud-resources"],
            trial => trial.HappenAsync(OperationEvents.Teardown))
        {
            Adjust = WithAddOns,
            IsRepeatable = false,
        },
    ];

    private static Exercise[] OfKeys =>
    [
        new("a renewal", [WorkflowIds.Renewal, "renewal-nodes", RenewalAddOns], Event("renew"))
        {
            Masters = 3,
            Adjust = WithAddOns,
            PrepareAsync = Days(10),
            Hazards = [EtcdHazards.AtLastChange, EtcdHazards.During(RenewalAddOns), FlappingEndpoints],
        },
        new("expiring certificates", [WorkflowIds.Renewal], Days(360))
        {
            Missed = Shortfalls.NotRenewed,
            // Eleven trials would outlast the cluster's CAs.
            IsRepeatable = false,
        },
        new("a new encryption key", [Operation.Of<KeyRotationOperation>().Id], Event("rotate-key"))
        {
            Masters = 3,
            Adjust = WithAddOns,
            Hazards = [EtcdHazards.AtLastChange],
        },
        new("a leak", [WorkflowIds.Rotation], OnLastWorker("rotate NAME --leak")),
        new("a rotation", ["rotation-stage", WorkflowIds.NodeRotation], RotateAsync)
        {
            Masters = 3,
            Hazards = [BadChange.OfWorker],
        },
    ];

    private static Exercise[] OfCare =>
    [
        new("a backup", [WorkflowIds.Backup, "webhook"],
            Command("backup NAME --webhook https://example.org/"))
        {
            Missed = Shortfalls.NotCopied,
        },
        new("a neglected fault", [WorkflowIds.DriftCheck, "drift-report", WorkflowIds.ProblemCheck],
            NeglectAsync),
        new("a week", [WorkflowIds.Backup, WorkflowIds.ScheduledBackup, WorkflowIds.Drill], Days(8))
        {
            PrepareAsync = Command("backup NAME"),
            Missed = Shortfalls.NotCopied,
        },
        new("a full etcd", [Operation.Of<CompactionOperation>().Id], Command("compact NAME"))
        {
            PrepareAsync = Event("etcd-full"),
        },
        new("a health check", [Operation.Of<HealthOperation>().Id], Command("health NAME")),
        new("a deleted namespace", [WorkflowIds.Undelete], UndeleteAsync)
        {
            Adjust = WithAddOns,
            PrepareAsync = Event("namespace-deleted"),
            IsRepeatable = false,
        },
        new("a load balancer", [WorkflowIds.LoadBalancers], ExposeAsync)
        {
            Adjust = spec => spec with { AddOns = spec.AddOns with { LoadBalancers = true } },
            Missed = Shortfalls.NotExposed,
            IsRepeatable = false,
        },
    ];
}
