namespace Masterplan.Activities.Records;

/// <summary>The shipped workflows whose runs some steps have to recognize.</summary>
public static class WorkflowIds
{
    public const string Backup = "cluster-backup";
    public const string DressRehearsal = "upgrade-rehearsal";
    public const string Drill = "backup-drill";
    public const string Maintenance = "os-maintenance";
    public const string NodeReboot = "node-reboot";
    public const string Patch = "cluster-patch";
    public const string Renewal = "certificate-renewal";
    public const string Restore = "cluster-restore";
    public const string ScheduledBackup = "etcd-backup";
    public const string Teardown = "cluster-teardown";
    public const string Upgrade = "cluster-upgrade";
    public const string WorkerAdd = "worker-add";
    public const string WorkerRepair = "worker-repair";
}
