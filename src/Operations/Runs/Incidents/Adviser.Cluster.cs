using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using static Masterplan.Operations.Runs.Incidents.Way;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>The advice for workloads, gates, locks and the account.</summary>
internal sealed partial class Adviser
{
    private const string CheckBucket = "Check that the bucket exists and answers, and that this host has a key for it.";

    private static Work RelaxBudget => new(Remedy.BudgetBlocks, "If a PodDisruptionBudget refuses, add a replica or relax the budget.");

    private static Work RepairWebhook => new(Remedy.WebhookDown, "If a webhook lacks a backend, add a replica or exempt its namespace.");

    private Run RollBack(string lead) => new(Remedy.VersionIsUnwanted, lead, new Hint("rollback", _name));

    /// <summary>Only a run that changes the version has one to take back.</summary>
    private Way[] OrRollBack() => root.Does(Duties.ChangeVersion | Duties.ApplySpec) ? [RollBack("To take the upgrade back,")] : [];

    private static Advice NotDrained() => new(
        RelaxBudget,
        RepairWebhook,
        new Note("If a pod does not end, `kubectl describe pod` shows its finalizers and grace period."));

    private Advice UpgradeBlocked() => new(
        new Note($"Remove each blocker that {new Hint("upgrade", _name, "--to", "VERSION", "--check")} lists."),
        new Work(Remedy.UnitFailed, "Start a unit or static pod that is down."),
        RelaxBudget,
        RepairWebhook);

    private Advice GateFails()
    {
        var repair = new Work(Remedy.UnitFailed, "Repair what the message names.");
        var hasNewSpec = root.Does(Duties.ApplySpec | Duties.ConfigureCluster);
        Way[] undo = hasNewSpec ? [new Note("To undo a spec, apply the old one.")] : [];
        return new([repair, RepairWebhook, .. OrRollBack(), .. undo]) { SkipText = "To accept the problem, skip this step." };
    }

    private Advice ApplicationFails() => new(
        new Note("Repair what the message names; `kubectl describe` shows why a pod does not start or an object does not end."),
        CorrectSpec("If the manifest or chart is wrong, correct it and"),
        new Note("If it needs a port or volume of an object that has left the spec, first apply a spec that has neither."));

    private Advice WorkloadAtRisk()
    {
        var cause = new Note("Remove the cause that the message names; `kubectl describe pod` shows more.");
        var image = new Work(Remedy.PullRefused, "If an image cannot be pulled, correct it or the login of its registry.");
        return new([cause, image, RepairWebhook, .. OrRollBack()])
        {
            SkipText = "To accept that this run interrupts the named workloads, use `runs skip` instead of a retry. "
                + "The run then still drains and changes each node.",
        };
    }

    private static Advice ReplicasReset() => Say(
        "Let that manager ignore the number of replicas, or give the Deployment a second replica. "
        + "To accept the downtime, annotate the Deployment with `masterplan/extra-replica=false`.");

    private static Advice CloudRefuses() => new(
        new Note("Check the resource, the account's quota and the API key's role in Exoscale's portal."),
        new Work(Remedy.QuotaReached, "If the quota is used up, ask Exoscale for a higher one."));

    /// <summary>The fetch cancels the runs that began with the stale state, except the hooks that an ended run still owes.</summary>
    private Advice StaleState()
    {
        var fetch = Hint.Of(OldRecordsException.CommandFor(_name));
        if (incident.ActivityType == "Masterplan.RunDetachedHooks")
            return new(new Run(Remedy.Always, "To update this host's state and continue this run,", fetch));

        var lead = "This run cannot continue with a stale state. To update the state and cancel the run,";
        return new(new Run(Remedy.Always, lead, fetch), CancelRun) { EndsRun = true };
    }

    private Advice LockHeld(string holder) => new(
        new Note("Let the lock's holder finish, or cancel its run."),
        new Run(Remedy.LockIsLeft, "If it has ended,", new Hint("maintenance", _name, "--unlock", holder), Retry));
}
