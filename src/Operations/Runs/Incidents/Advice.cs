using Masterplan.Activities.Cloud;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Lifecycle;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.FirstContact;
using Masterplan.Activities.Notifications;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>The advice for each kind of incident, as text and as data.</summary>
internal sealed record Advice(string Text, params IReadOnlyList<Remedy> Ways)
{
    public const string Name = "NAME";
    public const string Run = "RUN";
    public const string Cancel = $"runs cancel {Run}";
    public const string Retry = $"runs retry {Run}";

    private const string SkipContinues = "A skip continues without the step.";

    private static readonly Remedy MakeRoom = Remedy.Work(Remedy.DiskFull, "Make room on the node's disk.");
    private static readonly Remedy RelaxBudget = Remedy.Work(
        Remedy.BudgetBlocks, "Add a replica, or relax the PodDisruptionBudget.");
    private static readonly Remedy RepairWebhook = Remedy.Work(
        Remedy.WebhookDown, "Repair or delete the webhook.");
    public static readonly Remedy Compact = Remedy.Run(Remedy.EtcdFull, $"compact {Name}", Retry);
    private static readonly Remedy BootstrapSpec = Remedy.Run(
        Remedy.SpecIsWrong, Cancel, $"bootstrap {Name} --spec FILE");
    public static readonly Remedy ApplySpec = Remedy.Run(Remedy.SpecIsWrong, Cancel, $"apply {Name} --spec FILE");
    private static readonly Remedy RollBack = Remedy.Run(Remedy.VersionIsUnwanted, $"rollback {Name}");
    private static readonly Remedy[] BringBack =
        [Remedy.StartMachine, Remedy.RestartMachine, Remedy.RepairUnit];

    private static readonly Remedy ReplaceMaster = Remedy.Run(
        Remedy.MasterLost, $"master-replace {Name} MASTER", Retry);

    private static readonly Advice SilentNode = new(
        "Start a stopped instance, and restart one that hangs. "
        + $"Replace a lost master with `masterplan master-replace {Name} MASTER`. "
        + "If no repair replaces a lost worker, "
        + $"delete its instance, cancel this run and run `masterplan bootstrap {Name}`.",
        Remedy.StartMachine, Remedy.RestartMachine, Remedy.DeleteLostMasters, ReplaceMaster,
        Remedy.DeleteMachine(Remedy.WorkerLost), Remedy.Run(Remedy.WorkerLost, Cancel, $"bootstrap {Name}"));

    private static readonly Advice Machines = new(
        "Check in Exoscale's portal that the instance runs, and that `operatorCidrs` allow this host. "
        + $"`masterplan doctor {Name}` tries the way to each node. {SilentNode.Text}",
        SilentNode.Ways);

    private static readonly Advice Services = new(
        "Repair the unit or static pod that the message names. "
        + $"`masterplan logs {Name} NODE UNIT` shows more. "
        + $"To restore its files, cancel this run and run `masterplan bootstrap {Name}`.",
        Remedy.RepairUnit, Remedy.Run(Remedy.FilesDiffer, Cancel, $"bootstrap {Name}"));

    private static readonly Advice NodeOrService = new(
        $"{SilentNode.Text} {Services.Text}", [.. SilentNode.Ways, .. Services.Ways]);

    public static readonly Advice Members = new(
        $"`masterplan status {Name}` shows the etcd members. "
        + "Start a stopped master or member, and restart one that hangs. "
        + $"For a lost master, run `masterplan master-replace {Name} MASTER`, or `masterplan recover {Name}` "
        + "if most are lost. If two of five are, delete their instances first. "
        + $"If etcd is full, run `masterplan compact {Name}`.",
        Remedy.StartMachine,
        Remedy.RestartMachine,
        Remedy.RepairUnit,
        Remedy.DeleteLostMasters,
        Compact,
        ReplaceMaster,
        Remedy.Run(Remedy.MostMastersLost, $"recover {Name}"));

