namespace Masterplan.Activities.Clusters.Records;

/// <summary>The shipped workflows whose runs some steps or the simulator have to recognize.</summary>
internal static class WorkflowIds
{
    public const string Apply = "cluster-apply";
    public const string Backup = "cluster-backup";
    public const string Bootstrap = "cluster-bootstrap";
    public const string DrainCleanup = "drain-cleanup";
    public const string DressRehearsal = "upgrade-rehearsal";
    public const string Drill = "backup-drill";
    public const string Maintenance = "os-maintenance";
    public const string MasterRemove = "master-remove";
    public const string MasterReplace = "master-replace";
    public const string NodeReboot = "node-reboot";
    public const string Patch = "cluster-patch";
    public const string Recovery = "cluster-recovery";
    public const string Renewal = "certificate-renewal";
    public const string Restore = "cluster-restore";
    public const string Rollback = "cluster-rollback";
    public const string Rotation = "cluster-rotation";
    public const string ScheduledBackup = "etcd-backup";
    public const string Teardown = "cluster-teardown";
    public const string Undelete = "object-undelete";
    public const string Unprotect = "cluster-unprotect";
    public const string StagedUpgrade = "staged-upgrade";
    public const string Upgrade = "cluster-upgrade";
    public const string WorkerAdd = "worker-add";
    public const string WorkerRemove = "worker-remove";
    public const string WorkerRepair = "worker-repair";
    public const string MasterRepair = "master-repair";
    public const string WorkerReplace = "worker-replace";
    internal const string Webhook = "webhook";

    internal const string DriftCheck = "drift-check";
    internal const string PatchCheck = "patch-check";
    internal const string LoadBalancers = "load-balancers";
    internal const string ProblemCheck = "problem-check";
    internal const string RepairCheck = "repair-check";
    internal const string Selftest = "selftest";
    internal const string SelftestTeardown = "selftest-teardown";
    internal const string FirstMaster = "bootstrap-first-master";
    internal const string Health = "cluster-health";
    internal const string CloudResources = "bootstrap-cloud-resources";
    internal const string KeyRotation = "encryption-key-rotation";
    internal const string MasterWithdraw = "master-withdraw";
    internal const string NodeRemove = "node-remove";
    internal const string NodeRotation = "rotation-node";
    internal const string NodeUpgrade = "node-upgrade";
    internal const string RecoveryMasters = "recovery-masters";
    internal const string RecoveryQuorum = "recovery-quorum";
    internal const string SparesLaunch = "spares-launch";
    internal const string UpgradePrepare = "upgrade-prepare";
}
