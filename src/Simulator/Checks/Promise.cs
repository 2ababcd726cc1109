namespace Masterplan.Simulator.Checks;

/// <summary>An invariant. contributing/simulator.md has the exact conditions of each.</summary>
internal sealed record Promise(string Id, string Text)
{
    public static Promise Quorum { get; } = new("quorum", "Masterplan never causes etcd to lose its quorum.");

    public static Promise Leader { get; } = new("leader", "etcd's leader hands over before Masterplan stops it.");

    public static Promise ApiServer { get; } =
        new("api-server", "Masterplan never stops the last of several API servers.");

    public static Promise Nodes { get; } =
        new("nodes", "Masterplan disrupts no more nodes at once than the spec allows.");

    public static Promise Workloads { get; } =
        new("workloads", "Workloads stay available, and their disruption budgets hold.");

    public static Promise Requests { get; } =
        new("requests", "Requests through ingress and Services fail only where a plan has announced it.");

    public static Promise Encryption { get; } =
        new("encryption", "With WireGuard, pod traffic is never sent in plain text, and no change disconnects two nodes.");

    public static Promise Lock { get; } =
        new("lock", "No node is disrupted while somebody else holds the lock.");

    public static Promise Replica { get; } =
        new("replica", "No run evicts the last working replica while its successor cannot start.");

    public static Promise Data { get; } =
        new("data", "No acknowledged write or volume is lost, unless an accepted plan named the loss.");

    public static Promise Foreign { get; } = new("foreign", "Other people's resources are never changed.");

    public static Promise Stop { get; } = new("stop", "An unhandled refusal or expired approval stops its run.");

    public static Promise Drawing { get; } = new("drawing", "A workflow runs as it is drawn, and within its limits.");

    public static Promise Successor { get; } = new("successor", "No software is stopped before its successor can work.");

    public static Promise Secrets { get; } = new("secrets", "No pasted password reaches the stored spec.");

    public static Promise Rights { get; } =
        new("rights", "An API key changes only its own clusters, and stops working when it is revoked.");

    public static Promise Answer { get; } =
        new("answer", "A repeated request starts nothing, and another request never gets its answer.");

    public static Promise Calendar { get; } =
        new("calendar", "Unattended runs disrupt no node in a freeze or outside a window.");

    public static Promise Rejection { get; } = new("rejection", "No node is upgraded after a rejection.");

    public static Promise Success { get; } =
        new("success", "A run or a check reports success if, and only if, it has reached its goal.");

    public static Promise Plan { get; } = new("plan", "An undisturbed run makes the changes that its plan has named.");

    public static Promise Status { get; } =
        new("status", "The status does not keep saying healthy while the cluster is not.");

    public static Promise Cause { get; } =
        new("cause", "Failing traffic is blamed on the right node and part, for as long as it fails.");

    public static Promise Gate { get; } = new("gate", "A bad change stops at its first node.");

    public static Promise WayBack { get; } =
        new("way-back", "A node whose change has begun returns to service even if the cloud or the bucket is down.");

    public static Promise Once { get; } = new("once", "A user's command runs once on each node.");

    public static Promise Hooks { get; } =
        new("hooks", "Once a hook's 'before' workflow has begun, its 'after' workflow follows.");

    public static Promise Care { get; } = new("care", "Every failed node is repaired or reported.");

    public static Promise Outage { get; } = new("outage", "An outage of the server is reported.");

    public static Promise Recovery { get; } =
        new("recovery", "The remedies lead back to the spec, and nothing temporary stays.");

    public static Promise Backups { get; } = new("backups", "Backups are fresh.");

    public static Promise Certificates { get; } = new("certificates", "No certificate expires.");

    public static Promise Updates { get; } =
        new("updates", "Reboots and good patches happen in their windows.");

    public static Promise Takeover { get; } =
        new("takeover", "A new host takes the cluster over from the bucket.");

    public static Promise WayOut { get; } =
        new("way-out", "The owner can leave with the cluster's keys, and `forget` touches nothing.");

    public static Promise Records { get; } =
        new("records", "Stale state never overwrites newer state: the newest keys and the last good backup always exist.");

    public static Promise Billing { get; } = new("billing", "After the teardown, nothing is billed.");
}

internal sealed record Violation(Promise Promise, string How, DateTimeOffset Time);