    /// <summary>A run that is itself replacing a master keeps another replacement from starting.</summary>
    public static readonly Advice NeededMaster = new(
        "Start the other master, member or API server that is away. "
            + $"If that master is lost, cancel this run and run `masterplan master-replace {Name} MASTER`, "
            + $"or `masterplan recover {Name}` if most are lost.",
        [
            .. BringBack,
            Compact,
            Remedy.Run(Remedy.MasterLost, Cancel, $"master-replace {Name} MASTER"),
            Remedy.Run(Remedy.MostMastersLost, $"recover {Name}"),
        ]);

    private static readonly Advice Api = new(
        $"`masterplan status {Name}` shows whether an API server and etcd answer. "
        + "If they do, repair or delete the webhook, policy or object that the message names. "
        + $"If etcd is full, run `masterplan compact {Name}`.",
        RepairWebhook, Compact);

    public static readonly Advice Cloud = new(
        "Check the resource, the account's quota and the API key's role in Exoscale's portal, "
        + "and https://exoscalestatus.com for an outage.",
        Remedy.Work(Remedy.QuotaReached, "Ask Exoscale for a higher quota."));

    private const string Bucket = "Check that the bucket exists and answers, "
        + "and that this host has a key for it.";

    public static readonly Advice KeysNotCopied = Bucket + " If it is gone for good, cancel this run, and change backup.bucket.";

    public static readonly Advice Drain = new(
        "If a PodDisruptionBudget refuses, add a replica or relax the budget. "
        + "If a webhook would lose its last backend, add a replica or exempt its namespace. "
        + "If a pod does not end, `kubectl describe pod` shows its finalizers and grace period. "
        + "If the node's kubelet or static pods do not start, repair what their errors name.",
        RelaxBudget, RepairWebhook, Remedy.RepairUnit);

    private const string Downloads = "Check that the nodes and this host reach the registries, "
        + "or the mirror of the spec. "
        + $"`masterplan artifacts list {Name}` shows what they must serve.";

    /// <summary>The end of a sentence about a wrong spec.</summary>
    private const string BootstrapAgain = $"cancel this run and run `masterplan bootstrap {Name} --spec FILE` with the corrected file.";

    private const string ApplyAgain = "repeat `masterplan apply` with the corrected file, which replaces this run.";

    private static readonly Advice Spec = new(
        $"Correct the listed values. If they are in the spec, {BootstrapAgain}", BootstrapSpec);

    private static readonly Advice Applications = new(
        "Repair what the message names; "
        + "`kubectl describe` shows why a pod does not start or an object does not end. "
        + $"If the manifest or chart is wrong, {BootstrapAgain} "
        + "If it needs a port or volume of an object that has left the spec, "
        + "first apply a spec that has neither.",
        BootstrapSpec);

    public static readonly Advice RepeatRotation = new(
        $"Cancel this run. `masterplan status {Name}` then names the command that continues the rotation.",
        Remedy.Run(Remedy.Always, Cancel))
    {
        EndsRun = true,
    };

    public static readonly Advice MissingMachine = new(
        $"Cancel this run, and launch the missing machine with `masterplan bootstrap {Name}`. "
        + "Then repeat the command.",
        Remedy.Run(Remedy.Always, Cancel, $"bootstrap {Name}"))
    {
        EndsRun = true,
    };

    public static readonly Advice MissingNode = new(
        $"Cancel this run, and register the node again with `masterplan bootstrap {Name}`. Then repeat the command.",
        Remedy.Run(Remedy.Always, Cancel, $"bootstrap {Name}"))
    {
        EndsRun = true,
    };

    public static readonly Advice BusyPort = new(
        $"End the process that holds the port; `masterplan ssh {Name} NODE` logs in to the node. "
        + "A server then continues the run by itself, and without one you retry it.",
        Remedy.RepairUnit);

    public static readonly Advice MissingProgram = new(
        $"{ProgramRule.Restore} `masterplan ssh {Name} NODE` logs in to the node.",
        Remedy.Work(Remedy.ProgramMissing, ProgramRule.Restore));

    public static readonly Advice NotApproved =
        "The plan was not approved. To be asked again, repeat the command. "
        + $"`masterplan status {Name}` shows whether the run has left something to roll back.";

    public static readonly Advice OnPurpose = new(
        "The workflow stops here on purpose. "
        + "Remove the cause that its message names, then skip this step or cancel the run.",
        Remedy.Run(Remedy.Always, Cancel));

