using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Backups.Drills;

/// <summary>Adds to the report of its run. A fault goes into the report too: a suspended drill would prevent a restore.</summary>
[FlowNode(Passed, Failed, StepVerdict.Done)]
public abstract class DrillActivity : ClusterActivity, IGivesVerdict
{
    private const string Passed = "Passed";
    private const string Failed = "Failed";

    [Output(DisplayName = "Problems", Description = "What the run has found so far, one problem a line. Empty if there is none.")]
    public Output<string> Problems { get; set; } = default!;

    StepVerdict IGivesVerdict.Verdict => new(Passed, Failed)
    {
        Outputs = [nameof(Problems)],
        ReadBy = Kind == DrillKind.Drill
            ? [WorkflowIds.Drill, $"Masterplan.{nameof(ReportDrill)}"]
            : [WorkflowIds.DressRehearsal, $"Masterplan.{nameof(CompareApiServers)}"],
    };

    private protected abstract DrillKind Kind { get; }

    private protected abstract Task<DrillReport> AddToAsync(DrillReport report, ClusterScope scope);

    protected sealed override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var report = await ReportOfRunAsync(scope.Context, scope.CancellationToken);
        try
        {
            report = await AddToAsync(report, scope);
        }
        catch (MasterplanException exception) when (!exception.IsTransient)
        {
            report = report with { Error = exception.Message };
        }

        return await SaveAsync(scope.Context, report, scope.CancellationToken);
    }

    protected sealed override async Task<Progress> ExpireAsync(
        ActivityExecutionContext context, string last, TimeSpan deadline, Exception? cause, CancellationToken cancellationToken) =>
        await SaveAsync(context, await ReportOfRunAsync(context, cancellationToken) with { Error = last }, cancellationToken);

    private async Task<DrillReport> ReportOfRunAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var run = CallingRun.Of(context);
        var last = await context.GetRequiredService<DrillReports>().FindAsync(ClusterOf(context), Kind, cancellationToken);
        var now = context.GetRequiredService<TimeProvider>().GetUtcNow();
        // Each drill is complete in itself, and one workflow may hold several.
        return last?.Run == run && Kind == DrillKind.DressRehearsal ? last : new(run, now);
    }

    private async Task<Progress> SaveAsync(ActivityExecutionContext context, DrillReport report, CancellationToken cancellationToken)
    {
        var reports = context.GetRequiredService<DrillReports>();
        report = report with { Findings = [.. report.Findings.Distinct()], Unchecked = [.. report.Unchecked.Distinct()] };
        await reports.SaveAsync(ClusterOf(context), Kind, report, cancellationToken);
        if (Kind == DrillKind.Drill && report.HasPassed)
            await reports.SaveAsync(ClusterOf(context), DrillKind.Proof, report, cancellationToken);

        foreach (var line in report.Unchecked)
            context.AddExecutionLogEntry("Warning", $"Not checked: {line}");
        var problems = string.Join('\n', report.Problems());
        context.JournalData["Problems"] = problems;
        context.JournalData["Report"] = JsonSerializer.Serialize(report);
        context.Set(Problems, problems);
        return problems.Length == 0 ? Progress.Done : Progress.No(new(Failed, problems));
    }
}
