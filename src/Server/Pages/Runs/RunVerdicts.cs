using Masterplan.Activities.Backups.Drills;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Pages.Runs;

internal sealed record RunVerdict(string Title, bool HasPassed, string Summary, IReadOnlyList<string> Problems);

/// <summary>Finds the reports of the drills and upgrade trials in a run and its child runs.</summary>
internal sealed class RunVerdicts(DrillReports reports)
{
    private const string DrillStep = $"Masterplan.{nameof(VerifyBackup)}";

    private static readonly string[] TrialSteps = [$"Masterplan.{nameof(CompareApiServers)}", $"Masterplan.{nameof(CheckNewPrograms)}"];

    public async Task<IReadOnlyList<RunVerdict>> ListAsync(RunTree tree, CancellationToken cancellationToken)
    {
        var ended = tree.Instances.Where(run => run.SubStatus is WorkflowSubStatus.Finished or WorkflowSubStatus.Faulted).ToList();

        // The steps of a trial add to one report, which is complete only after the last.
        var trials = tree.Executions.Where(step => TrialSteps.Contains(step.ActivityType) && ended.Exists(run => run.Id == step.InstanceId))
            .OrderByDescending(step => step.StartedAt).DistinctBy(step => step.InstanceId);
        var steps = tree.Executions.Where(step => step.ActivityType == DrillStep).Concat(trials);

        var verdicts = new List<RunVerdict>();
        foreach (var step in steps.Where(step => step.Status == ActivityStatus.Completed))
        {
            if (await FindAsync(step, tree.Instances.First(run => run.Id == step.InstanceId), cancellationToken) is { } verdict)
                verdicts.Add(verdict);
        }

        return [.. verdicts.OrderBy(verdict => verdict.HasPassed)];
    }

    /// <summary>Earlier releases kept only a cluster's last report, and none with the step.</summary>
    private async Task<RunVerdict?> FindAsync(ActivityExecutionRecord step, WorkflowInstance run, CancellationToken cancellationToken)
    {
        var isDrill = step.ActivityType == DrillStep;
        var cluster = RunDetail.Input(run, RunInput.ClusterName);
        ReportingOperation operation = isDrill ? Operation.Of<DrillOperation>() : Operation.Of<DressRehearsalOperation>();
        var report = References.Text(References.Parse(step.Payload ?? "{}")?["Report"]) is { } json
            ? JsonSerializer.Deserialize<DrillReport>(json)
            : await operation.ReportAsync(reports, cluster ?? "", run.Id, cancellationToken);
        if (report is null || !report.HasPassed && report.Problems().Count == 0)
            return null;

        var subject = isDrill ? "The restore test" : "The upgrade trial";
        if (cluster is not null)
            subject += $" of {cluster}";
        var title = report.HasPassed ? $"{subject} passed" : $"{subject} did not pass";
        return new(title, report.HasPassed, operation.Verdict(report), report.Problems());
    }
}