    public static readonly Dictionary<string, Advice> OfFaults = new(StringComparer.Ordinal)
    {
        [nameof(Activities.Applications.ApplicationFailedException)] = Applications,
        [nameof(Activities.Upgrades.UpgradeRejectedException)] = new(
            $"Take the upgrade back with `masterplan rollback {Name}`, or decide to be asked again.",
            RollBack),
        [nameof(Activities.Gates.GateException)] = new(
            "Repair what the message names, or take the change back: "
            + $"an upgrade with `masterplan rollback {Name}`, "
            + "and a spec by cancelling this run and applying the old one.",
            Remedy.RepairUnit, RepairWebhook, RollBack)
        {
            SkipText = "To accept the problem, skip this step.",
        },
        [nameof(Activities.Hooks.HookException)] = new(
            "Remove the cause that the message names, or publish a corrected workflow for the hook. "
            + "A retry runs the hook again.")
        {
            SkipText = "A skip continues without it.",
        },
        [nameof(Activities.Drains.WorkloadException)] = new(
            "Remove the cause that the message names; `kubectl describe pod` shows more.",
            Remedy.Work(Remedy.PullRefused, "Correct the image, or the login of its registry."),
            Remedy.StartMachine,
            Remedy.RestartMachine,
            RepairWebhook,
            RollBack)
        {
            SkipText = "To accept that this run interrupts the named workloads, use `runs skip` instead of a retry. "
                + "The run then still drains and changes each node.",
        },
        [nameof(Activities.Runbooks.RunbookException)] = new(
            "Remove the cause that the message names. A retry runs the step again. "
            + "To correct the step, publish the workflow, and retry with the latest version.")
        {
            SkipText = SkipContinues,
        },
        [nameof(Runtime.Activities.RunFailedException)] =
            "The workflow reports this failure on purpose. Remove the cause that its message names.",
        [nameof(Runtime.Authoring.Verdicts.UnhandledOutcomeException)] = new(
            "Remove the cause that the message names. A retry runs the step again. "
            + "You can also correct the step or connect that outcome in Studio, and retry with the latest version.")
        {
            SkipText = SkipContinues,
        },
        [nameof(Activities.Steps.StepInputException)] = new(
            "If an input of the run is wrong, cancel it and start a new one. "
            + "Otherwise, correct the step in Studio, publish it, and retry with the latest version.",
            Remedy.Run(Remedy.Always, Cancel))
        {
            NeedsCorrection = true,
        },
        [nameof(Activities.Scopes.MissingStepException)] = new(
            "The step has changed nothing. Correct the workflow in Studio as the message says, and publish it. "
            + "Then cancel this run, and start a new one.",
            Remedy.Run(Remedy.Always, Cancel))
        {
            EndsRun = true,
        },
        [nameof(Runtime.Authoring.RunTimedOutException)] =
            "Check the cancelled steps for the one that took too long, or raise the limit in Studio.",
        [nameof(Runtime.Execution.RunLimitException)] =
            "Check the workflow for a loop or a circle of calls that never ends.",
        [nameof(ConfigurationException)] = Spec,
        [nameof(SilentInstanceException)] = new(
            "If the spec is wrong, use `runs cancel` instead of a retry, "
            + $"then `masterplan apply {Name} --spec FILE`. "
            + "For a new instance, delete this one in Exoscale's portal. "
            + $"`masterplan support-bundle {Name}` saves the evidence.",
            Remedy.StartMachine,
            Remedy.RestartMachine,
            Remedy.DeleteMachine(Remedy.MasterLost),
            Remedy.DeleteMachine(Remedy.WorkerLost),
            ApplySpec),
        [nameof(UnfitImageException)] = new(
            "Set another operatingSystem.version in the spec, use `runs cancel` instead of a retry, "
            + $"then `masterplan apply {Name} --spec FILE`.",
            ApplySpec)
        {
            SkipText = "`runs skip` continues with this image.",
        },
        [nameof(Activities.Drills.DrillException)] = "Change or delete the objects that the message names, "
            + "or remove its other cause.",
        [nameof(ExoscaleException)] = Cloud,
        [nameof(NodeException)] = new(
            $"Repair the node as the message says. `masterplan ssh {Name} NODE` logs in to it.",
            [.. BringBack, MakeRoom]),
        [nameof(EtcdException)] = new(
            $"Repair etcd as the message says. `masterplan status {Name}` shows its members.",
            [.. BringBack, MakeRoom, Compact]),
        [nameof(KubernetesException)] = Api,
        [nameof(ReplicasResetException)] = "Let that manager ignore the number of replicas, "
            + "or give the Deployment a second replica. "
            + "To accept the gap, annotate the Deployment with `masterplan/extra-replica=false`.",
        [nameof(BucketException)] = Bucket,
        [nameof(OldRecordsException)] = new(
            $"This run cannot continue with its records. `masterplan {OldRecordsException.CommandFor(Name)}` cancels it.",
            Remedy.Run(Remedy.Always, OldRecordsException.CommandFor(Name)),
            Remedy.Run(Remedy.Always, Cancel))
        {
            EndsRun = true,
        },
        [nameof(SecretException)] = "Restore the key ring and the database that belong to this cluster.",
        [nameof(Runtime.Activities.ChildFailedException)] = "Remove the cause that the message names. "
            + "`masterplan runs show` has the steps of the child run.",
        [nameof(Runtime.Definitions.Expressions.ExpressionException)] = new(
            "Correct the expression in Studio, publish it, and retry with the latest version.",
            Remedy.Run(Remedy.Always, Cancel))
        {
            NeedsCorrection = true,
        },
    };

