namespace Masterplan.Bench.Mutants;

/// <summary>
/// The mutants that do no harm, each with the guard that does the work of the missing step.
/// </summary>
internal static class OtherGuards
{
    private static readonly Dictionary<string, string[]> Mutants = new()
    {
        ["The opening takes the lock if the drawing does not."] =
        [
            "cluster-recovery/TakeLock", "cluster-restore/TakeLock", "cluster-rollback/TakeLock",
            "drain-cleanup/TakeLock", "worker-repair/TakeLock", "master-repair/TakeLock",
        ],
        ["The step that stops the node makes up for the missing drain or lock."] =
            ["node-reboot/Turn.Drain", "node-reboot/Turn.RebootLock", "node-remove/Turn.LastDrain"],
        ["'Remove masters' waits for the same members, and a drain spares the last API server."] =
            ["master-remove/StayingHealthy"],
        ["The lock in the next step waits for the cancelled run."] = ["drain-cleanup/OthersEnded"],
        ["The turn or the ending waits until the node is Ready, and its units and static pods run."] =
        [
            "bootstrap-join-workers/PodsRun", "node-upgrade/NodeReady", "node-upgrade/EtcdBack",
            "rotation-node/PodsRun", "master-update-nodes/NodesReady", "master-wait/InfraHealthy",
            "master-wait/EtcdHealthy", "master-wait/ApiServerBack", "master-replace/MasterBack",
        ],
        ["The turn begins only if the other members have a quorum."] = ["node-upgrade/EtcdHealthy"],
        ["A gate has just checked the masters."] = ["rotation-stage/ControlPlaneHealthy"],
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
