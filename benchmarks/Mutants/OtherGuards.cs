namespace Masterplan.Bench.Mutants;

/// <summary>
/// The mutants that do no harm, each with the guard that does the work of the missing step.
/// </summary>
internal static class OtherGuards
{
    private static readonly Dictionary<string, string[]> Mutants = new()
    {
        ["The child workflow takes the lock before it drains a node."] =
        [
            "cluster-upgrade/TakeLock", "drain-cleanup/TakeLock", "master-remove/TakeLock",
            "master-replace/TakeLock", "os-maintenance/TakeLock",
        ],
        ["'Change control plane' takes the lock itself, and so does the child that drains."] =
            ["cluster-rollback/TakeLock", "upgrade-soak/TakeLock"],
        ["'Remove masters' waits for the same members, and a drain spares the last API server."] =
            ["master-remove/StayingHealthy"],
        ["Each shipped parent holds the lock already."] =
            ["master-withdraw/HoldLock", "node-reboot/HoldLock", "node-upgrade/HoldLock"],
        ["The arbiter admits the run only beside resting runs, and the child that drains takes the lock."] =
            ["cluster-recovery/TakeLock", "worker-repair/TakeLock"],
        ["The lock in the next step waits for the cancelled run."] = ["drain-cleanup/OthersEnded"],
        ["'Reboot node' waits until both etcd clusters have a quorum without its master."] =
            ["node-reboot/InfraHealthy", "node-reboot/EtcdHealthy"],
        ["The gate that follows waits until the node is Ready, and its units and static pods run."] =
        [
            "bootstrap-join-workers/PodsRun", "node-reboot/MasterBack", "node-reboot/NodesReady",
            "node-upgrade/NodeReady", "rotation-node/PodsRun", "rotation-node/MasterBack",
            "rotation-node/Ready", "master-update-nodes/NodesReady", "master-wait/InfraHealthy",
            "master-wait/EtcdHealthy", "master-wait/ApiServerBack", "master-replace/MasterBack",
            "node-upgrade/EtcdBack",
        ],
        ["A gate has just checked the masters."] =
        [
            "master-remove/ControlPlaneHealthy", "master-replace/ControlPlaneHealthy",
            "rotation-stage/ControlPlaneHealthy",
        ],
        ["These steps restart no member of that etcd, and the end of the upgrade waits for all members."] =
            ["node-upgrade/InfraHealthy", "upgrade-soak/ControlPlaneHealthy"],
        ["The next step that needs etcd or the API is retried until they answer."] =
        [
            "bootstrap-control-plane/InfraQuorum", "bootstrap-control-plane/EtcdQuorum",
            "bootstrap-control-plane/ApiServersReady", "restore-control-plane/ApiServersReady",
        ],
        ["'Launch node' orders no second machine before the first has answered."] =
            ["bootstrap-first-master/FirstContact"],
        ["It only saves time. After half a restore, the wait for all members stops the run."] =
            ["master-configure/Previous"],
        ["The bootstrap at the end of a restore waits for the whole control plane."] =
            ["restore-control-plane/InfraHealthy", "restore-control-plane/EtcdHealthy"],
    };

    public static string? Of(string mutant) =>
        Mutants.FirstOrDefault(guard => guard.Value.Contains(mutant)).Key;
}