    public static readonly Dictionary<string, Advice> OfWaits = new(StringComparer.Ordinal)
    {
        [nameof(AcquireDisruptionLock)] = new(
            "Let the run that holds the lock end, or cancel it. "
            + $"If it has ended, run `masterplan maintenance {Name} --unlock HOLDER`.",
            Remedy.Run(Remedy.LockIsLeft, $"maintenance {Name} --unlock HOLDER", Retry)),
        [nameof(TakeRebootLock)] = new(
            "If the lock's holder no longer reboots, "
            + $"run `masterplan maintenance {Name} --unlock MACHINE-ID`.",
            Remedy.Run(Remedy.LockIsLeft, $"maintenance {Name} --unlock MACHINE-ID", Retry)),
        [nameof(UpgradePreflight)] = new(
            $"Remove each obstacle that `masterplan upgrade {Name} --to VERSION --check` lists.",
            [.. BringBack, RelaxBudget, RepairWebhook, Compact]),
        [nameof(WaitForOtherRuns)] = "Let the run that the message names end, or cancel it.",
        [nameof(Activities.Frames.ConfirmLosses)] = new(
            $"`masterplan status {Name}` names the part that does not answer the plan.", BringBack),
        [nameof(DrainNode)] = Drain,
        [nameof(DrainAndUpgradeNode)] = Drain,
        [nameof(WaitForControlPlane)] = Members,
        [nameof(Activities.Runbooks.BeginNodeTurn)] = Members,
        [nameof(Activities.Runbooks.WaitForNodeReturn)] = NodeOrService,
        [nameof(WaitForApiServer)] = NodeOrService,
        [nameof(WaitForNodesReady)] = NodeOrService,
        [nameof(NextNodeToReboot)] = new(
            "Bring back the node or etcd member that the message names. "
            + $"`masterplan status {Name}` shows all.",
            BringBack),
        [nameof(RebootNode)] = new(
            "Open the instance's console in Exoscale's portal. If it does not boot, restart it there.",
            Remedy.RestartMachine),
        [nameof(ConfigureNode)] = NodeOrService,
        [nameof(WaitForAddOns)] = "`kubectl describe pod` shows why the add-on's pods do not start. "
            + "They need their images, and a Ready worker with room and without taints.",
        [nameof(EnforceWebhooks)] = new(
            "Start the backends of the named webhooks, or delete their configurations.",
            RepairWebhook),
        [nameof(PrepareNodes)] = Downloads,
        ["PrepareNode"] = Downloads,
        [nameof(PinOperatingSystem)] = new(
            "Check that the pinned version exists, and that the nodes reach Flatcar's update server. "
            + $"{SilentNode.Text}",
            SilentNode.Ways),
        [nameof(CopyBackups)] = Bucket,
        [nameof(RestoreEtcd)] = new(
            "Start the named master and its kubelet, or end the process that holds the named port.",
            Remedy.StartMachine, Remedy.RepairUnit),
        [nameof(StageEtcdRestore)] = new(
            "Start every master, and make room for the snapshot in /var/lib.",
            Remedy.StartMachine, MakeRoom),
        [nameof(ReturnVolumes)] = "End the pod that still uses the named volume, or stop its node.",
        [nameof(VerifyTeardown)] = "Delete the listed resources in Exoscale's portal, "
            + "or release what still uses them.",
        [nameof(NotifyWebhook)] =
            "Check that the webhook's address answers this host with a status of 200 to 299.",
    };

