using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;

namespace Masterplan.Server.Pages.Manual;

/// <summary>The pages to which forms and findings link.</summary>
internal static class ManualTopics
{
    public const string NewCluster = $"{ManualFiles.Root}/production";

    /// <summary>By the id of an operation.</summary>
    public static IReadOnlyDictionary<string, string> Operations { get; } = Table(
        ("tasks/change-spec", [WorkflowIds.Apply, WorkflowIds.Bootstrap]),
        ("tasks/worker-pools#add-and-remove-workers", [WorkflowIds.WorkerAdd, WorkflowIds.WorkerRemove]),
        ("tasks/upgrade", [WorkflowIds.Upgrade]),
        ("tasks/upgrade#try-the-new-version-on-a-copy", [WorkflowIds.DressRehearsal]),
        ("tasks/rollback", [WorkflowIds.Rollback]),
        ("tasks/automatic-patches", [WorkflowIds.Patch]),
        ("tasks/masters", [WorkflowIds.MasterReplace, WorkflowIds.MasterRemove]),
        ("tasks/repair", [WorkflowIds.WorkerReplace]),
        ("tasks/reboots", [WorkflowIds.Maintenance]),
        ("tasks/certificates", [WorkflowIds.Renewal, WorkflowIds.Rotation]),
        ("tasks/backups", [WorkflowIds.Backup]),
        ("tasks/backups#encryption-keys", [WorkflowIds.KeyRotation]),
        ("tasks/backups#test-a-backup", [WorkflowIds.Drill]),
        ("tasks/undelete", [WorkflowIds.Undelete]),
        ("tasks/disaster-recovery", [WorkflowIds.Recovery, WorkflowIds.Restore]),
        ("tasks/health-and-approvals", [WorkflowIds.Health]),
        ("tasks/troubleshooting#etcd-is-full-nospace", [Operation.Of<CompactionOperation>().Id]),
        ("tasks/drains", [WorkflowIds.DrainCleanup]),
        ("tasks/teardown", [WorkflowIds.Unprotect, WorkflowIds.Teardown]));

    /// <summary>By the first part of a condition's key.</summary>
    public static IReadOnlyDictionary<string, string> Findings { get; } = Table(
        ("reference/findings#findings", ["*"]),
        ("reference/findings#drift", ["files", "cloud", "objects", "sysctl"]),
        ("tasks/back-up-masterplan", ["records"]),
        ("tasks/certificates", ["authorities", "certificates"]),
        ("tasks/disaster-recovery", ["quorum"]),
        ("tasks/repair", ["machine", "node", "unit"]),
        ("tasks/gates#test-the-network-dns-and-ingress", ["traffic"]),
        ("tasks/gates#tests-of-what-users-need", ["usage"]),
        ("tasks/masters#a-master-with-damaged-keys", ["keys"]),
        ("tasks/health-and-approvals", ["check"]),
        ("tasks/reboots", ["reboot"]),
        ("tasks/troubleshooting#a-suspended-run", ["run"]));

    public static string OfFinding(string key) => Findings.GetValueOrDefault(key.Split('/')[0]) ?? Findings["*"];

    private static Dictionary<string, string> Table(params (string Page, string[] Keys)[] rows) =>
        rows.SelectMany(row => row.Keys, (row, key) => (key, $"{ManualFiles.Root}/{row.Page}"))
            .ToDictionary(StringComparer.Ordinal);
}
