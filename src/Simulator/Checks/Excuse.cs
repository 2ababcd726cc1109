namespace Masterplan.Simulator.Checks;

/// <summary>A case in which a check lets pass what its promise forbids.</summary>
internal sealed record Excuse(string Name, string Reason)
{
    public static Excuse FailedMaster { get; } =
        new("failed-master", "The master that went away had failed, or another one failed in the 30 seconds before.");

    public static Excuse AcceptedAbsence { get; } =
        new("accepted-absence", "A person's command names the node's absence: a removal, a restore, or a recovery without an API.");

    public static Excuse CutOffWorker { get; } =
        new("cut-off-worker", "A worker that is cut off serves nobody, so its cordon takes nothing away.");

    public static Excuse RepairedBeforeGate { get; } =
        new("repaired-before-gate", "A bootstrap has undone a runbook's bad command on a worker, so the gate has rightly passed it.");

    public static Excuse AlreadyDown { get; } =
        new("already-down", "A program that was down before a recovery began restarts at once, beside that of a working node.");

    public static Excuse ForecastBesideFailure { get; } =
        new("forecast-beside-failure", "A forecast knows neither the pods of a failed node nor those of a backup.");

    public static Excuse AttendedRun { get; } =
        new("attended-run", "A person has started or steered the run in the last 12 hours.");

    public static Excuse Rollback { get; } =
        new("rollback", "A rollback never waits for the calendar, and neither does the repair that finishes it.");

    public static Excuse UrgentRenewal { get; } =
        new("urgent-renewal", "A certificate expires within a week, which would stop the cluster.");

    public static Excuse RenewalBesideReboot { get; } = new(
        "renewal-beside-reboot",
        "No certificate may expire, so a renewal restarts masters beside one that an idle reboot has only drained.");

    public static Excuse BegunWork { get; } =
        new("begun-work", "Work continues up to four hours after its last disruption or an outage.");

    public static Excuse WorkWithoutWindow { get; } = new(
        "work-without-window", "The repair of a master, an upgrade after its soak and a trigger of the spec wait only for freezes.");

    public static Excuse PersonsCordon { get; } =
        new("persons-cordon", "A node that a person has cordoned is not repaired, so its time to be repaired begins with the uncordon.");

    public static Excuse GatheredDns { get; } =
        new("gathered-dns", "A user's workflow beside the operation has gathered CoreDNS on one node.");

    public static Excuse KeptDisks { get; } =
        new("kept-disks", "A person has cancelled the replacement of disks for good, and a cleanup removes only its surge nodes.");

    public static Excuse RemovedMaster { get; } =
        new("removed-master", "A master that has left etcd and the spec is no survivor, so a recovery may return to its backup.");

    public static Excuse PassingObstacle { get; } =
        new("passing-obstacle", "A fault that ends by itself may stop a dry run, and let the run pass.");

    public static Excuse UnreachedPlace { get; } =
        new("unreached-place", "A run may change more on the nodes and in the API that its plan reports as unreached.");

    public static Excuse StoppedMaster { get; } = new(
        "stopped-master", "The plan warns that a stopped master may be replaced. That changes files on all nodes, but no other machine.");

    public static Excuse FailingWorker { get; } = new(
        "failing-worker", "A worker stays Ready for a while after its failure. The plan cordons it as cut off, and the run finds it down.");

    public static Excuse LateSpares { get; } =
        new("late-spares", "The plan warns that more surge nodes start if the quota has room later.");

    public static Excuse Bookkeeping { get; } = new(
        "bookkeeping", "Reboot locks, taints, etcd's free space, old snapshots and freed volumes depend on the moment of their step.");

    public static Excuse RestoredObjects { get; } =
        new("restored-objects", "A restore finds the objects of its backup, which its plan cannot read.");

    public static Excuse MovedPods { get; } =
        new("moved-pods", "The scheduler chooses the nodes of evicted and waiting pods, and so their later evictions and surge pods.");

    public static Excuse MissedPeer { get; } =
        new("missed-peer", "A node that was away while a machine joined lacks that machine's WireGuard key until it has caught up.");

    public static IReadOnlyList<Excuse> All { get; } =
        [.. typeof(Excuse).GetProperties().Where(one => one.PropertyType == typeof(Excuse)).Select(one => (Excuse)one.GetValue(null)!)];
}

/// <summary>The excuses that a history has needed.</summary>
internal sealed class Excuses
{
    public HashSet<Excuse> Used { get; } = [];

    /// <summary>Call this only for something that would break a promise without the excuse.</summary>
    public bool Allow(Excuse excuse, bool applies = true)
    {
        if (applies)
            Used.Add(excuse);
        return applies;
    }
}
