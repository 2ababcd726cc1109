using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Safeguards.Frames;

/// <summary>The safeguards of the shipped workflows. They follow a workflow's id, so no edit loses them.</summary>
internal static class SafeguardRules
{
    private const string ForUpgrade = "the upgrade to {Version}";

    private static readonly OperationRules Changing = new() { WaitsForControlPlane = true };
    private static readonly OperationRules Rolling = Changing with { MovesPods = true, ReleasesLock = true };
    private static readonly OperationRules Adding = Rolling with { AddsNodes = true };

    private static readonly TurnRules Replacement = new("replacement", "the replacement of {Node}")
    {
        Replaces = true,
    };

    private static readonly TurnRules Removal = new("removal", "the removal of {Node}")
    {
        Quorum = QuorumRule.InBody,
        Drains = true,
        Removes = true,
    };

    public static Dictionary<string, TurnRules> Turns { get; } = new()
    {
        [WorkflowIds.NodeUpgrade] = new("upgrade", ForUpgrade) { Uncordons = true, ChangesVersion = true },
        [WorkflowIds.NodeReboot] = new("reboot", "the reboot of {Node}")
        {
            Quorum = QuorumRule.AllMembers,
            Reboots = true,
            Drains = true,
            Uncordons = true,
        },
        [WorkflowIds.NodeRotation] = new("rotation", "the rotation on {Node}") { Quorum = QuorumRule.InBody },
        [WorkflowIds.NodeRemove] = Removal,
        [WorkflowIds.MasterWithdraw] = Removal,
        [WorkflowIds.WorkerReplace] = Replacement with { RefusesMasters = true },
        [WorkflowIds.MasterReplace] = Replacement with { Quorum = QuorumRule.AllOthers, PassesGate = false },
    };

    public static Dictionary<string, OperationRules> Operations { get; } = new()
    {
        [WorkflowIds.Bootstrap] = Adding with { UpdatesBucket = true, TestsCluster = true, BacksUp = true, BuildsCluster = true },
        [WorkflowIds.Upgrade] = Rolling with { LockPurpose = ForUpgrade, UpdatesBucket = true },
        [WorkflowIds.Rollback] = Rolling with { LockPurpose = "the rollback", UpdatesBucket = true, BacksUp = true },
        [WorkflowIds.Maintenance] = Rolling with { LockPurpose = "OS maintenance", HasSchedule = true, BacksUp = true },
        [WorkflowIds.Rotation] = Rolling with { BacksUp = true },
        [WorkflowIds.Renewal] = Changing with { HasSchedule = true, ChosenMasters = "Masters", BacksUp = true },
        [WorkflowIds.KeyRotation] = Changing with { UpdatesBucket = true, BacksUp = true },
        [WorkflowIds.WorkerAdd] = Adding with { NotesBaseline = true, TestsNewNodes = true, ReleasesLock = false, BacksUp = true },
        [WorkflowIds.WorkerRemove] = Rolling with { LockPurpose = "the removal of workers", NotesBaseline = true, BacksUp = true },
        [WorkflowIds.WorkerReplace] = Adding with { ChangesOnlyWorkers = true, BacksUp = true },
        [WorkflowIds.MasterReplace] = Adding with { LockPurpose = Replacement.LockPurpose, TestsCluster = true },
        [WorkflowIds.MasterRemove] = Rolling with { LockPurpose = "the removal of masters", TestsCluster = true, BacksUp = true },
        [WorkflowIds.Restore] = Changing with { LockPurpose = "the restore", AddsNodes = true },
        [WorkflowIds.Recovery] = new() { LockPurpose = "the recovery of the masters" },
        [WorkflowIds.WorkerRepair] = new() { LockPurpose = "the repair of a worker", ReleasesLock = true },
        [WorkflowIds.MasterRepair] = new() { LockPurpose = "the repair of a master", ReleasesLock = true },
        [WorkflowIds.DrainCleanup] = Rolling with { LockPurpose = "the cleanup of drains", WaitsForControlPlane = false },

        // A new cluster has no spec when its bootstrap opens.
        [WorkflowIds.CloudResources] = new() { NotesBaseline = true },

        // A soak releases the lock of its upgrade.
        [WorkflowIds.UpgradePrepare] = new() { LockPurpose = ForUpgrade },

        // A recovery that finds no lost master must not wait for a control plane that it cannot repair.
        [WorkflowIds.RecoveryMasters] = Changing with { ReleasesLock = true },

        // Surge nodes must work before the first drain.
        [WorkflowIds.SparesLaunch] = new() { NotesBaseline = true, TestsNewNodes = true, AddsNodes = true },
    };

    public static bool Surround(string workflow) =>
        Turns.ContainsKey(workflow) || Operations.ContainsKey(workflow);

    /// <summary>The innermost first. A copy with another id still names its original.</summary>
    public static IEnumerable<Frame> FramesOf(JsonObject definition)
    {
        var workflow = $"{definition["definitionId"]}";
        if (!Surround(workflow))
            workflow = $"{(definition["customProperties"] as JsonObject)?["safeguardsOf"]}";

        if (Turns.ContainsKey(workflow))
            yield return new Safeguards.Frames.NodeTurn { Id = "Turn", Around = workflow };
        if (Operations.ContainsKey(workflow))
            yield return new OperationFrame { Id = "Operation", Around = workflow };
    }
}