    /// <summary>
    /// For the other waits, by the namespace of their step. That is public, so it never changes.
    /// </summary>
    public static readonly Dictionary<string, Advice> OfFolders = new(StringComparer.Ordinal)
    {
        ["Applications"] = Applications,
        ["Apply"] = new(
            $"`masterplan status {Name}` shows the other run, or the part that does not answer.", BringBack),
        ["Approvals"] = "Check that Masterplan's database answers. "
            + "`masterplan approvals` lists the open approvals.",
        ["Cloud"] = Cloud,
        ["Drains"] = Api,
        ["Drills"] = new(
            "A master needs free memory and disk for the copy, "
            + "and must reach the registry of the API server's image.",
            MakeRoom),
        ["Etcd"] = Members,
        ["Gates"] = new(
            $"`masterplan status {Name}` names the part that does not answer, and its remedy.",
            [Compact, .. NodeOrService.Ways])
        {
            SkipText = "To continue without proof, skip this step.",
        },
        ["Health"] = Api,
        ["Hooks"] = "Check that Masterplan's database answers.",
        ["Runbooks"] = new(
            $"`masterplan status {Name}` shows a failed node and its remedy, "
            + "and `kubectl describe` the state of an object.",
            [Compact, .. NodeOrService.Ways]),
        ["Kubernetes"] = Api,
        ["Nodes"] = Machines,
        ["Lifecycle"] = new(
            $"`masterplan status {Name}` shows which part of the cluster does not answer. Bring it back.",
            BringBack),
        ["Notifications"] = "Check that Masterplan's database answers. "
            + "`masterplan notifications` shows the channels' errors.",
        ["Patches"] = $"`masterplan status {Name}` shows which part of the cluster does not answer, "
            + "and the state of its patch.",
        ["Records"] = "Check that Masterplan's database answers and has room.",
        ["Selftest"] = "The self-test's cluster still costs money. "
            + "After the retry, repeat its command for the teardown and the report.",
        ["Recovery"] = new(
            "Remove the cause that the message names, such as a full disk. "
            + "Exoscale's portal shows the state of each master.",
            MakeRoom),
        ["Rotation"] = new(
            $"A rotation needs every node and add-on. {SilentNode.Text}",
            [MakeRoom, RepairWebhook, Compact, .. NodeOrService.Ways]),
        ["Undeletion"] = Api with
        {
            Text = $"{Api.Text} `kubectl describe` shows why an object is still being deleted.",
        },
        ["Repair"] = $"`masterplan status {Name}` shows the worker. "
            + "The next check cancels this repair, and repeats it an hour later.",
        ["Upgrades"] = new(
            $"`masterplan status {Name}` shows where the upgrade stands. Repair what the message names, "
            + $"or take the upgrade back with `masterplan rollback {Name}`.",
            [.. BringBack, RollBack]),
    };

    public bool EndsRun { get; init; }

    /// <summary>A retry helps only with a corrected workflow.</summary>
    public bool NeedsCorrection { get; init; }

    /// <summary>The input of the run that a retry should correct.</summary>
    public string? WrongInput { get; init; }

    /// <summary>Follows the text if the step may be skipped.</summary>
    public string? SkipText { get; init; }

    /// <summary>The same advice for a run that `apply` has started.</summary>
    public Advice ForApply() => this with
    {
        Text = Text.Replace(BootstrapAgain, ApplyAgain, StringComparison.Ordinal),
        Ways = [.. Ways.Select(way => way == BootstrapSpec ? ApplySpec : way)],
    };

    public static implicit operator Advice(string text) => new(text);
}
