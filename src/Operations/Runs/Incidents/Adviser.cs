using System.Diagnostics.CodeAnalysis;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.State;
using static Masterplan.Operations.Runs.Incidents.Way;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>Chooses the advice for the cause of one incident. Words in capitals are the person's to fill.</summary>
/// <remarks>The footprint is that of the outermost run, which says how the work was started.</remarks>
internal sealed partial class Adviser(Incident incident, string? cluster, string run, Footprint root)
{
    private const string SkipContinues = "A skip continues without the step.";

    private readonly string _name = string.IsNullOrEmpty(cluster) ? "NAME" : cluster;

    private Hint Retry => new("runs", "retry", run);

    private Hint Cancel => IncidentRemedy.CancelOf([incident], run);

    private Hint Bootstrap => new("bootstrap", _name);

    private Hint Status => new("status", _name);

    private Run CancelRun => new(Remedy.Always, Lead: null, Cancel);

    [SuppressMessage("Design", "MA0051", Justification = "One arm for each cause, so that a new cause fails the build.")]
    public Advice For(Cause cause) => cause switch
    {
        Cause.MachineStopped(var node) => new([Start(node), .. IfLost(node)]),
        Cause.MachineSilent(var node) => new([Restart(node), .. IfLost(node)]),
        Cause.MachineDeleted(var node) => Deleted(node),
        Cause.MachineMoved => Rebuild("To adopt the new address,"),
        Cause.MemberMoved => new(new Run(Remedy.AddressChanged, "To reunite etcd's members,", new Hint("recover", _name))),
        Cause.QuorumLost => new(Recover("Too few masters are left for a quorum. To rebuild them from the newest data,")),
        Cause.NodeUnreachable(var node) => Unreachable(node),
        Cause.BastionUnreachable => BastionFails("Start the bastion, or let this host reach it. The nodes may be well."),
        Cause.BastionRefuses => BastionFails("Find out why the bastion's host key or account has changed, and restore it."),
        Cause.RouteFails => BastionFails("Check that the bastion forwards to the nodes, and that `operatorCidrs` have its source address."),
        Cause.NodeNotReady(var node) => NotReady(node),
        Cause.NotLaunched => Rebuild("To launch the missing machine,"),
        Cause.NotRegistered => Rebuild("To register the node again,"),
        Cause.EtcdPortBusy(var node) => BusyPort(node),
        Cause.ProgramMissing(var node) => new(new Work(Remedy.ProgramMissing, ProgramRule.Restore), LogIn(node)),
        Cause.NodeRefuses => new(RepairUnit, MakeRoom, LogIn(incident.Subject)),
        Cause.NeverAnswered => NeverAnswered(),
        Cause.UnfitImage => UnfitImage(),
        Cause.MissedStage => MissedStage(),
        Cause.NotDrained => NotDrained(),
        Cause.DownloadFails => Say($"Check that the nodes and this host reach the sources of {new Hint("artifacts", "list", _name)}."),
        Cause.MasterAway or Cause.EtcdUnhealthy or Cause.ApiUnavailable => ControlPlane(),
        Cause.EtcdFull => new(Compact("To return etcd's unused space,")),
        Cause.ApiRefuses => new(new Work(Remedy.WebhookDown, "Repair or delete the webhook, policy or object that the message names.")),
        Cause.WebhookDown => new(new Work(Remedy.WebhookDown, "Start the backends of the named webhooks, or delete the webhooks.")),
        Cause.ClusterUnhealthy => Say($"{Status} names the part that does not work, and its remedy."),
        Cause.UpgradeBlocked => UpgradeBlocked(),
        Cause.GateFails => GateFails(),
        Cause.PodsNotReady => Say("`kubectl describe` shows why. A pod needs its image, and a Ready worker with room and without taints."),
        Cause.ApplicationFails => ApplicationFails(),
        Cause.WorkloadAtRisk => WorkloadAtRisk(),
        Cause.ReplicasReset => ReplicasReset(),
        Cause.RestoreTestFails => Say("Change or delete the objects that the message names, or remove its other cause."),
        Cause.CloudCredentials => Say("Check the API key and its role in Exoscale's portal."),
        Cause.CloudUnavailable => Say("Check this host's network, and https://exoscalestatus.com for an outage."),
        Cause.CloudRefuses => CloudRefuses(),
        Cause.ResourcesLeft => Say("Delete the listed resources in Exoscale's portal, or release what still uses them."),
        Cause.BucketFails => Say(CheckBucket),
        Cause.KeysNotCopied => Say($"{CheckBucket} If it is gone for good, cancel this run, and change backup.bucket."),
        Cause.StaleState => StaleState(),
        Cause.SecretUnreadable => Say("Restore the key ring and the database that belong to this cluster."),
        Cause.NotificationFails => Say("Check that the webhook's address answers this host with a status of 200 to 299."),
        Cause.LockHeld(var holder) => LockHeld(holder),
        Cause.RunInTheWay => Say("Let the run that the message names end, or cancel it."),
        Cause.OperationOpen(var other) => Say($"Let that run end first. {new Hint("runs", "show", other)} shows what it needs."),
        Cause.NotApproved => NotApproved(),
        Cause.UpgradeRejected => new(RollBack("To take the upgrade back,"), new Note("A retry asks for the approval again.")),
        Cause.HookFails => HookFails(),
        Cause.ChildFails => Say($"Remove the cause that the message names. {new Hint("runs", "show", run)} has the steps of the child. "
            + "If you correct its workflow, retry with --latest."),
        Cause.StepFails => StepFails(),
        Cause.OnPurpose => new(new Note("The workflow stops here on purpose. Remove the cause that its message names."), CancelRun),
        Cause.MissingStep => MissingStep(),
        Cause.WrongExpression => InStudio("Correct the expression"),
        Cause.WrongConfiguration => new(new Note("Correct the listed values."), CorrectSpec("If they are in the spec, correct it and")),
        Cause.WrongRunInput(var input) => WrongRunInput(input),
        Cause.WrongStepInput(var input) => InStudio($"The value is written in the step's input '{input}'. Correct it"),
        Cause.WrongEarlierValue(var input) => WrongEarlierValue(input),
        Cause.WrongSpecValue => WrongSpecValue(),
        Cause.WrongValue => WrongValue(),
        Cause.ActivityMissing(var type) =>
            Say($"Put the assembly with '{type}' into the folder MASTERPLAN_ACTIVITIES. A server then continues the run by itself."),
        Cause.OwnActivityFails => Say("Remove the cause that the message names, or correct the activity. A server then needs a restart."),
        Cause.RunTimedOut => Say("Check the cancelled steps for the one that took too long, or raise the limit in Studio."),
        Cause.RunTooLong => Say("Check the workflow for a loop or a circle of calls that never ends."),
        Cause.Other => Say($"Remove the cause that the message names. {Status} shows the cluster's problems and their remedies."),
    };

    private static Advice Say(HintedText sentence) => new(new Note(sentence));

    /// <summary>A bootstrap is corrected by a bootstrap, and another apply replaces a suspended one.</summary>
    private Run CorrectSpec(string lead)
    {
        var command = root.Does(Duties.ConfigureCluster) && !root.Does(Duties.ApplySpec) ? "bootstrap" : "apply";
        var repeat = new Hint(command, _name, "--spec", "FILE");
        return new(Remedy.SpecIsWrong, lead, Cancel, repeat);
    }
}
