using System.ComponentModel;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Why a step waits or has failed. Incidents store the code and the detail, so no code may change.</summary>
internal closed record Cause(string Code, string? Detail = null)
{
    /// <summary>The step cannot finish without this node.</summary>
    public closed record OfNode(string Code, string Node) : Cause(Code);

    public static Cause AllMasters => new MasterAway { NeedsAll = true };

    /// <summary>The machine does not return to its place, however long a step waits for it.</summary>
    public bool IsLasting => this is MachineDeleted or QuorumLost or MachineMoved or MemberMoved;

    [Description("the instance of a node is powered off")]
    public sealed record MachineStopped(string Node) : OfNode("machine-stopped", Node);

    [Description("the instance of a node is deleted")]
    public sealed record MachineDeleted(string Node) : OfNode("machine-deleted", Node);

    [Description("the instance of a node runs, but does not answer")]
    public sealed record MachineSilent(string Node) : OfNode("machine-silent", Node);

    [Description("the instance of a node has another address than Masterplan has recorded")]
    public sealed record MachineMoved(string Node) : OfNode("machine-moved", Node);

    [Description("a master has another address than the one by which etcd knows it")]
    public sealed record MemberMoved(string Node) : OfNode("member-moved", Node);

    [Description("half of the masters or more are deleted")]
    public sealed record QuorumLost(string Node) : OfNode("quorum-lost", Node);

    [Description("this host cannot connect to a node")]
    public sealed record NodeUnreachable(string Node) : OfNode("node-unreachable", Node);

    [Description("a node's kubelet, or one of its units or static pods, does not run")]
    public sealed record NodeNotReady(string Node) : OfNode("node-not-ready", Node);

    [Description("a node has no instance")]
    public sealed record NotLaunched(string Node) : OfNode("not-launched", Node);

    [Description("a node is not registered with Kubernetes")]
    public sealed record NotRegistered(string Node) : OfNode("not-registered", Node);

    [Description("another process holds a port of etcd")]
    public sealed record EtcdPortBusy(string Node) : OfNode("etcd-port-busy", Node);

    [Description("a node lacks a program that the step needs, or the program does not work")]
    public sealed record ProgramMissing(string Node) : OfNode("program-missing", Node);

    [Description("another run or a machine holds the disruption lock or the reboot lock")]
    public sealed record LockHeld(string Holder) : Cause("lock-held", Holder);

    [Description("an operation that the step has started is suspended, or has not ended")]
    public sealed record OperationOpen(string Run) : Cause("operation-open", Run);

    [Description("an input of the run has a wrong value")]
    public sealed record WrongRunInput(string Input) : Cause("run-input", Input);

    [Description("the workflow has a wrong value in an input of the step")]
    public sealed record WrongStepInput(string Input) : Cause("step-input", Input);

    [Description("a variable or an earlier step gives the step a wrong value")]
    public sealed record WrongEarlierValue(string Input) : Cause("earlier-step", Input);

    [Description("the bastion does not answer")]
    public sealed record BastionUnreachable() : Cause("bastion-unreachable");

    [Description("the bastion shows another host key, or refuses the login")]
    public sealed record BastionRefuses() : Cause("bastion-refuses");

    [Description("the spec's new route to the nodes does not work")]
    public sealed record RouteFails() : Cause("route-fails");

    [Description("a command or a change fails on a node")]
    public sealed record NodeRefuses() : Cause("node-refuses");

    [Description("the first instance of a template has never answered")]
    public sealed record NeverAnswered() : Cause("never-answered");

    [Description("the version of Flatcar lacks a program that every node needs")]
    public sealed record UnfitImage() : Cause("unfit-image");

    [Description("a node lacks the files of a rotation's current stage")]
    public sealed record MissedStage() : Cause("missed-stage");

    [Description("the node still has pods that must be evicted first")]
    public sealed record NotDrained() : Cause("not-drained");

    [Description("a binary, an image or an update cannot be downloaded")]
    public sealed record DownloadFails() : Cause("download-fails");

    [Description("the step may not continue while a master, etcd member or API server is down")]
    public sealed record MasterAway() : Cause("master-away")
    {
        /// <summary>Otherwise, the step needs a quorum without its own node.</summary>
        public bool NeedsAll { get; init; }
    }

    [Description("etcd has no quorum, or refuses a request")]
    public sealed record EtcdUnhealthy() : Cause("etcd-unhealthy");

    [Description("etcd is full, and refuses changes")]
    public sealed record EtcdFull() : Cause("etcd-full");

    [Description("no API server answers")]
    public sealed record ApiUnavailable() : Cause("api-unavailable");

    [Description("the API server refuses a request")]
    public sealed record ApiRefuses() : Cause("api-refuses");

    [Description("an admission webhook has no backend")]
    public sealed record WebhookDown() : Cause("webhook-down");

    [Description("the step waits for a healthy cluster")]
    public sealed record ClusterUnhealthy() : Cause("cluster-unhealthy");

    [Description("an upgrade or a rollback has blockers")]
    public sealed record UpgradeBlocked() : Cause("upgrade-blocked");

    [Description("the cluster does not pass a gate")]
    public sealed record GateFails() : Cause("gate-fails");

    [Description("pods do not start, or an object does not reach its state")]
    public sealed record PodsNotReady() : Cause("pods-not-ready");

    [Description("a manifest or chart cannot be applied")]
    public sealed record ApplicationFails() : Cause("application-fails");

    [Description("continuing would interrupt a workload")]
    public sealed record WorkloadAtRisk() : Cause("workload-at-risk");

    [Description("another program resets the replicas of a Deployment")]
    public sealed record ReplicasReset() : Cause("replicas-reset");

    [Description("a restore test or an upgrade trial cannot run")]
    public sealed record RestoreTestFails() : Cause("restore-test-fails");

    [Description("Exoscale refuses the API key")]
    public sealed record CloudCredentials() : Cause("cloud-credentials");

    [Description("Exoscale fails or does not answer")]
    public sealed record CloudUnavailable() : Cause("cloud-unavailable");

    [Description("Exoscale refuses a request, or does not finish an operation")]
    public sealed record CloudRefuses() : Cause("cloud-refuses");

    [Description("a teardown has left resources in the account")]
    public sealed record ResourcesLeft() : Cause("resources-left");

    [Description("the bucket does not answer, or refuses a request")]
    public sealed record BucketFails() : Cause("bucket-fails");

    [Description("a rotation keeps the old keys, because the bucket does not take the new ones")]
    public sealed record KeysNotCopied() : Cause("keys-not-copied");

    [Description("another copy of the database has a newer state of the cluster")]
    public sealed record StaleState() : Cause("stale-state");

    [Description("the key ring cannot decrypt a stored secret")]
    public sealed record SecretUnreadable() : Cause("secret-unreadable");

    [Description("a webhook does not accept a notification")]
    public sealed record NotificationFails() : Cause("notification-fails");

    [Description("another run has to end first")]
    public sealed record RunInTheWay() : Cause("run-in-the-way");

    [Description("a plan was not approved")]
    public sealed record NotApproved() : Cause("not-approved");

    [Description("somebody has rejected an upgrade after its soak")]
    public sealed record UpgradeRejected() : Cause("upgrade-rejected");

    [Description("a hook has failed")]
    public sealed record HookFails() : Cause("hook-fails");

    [Description("a called workflow has failed")]
    public sealed record ChildFails() : Cause("child-fails");

    [Description("a step has a bad outcome that the workflow does not handle")]
    public sealed record StepFails() : Cause("step-fails");

    [Description("the workflow stops or fails on purpose")]
    public sealed record OnPurpose() : Cause("on-purpose");

    [Description("the workflow lacks a step that this one needs")]
    public sealed record MissingStep() : Cause("missing-step");

    [Description("the workflow uses an activity of your own that this host has not loaded")]
    public sealed record ActivityMissing(string Type) : Cause("activity-missing", Type);

    [Description("an activity of your own has failed")]
    public sealed record OwnActivityFails() : Cause("own-activity-fails");

    [Description("an expression cannot be evaluated")]
    public sealed record WrongExpression() : Cause("wrong-expression");

    [Description("the spec or an option of the operation has a wrong value")]
    public sealed record WrongConfiguration() : Cause("wrong-configuration");

    [Description("a step of your workflow refuses a value of the spec")]
    public sealed record WrongSpecValue() : Cause("spec");

    [Description("a step refuses a value whose origin is not known")]
    public sealed record WrongValue() : Cause("unknown");

    [Description("the run has reached its time limit")]
    public sealed record RunTimedOut() : Cause("run-timed-out");

    [Description("the run has reached a limit of steps or calls")]
    public sealed record RunTooLong() : Cause("run-too-long");

    [Description("only the message has the cause")]
    public sealed record Other() : Cause("other");
}
