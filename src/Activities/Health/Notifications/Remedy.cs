namespace Masterplan.Activities.Notifications;

/// <summary>
/// One way out of a problem, as data beside its text. If the case <c>When</c> applies, a person does the work <c>ByHand</c>, or runs the
/// commands in their order. A command is the arguments of <c>masterplan</c>. Words in capitals, such as MASTER, are the person's to fill.
/// </summary>
public sealed record Remedy(string When, string? ByHand, IReadOnlyList<IReadOnlyList<string>> Commands)
{
    public const string Always = "always";
    public const string MachineStopped = "machine-stopped";
    public const string MachineHangs = "machine-hangs";
    public const string UnitFailed = "unit-failed";
    public const string DiskFull = "disk-full";
    public const string WorkerLost = "worker-lost";
    public const string MasterLost = "master-lost";
    public const string TwoMastersLost = "two-masters-lost";
    public const string MostMastersLost = "most-masters-lost";
    public const string EtcdFull = "etcd-full";
    public const string BudgetBlocks = "budget-blocks";
    public const string PullRefused = "pull-refused";
    public const string WebhookDown = "webhook-down";
    public const string QuotaReached = "quota-reached";
    public const string SpecIsWrong = "spec-is-wrong";
    public const string FilesDiffer = "files-differ";
    public const string VersionIsUnwanted = "version-is-unwanted";
    public const string LockIsLeft = "lock-is-left";
    internal const string UpdateIsBad = "update-is-bad";
    internal const string UpdateIsSound = "update-is-sound";
    internal const string WorkflowIsCorrected = "workflow-is-corrected";
    internal const string InputIsWrong = "input-is-wrong";
    internal const string StillFails = "still-fails";
    internal const string AddressChanged = "address-changed";
    internal const string ProgramMissing = "program-missing";
    internal const string LeaseIsStuck = "lease-is-stuck";
    internal const string WorkersAreClosed = "workers-are-closed";
    internal const string ConversionFails = "conversion-fails";
    internal const string RouteIsTaken = "route-is-taken";
    internal const string HeldTwice = "held-twice";
    internal const string ClaimIsUnbound = "claim-is-unbound";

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

    /// <summary>Fills in a word in capitals.</summary>
    public Remedy With(string word, string value) =>
        this with { Commands = [.. Commands.Select(command => command.Select(argument => argument == word ? value : argument).ToList())] };
}
