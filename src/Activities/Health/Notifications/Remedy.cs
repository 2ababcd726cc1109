using System.ComponentModel;

namespace Masterplan.Activities.Health.Notifications;

/// <summary>
/// One way out of a problem, as data beside its text. If the case <c>When</c> applies, a person does the work <c>ByHand</c>, or runs the
/// commands in their order. A command is the arguments of <c>masterplan</c>. Words in capitals, such as MASTER, are the person's to fill.
/// </summary>
internal sealed record Remedy(string When, string? ByHand, IReadOnlyList<IReadOnlyList<string>> Commands)
{
    [Description("no earlier remedy with commands applies")]
    public const string Always = "always";

    [Description("an instance is powered off")]
    public const string MachineStopped = "machine-stopped";

    [Description("an instance runs, but does not answer")]
    public const string MachineHangs = "machine-hangs";

    [Description("a node has a failed unit or static pod")]
    public const string UnitFailed = "unit-failed";

    [Description("a node's disk is full")]
    public const string DiskFull = "disk-full";

    [Description("a worker does not come back")]
    public const string WorkerLost = "worker-lost";

    [Description("a minority of the masters does not come back")]
    public const string MasterLost = "master-lost";

    [Description("two of five masters do not come back")]
    public const string TwoMastersLost = "two-masters-lost";

    [Description("half of the masters or more do not come back")]
    public const string MostMastersLost = "most-masters-lost";

    [Description("etcd is full, and refuses changes")]
    public const string EtcdFull = "etcd-full";

    [Description("a PodDisruptionBudget refuses an eviction")]
    public const string BudgetBlocks = "budget-blocks";

    [Description("a moved pod cannot pull its image")]
    public const string PullRefused = "pull-refused";

    [Description("a webhook or APIService has no backend")]
    public const string WebhookDown = "webhook-down";

    [Description("the account's quota is used up")]
    public const string QuotaReached = "quota-reached";

    [Description("the message names a value of the spec")]
    public const string SpecIsWrong = "spec-is-wrong";

    [Description("a node differs from the spec")]
    public const string FilesDiffer = "files-differ";

    [Description("you want the previous version of Kubernetes back")]
    public const string VersionIsUnwanted = "version-is-unwanted";

    [Description("a lock's holder has ended")]
    public const string LockIsLeft = "lock-is-left";

    [Description("a node's pods stay cut off, and no working node has its version of Flatcar")]
    internal const string UpdateIsBad = "update-is-bad";

    [Description("an update of Flatcar was not the reason why a node failed after its reboot")]
    internal const string UpdateIsSound = "update-is-sound";

    [Description("the newer version of the workflow corrects the failed step")]
    internal const string WorkflowIsCorrected = "workflow-is-corrected";

    [Description("an input of the run has a wrong value")]
    internal const string InputIsWrong = "input-is-wrong";

    [Description("the earlier remedies have not helped")]
    internal const string StillFails = "still-fails";

    [Description("an instance has another address than Masterplan has recorded")]
    internal const string AddressChanged = "address-changed";

    [Description("a node lacks a program that a test needs")]
    internal const string ProgramMissing = "program-missing";

    [Description("no master renews the lease of the controller manager or the scheduler")]
    internal const string LeaseIsStuck = "lease-is-stuck";

    [Description("every worker is cordoned or tainted")]
    internal const string WorkersAreClosed = "workers-are-closed";

    [Description("the conversion webhook of a CRD does not answer")]
    internal const string ConversionFails = "conversion-fails";

    [Description("two Ingresses claim the same host and path")]
    internal const string RouteIsTaken = "route-is-taken";

    [Description("an address or a port of a node has two holders")]
    internal const string HeldTwice = "held-twice";

    [Description("a PVC has no volume")]
    internal const string ClaimIsUnbound = "claim-is-unbound";

    [Description("an Ingress, a route or a Service refers to something that is missing or wrong")]
    internal const string ObjectIsUnserved = "object-is-unserved";

    [Description("an admission policy cannot be evaluated")]
    internal const string PolicyIsBroken = "policy-is-broken";

    public static Remedy StartMachine { get; } = Work(MachineStopped, "Start the instance in Exoscale's portal.");

    internal static Remedy RestartMachine { get; } = Work(MachineHangs, "Restart the instance in Exoscale's portal.");

    internal static Remedy RepairUnit { get; } = Work(UnitFailed, "Repair the unit or static pod that does not run.");

    /// <summary>Masterplan cannot know whether a silent machine is lost or only out of its reach.</summary>
    internal static Remedy DeleteMachine(string when) =>
        Work(when, "Stop the lost instance in Exoscale's portal, detach its volumes, and delete it.");

    /// <summary>A replacement launches the masters that are deleted too, and waits for all others.</summary>
    internal static Remedy DeleteLostMasters { get; } = DeleteMachine(TwoMastersLost);

    /// <summary>A restore launches masters in the place of deleted ones, and waits for all others.</summary>
    internal static IReadOnlyList<Remedy> OfLostMasters(string cluster, string when) =>
        [StartMachine, RestartMachine, DeleteMachine(when), Run(when, $"restore {cluster}")];

    internal static IReadOnlyList<Remedy> OfLostQuorum(string cluster) =>
        [StartMachine, RestartMachine, Run(MostMastersLost, $"recover {cluster}")];

    public static Remedy Work(string when, string byHand) => new(when, byHand, []);

    /// <summary>Spaces separate the arguments of each command.</summary>
    public static Remedy Run(string when, params IEnumerable<string> commands) =>
        new(when, null, [.. commands.Select(command => command.Split(' '))]);
}
