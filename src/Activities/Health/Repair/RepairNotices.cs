using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Approvals;

namespace Masterplan.Activities.Health.Repair;

/// <summary>The notifications about the nodes of one cluster.</summary>
internal sealed class RepairNotices(ClusterPlan plan)
{
    public const string Prefix = "repair/";
    public const string HeldCause = "held";
    private const int MostNamed = 10;

    private static readonly Remedy[] ByHand =
        [Remedy.StartMachine, Remedy.RestartMachine, Remedy.RepairUnit, Remedy.DeleteMachine(Remedy.WorkerLost)];

    private string Cluster => plan.Name;

    private string ByHandText =>
        $"To repair a worker by hand, start or restart its instance. If it is lost, delete it and run `masterplan bootstrap {Cluster}`.";

    public Notice Repaired(RepairUnderWay repair)
    {
        var message = $"""
            It was not Ready: {repair.Why}. {repair.Remedy ?? "It has recovered by itself."}
            Details: `masterplan runs show {repair.Run}`. Saved journals: `masterplan support-bundle {Cluster}`.
            """;
        var subject = $"Worker '{repair.Node}' is back in service";
        return new(subject, message) { Id = $"repair-{repair.Run}", Cluster = Cluster, Run = repair.Run };
    }

    public Notice Failed(string node, FailedRepair failure)
    {
        var message = $"""
            {failure.Why}
            The repair is tried again every hour, within repair.perDay. Details: `masterplan runs show {failure.Run}`.
            {ByHandText} That command also restores a worker's files.
            """;
        return Problem($"worker/{node}", $"Worker '{node}' could not be repaired", message) with
        {
            Run = failure.Run,
            Nodes = [node],
            Remedies = [.. ByHand, Remedy.Run(Remedy.Always, $"bootstrap {Cluster}")],
        };
    }

    /// <summary>A repair that is paused, or that waits for this approval.</summary>
    public Notice Stalled(string run, Approval? approval, IReadOnlyList<UnhealthyNode> workers)
    {
        if (approval is not null)
        {
            var advice = $"No worker is repaired until somebody decides: {approval.Subject}. {WaitForApproval.Advice(approval)}";
            return Unrepaired("approval", $"A repair of cluster '{Cluster}' waits for an approval", workers, advice);
        }

        var message = $"No worker is repaired until `masterplan runs resume {run}`.";
        var notice = Unrepaired("paused", $"A repair of cluster '{Cluster}' is paused", workers, message);
        return notice with { Remedies = [Remedy.Run(Remedy.Always, $"runs resume {run}")] };
    }

    public Notice Silent()
    {
        var message = $"""
            No worker is repaired meanwhile. `masterplan status {Cluster}` shows the cause. Start masters that are stopped.
            Restart those that hang. If half of them or more are lost, run `masterplan recover {Cluster}`.
            """;
        return Problem("api", $"No API server of cluster '{Cluster}' answers", message) with
        {
            Remedies = Remedy.OfLostQuorum(Cluster),
        };
    }

    /// <summary>All problems of a cluster whose API answers.</summary>
    public IEnumerable<Notice> Problems(RepairPolicy policy, RepairRecord record, FailedNodes health)
    {
        foreach (var master in policy.Overdue(record, health.Masters))
        {
            yield return LostMaster(master.Name, "master", "is not Ready", $"Reason: {master.Why}. {OutlookOf(health)}");
            if (record.Master is { Obstacle: { } obstacle } attempt && attempt.Node == master.Name)
                yield return LostMaster(master.Name, "unrepaired-master", "could not be repaired", obstacle);
        }

        foreach (var (node, failure) in record.Failed)
            yield return Failed(node, failure);

        if (policy.HeldTooLong(health) is [_, ..] held)
        {
            yield return Unrepaired(HeldCause, $"A worker of cluster '{Cluster}' is not Ready, and a run holds it", held,
                $"It is repaired when that run has ended. `masterplan status {Cluster}` names the run.");
        }

        var waiting = policy.Overdue(record, health.Workers).FindAll(worker => !record.Failed.ContainsKey(worker.Name));
        if (policy.IsOverdue(record.BrakedSince))
        {
            yield return Unrepaired("brake", $"Too many workers of cluster '{Cluster}' are not Ready", health.Workers,
                "No worker is repaired, because they probably have a common cause. "
                + $"Check their path to the API servers. `masterplan plan {Cluster}` shows changed rules and files.");
        }
        else if (waiting.Count > 0 && !plan.Spec.Repair.Enabled)
        {
            yield return Unrepaired("off", $"A worker of cluster '{Cluster}' is not Ready", waiting,
                "With repair.enabled: true in the spec, Masterplan repairs such workers.");
        }
        else if (waiting.Count > 0 && policy.IsLimitReached(record))
        {
            yield return Unrepaired("limit", $"Cluster '{Cluster}' has reached its limit of repairs", waiting,
                $"The next repair waits, because repair.perDay allows {plan.Spec.Repair.PerDay} within 24 hours.");
        }
    }

    private static string Names(IReadOnlyList<UnhealthyNode> nodes)
    {
        var names = string.Join(", ", nodes.Take(MostNamed).Select(node => node.Name));
        return nodes.Count > MostNamed ? $"Not Ready: {names} and {nodes.Count - MostNamed} more." : $"Not Ready: {names}.";
    }

    private string OutlookOf(FailedNodes health)
    {
        if (!MasterRepairPolicy.IsOn(plan.Spec))
            return "Masterplan repairs a master only with repair.masters: true, and at least three masters.";

        return health.Masters.Count == 1
            ? "Masterplan tries to repair it. To do so by hand:"
            : "No master is repaired while several are not Ready.";
    }

    private Notice LostMaster(string master, string cause, string state, string why)
    {
        var command = $"master-replace {Cluster} {master}";
        var isOnly = plan.Masters.Count == 1;
        var lost = isOnly ? $"run `masterplan recover {Cluster}`" : $"run `masterplan recover {Cluster}` or `masterplan {command}`";
        var message = $"""
            {why}
            Start it if it is stopped, and restart it if it hangs. If it is lost, {lost}.
            """;
        List<Remedy> remedies = [Remedy.StartMachine, Remedy.RestartMachine, Remedy.Run(Remedy.MasterLost, command)];
        if (plan.Masters.Count > 3)
        {
            message += " If two masters are lost, delete their instances first.";
            remedies.Insert(2, Remedy.DeleteLostMasters);
        }

        return Problem($"{cause}/{master}", $"Master '{master}' {state}", message) with
        {
            Nodes = [master],
            Remedies = isOnly ? Remedy.OfLostQuorum(Cluster) : remedies,
        };
    }

    private Notice Unrepaired(string cause, string subject, IReadOnlyList<UnhealthyNode> workers, string message) =>
        Problem(cause, subject, $"{Names(workers)} {message}\n{ByHandText}") with
        {
            Nodes = [.. workers.Take(MostNamed).Select(worker => worker.Name)],
            Remedies = [.. ByHand, Remedy.Run(Remedy.WorkerLost, $"bootstrap {Cluster}")],
        };

    private Notice Problem(string cause, string subject, string message) =>
        new(subject, message) { Cause = $"{Prefix}{Cluster}/{cause}", Cluster = Cluster };
}
