namespace Masterplan.Simulator.Checks;

/// <summary>docs/reference/simulation.md states each one with its times.</summary>
internal sealed record Promise(string Id, string Text)
{
    public static Promise Quorum { get; } = new("quorum", "No action of Masterplan costs a quorum.");

    public static Promise Leader { get; } = new("leader", "etcd's leader hands over before Masterplan stops it.");

    public static Promise ApiServer { get; } =
        new("api-server", "No action of Masterplan costs the last API server.");

    public static Promise Nodes { get; } =
        new("nodes", "Masterplan takes no more nodes away than the spec allows.");

    public static Promise Workloads { get; } =
        new("workloads", "Workloads stay available, and their disruption budgets hold.");

    public static Promise Requests { get; } =
        new("requests", "Requests through ingress and Services fail only where a plan has announced it.");

    public static Promise Encryption { get; } =
        new("encryption", "With WireGuard, no pod's packet leaves in plain text, and no change of it cuts two nodes apart.");

    public static Promise Lock { get; } =
        new("lock", "No node is disrupted while somebody else holds the lock.");

    public static Promise Replica { get; } =
        new("replica", "No run takes the last working replica while its successor cannot start.");

    public static Promise Data { get; } =
        new("data", "No acknowledged write or volume is lost, unless an accepted plan named the loss.");

    public static Promise Foreign { get; } = new("foreign", "Nothing foreign is touched.");

    public static Promise Stop { get; } = new("stop", "A no that nothing handles stops its run.");

    public static Promise Drawing { get; } = new("drawing", "A workflow runs as it is drawn, and within its limits.");

    public static Promise Successor { get; } = new("successor", "No software is stopped before its successor can work.");

    public static Promise Secrets { get; } = new("secrets", "No pasted password reaches the stored spec.");

    public static Promise Rights { get; } =
        new("rights", "A key changes only its own clusters, and nothing after its creator has left.");

    public static Promise Answer { get; } =
        new("answer", "A repeated request starts nothing, and another request never gets its answer.");

    public static Promise Calendar { get; } =
        new("calendar", "Nothing unattended disrupts in a freeze or outside a window.");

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
        new("way-back", "A node whose change has begun returns without the cloud and the bucket.");

    public static Promise Once { get; } = new("once", "A user's command runs once on each node.");

    public static Promise Hooks { get; } =
        new("hooks", "Once a turn's first hook has begun, its second follows.");

    public static Promise Care { get; } = new("care", "Every failed node is repaired or notified.");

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
        new("records", "Old records never win: the newest keys and the last good backup always exist.");

    public static Promise Billing { get; } = new("billing", "After the teardown, nothing is billed.");
}

internal sealed record Violation(Promise Promise, string How, DateTimeOffset Time);
