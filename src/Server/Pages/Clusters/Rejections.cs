using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Upgrades;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Pages.Forms;
using Masterplan.Server.Pages.Parts;
using Masterplan.Server.Pages.Runs;

namespace Masterplan.Server.Pages.Clusters;

/// <summary>A person's no stops a run, and may leave its operation halfway. One finding stands for all of that.</summary>
internal sealed class Rejections(
    ApprovalBook book, IWorkflowInstances instances, IRunHistory history, UsersRuns runs, NamedRuns names, OwnWorkflows workflows)
{
    /// <summary>The findings may be of other clusters too.</summary>
    public async Task<List<Finding>> MergeAsync(ClusterStatus cluster, List<Finding> findings, CancellationToken cancellationToken)
    {
        var lastQuestions = (await book.ListAsync(cluster.Cluster, cancellationToken)).DistinctBy(approval => approval.Run);
        foreach (var approval in lastQuestions.Where(approval => approval.Decision == Approval.Rejected))
        {
            if (await instances.FindAsync(approval.Run, cancellationToken) is not { } run)
                continue;

            var affected = await AffectedAsync(run, cancellationToken);
            var own = findings.FindAll(finding => affected.Exists(one => one.Id == finding.Run));
            if (own.Count == 0 || !await HasStoppedAsync(approval, run, cancellationToken))
                continue;

            var isHalfUpgraded = HasLeftUpgrade(run, cluster);
            var versions = findings.Where(finding => isHalfUpgraded && finding.Cluster == cluster.Cluster && finding.Part == "version");
            var outermost = affected.Last(one => own.Exists(finding => finding.Run == one.Id));
            var merged = await DescribeAsync(approval, outermost, cluster, isHalfUpgraded, cancellationToken);
            findings = [merged, .. findings.Except(own).Except(versions)];
        }

        return findings;
    }

    /// <summary>The run, its parents, and a run whose step 'Run operation' has started it and is now suspended. Innermost first.</summary>
    private async Task<List<WorkflowInstance>> AffectedAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        var affected = await runs.WithAncestorsAsync(run.Id, cancellationToken);
        var open = await instances.OpenIncidentsAsync(cancellationToken);
        foreach (var incident in open.Where(one => one.ActivityType == $"Masterplan.{nameof(RunOperation)}"))
        {
            var tree = await RunDetail.ReadTreeAsync(history, incident.InstanceId, cancellationToken);
            var started = await StartedOperations.ListAsync(instances, tree, cancellationToken);
            if (started.MaxBy(one => one.CreatedAt)?.Id == run.RootInstanceId)
                affected.AddRange(await runs.WithAncestorsAsync(incident.InstanceId, cancellationToken));
        }

        return affected;
    }

    private static bool HasLeftUpgrade(WorkflowInstance run, ClusterStatus cluster) =>
        cluster.Upgrade is { Phase: "upgrading" or "soaking" } upgrade
        && (run.Does(Duties.ChangeVersion) || (upgrade.Since >= run.CreatedAt && !(upgrade.Since > run.FinishedAt)));

    /// <summary>A workflow may handle a rejection, and fail later for another reason.</summary>
    private async Task<bool> HasStoppedAsync(Approval approval, WorkflowInstance run, CancellationToken cancellationToken)
    {
        if (approval.Step is not null && run.SubStatus == WorkflowSubStatus.Cancelled)
            return true;

        var incidents = await instances.IncidentsAsync(run.Id, includeResolved: true, cancellationToken: cancellationToken);
        var later = incidents.Where(incident => incident.Timestamp >= approval.DecidedAt).ToList();
        return later.Exists(IsRejection) && later.TrueForAll(incident => incident.Resolution is not ("Retried" or "Skipped"));

        bool IsRejection(Incident incident) =>
            incident.IsOf<UpgradeRejectedException>()
            || (incident.IsOf<UnhandledOutcomeException>() && IsQuestion(incident));

        bool IsQuestion(Incident incident) =>
            incident.ActivityType == $"Masterplan.{nameof(WaitForApproval)}" || incident.ActivityId == approval.Step;
    }

    private async Task<Finding> DescribeAsync(
        Approval approval, WorkflowInstance instance, ClusterStatus cluster, bool isHalfUpgraded, CancellationToken cancellationToken)
    {
        var run = await names.NameAsync(instance, cancellationToken);
        var reason = approval.Reason is null ? "" : $" Reason: {approval.Reason.TrimEnd('.')}.";
        var text = $"{approval.DecidedBy} rejected '{approval.Subject}'.{reason}";
        List<CommandButton?> actions = [await ContinueAsync(instance, cluster, cancellationToken)];
        if (isHalfUpgraded)
        {
            text += $" The cluster is between {cluster.Upgrade!.From} and {cluster.Upgrade.To}.";
            actions.Add(new("Roll back", ClusterPath.Below(cluster.Cluster, Operation.Of<RollbackOperation>().Page)));
        }

        return new(Status.Warn($"{run.Workflow} was rejected"), cluster.Cluster, text)
        {
            Link = ("Open run", run.Path),
            Actions = [.. actions.OfType<CommandButton>()],
        };
    }

    /// <summary>A suspended run is retried, and one that has ended is started again. Both ask again.</summary>
    private async Task<CommandButton?> ContinueAsync(WorkflowInstance run, ClusterStatus cluster, CancellationToken cancellationToken)
    {
        const string Label = "Continue";
        if (run.FinishedAt is null)
            return new(Label, $"/runs/{run.Id}#actions");

        var form = await RunAgain.PathAsync(run, cluster.Cluster, workflows, cancellationToken);
        return form is null ? null : new(Label, form);
    }
}
