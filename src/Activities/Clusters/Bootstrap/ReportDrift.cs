using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Bootstrap;

[Activity("Masterplan", "Notifications",
    "Compares a cluster with its spec, as `plan` does, and reports differences. Changes nothing.",
    DisplayName = "Report drift")]
public sealed class ReportDrift : ClusterActivity
{
    private const int MostLines = 10;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (scope.FindService<IWorkflowWalk>() is null)
        {
            scope.Warn("Not compared: only Masterplan's own server previews workflows.");
            return Progress.Done;
        }

        var token = scope.CancellationToken;
        var plan = await scope.Service<BootstrapPlanner>().PlanAsync(scope.Plan, startsEmpty: false, token);

        // The half-done work of a run that has begun meanwhile is no drift.
        if (await scope.Service<IClusterRuns>().IsAnyUnderWayAsync(scope.Cluster, token))
            return Progress.Skipped;

        var cause = $"drift/{scope.Cluster}";
        var notifier = scope.Service<Notifier>();
        var toDo = plan.Steps.Select(step => $"To do: {step.What}");
        List<string> differences = [.. plan.Obstacles, .. plan.Drift, .. toDo];
        if (differences.Count > 0)
            await notifier.RaiseAsync(NoticeOf(differences, scope.Cluster, cause), token);
        else if (plan.Unreached.Count == 0)
            await notifier.ResolveAsync(cause, token);

        foreach (var unreached in plan.Unreached)
            scope.Context.AddExecutionLogEntry("Warning", $"Not compared: {unreached}");

        return await SendNotifications.SendAsync(scope.Context, token);
    }

    private static Notice NoticeOf(List<string> differences, string cluster, string cause) =>
        new($"Cluster '{cluster}' differs from its spec", Describe(differences, cluster))
        {
            Remedies = [Remedy.Run(Remedy.Always, $"bootstrap {cluster}")],
            Cause = cause,
            Cluster = cluster,
        };

    private static string Describe(List<string> differences, string cluster)
    {
        var lines = differences.Take(MostLines).Select(difference => $"- {difference}").ToList();
        if (differences.Count > MostLines)
            lines.Add($"- and {differences.Count - MostLines} more");

        lines.Add(
            $"`masterplan plan {cluster}` lists all, and `masterplan bootstrap {cluster}` applies the spec.");
        return string.Join('\n', lines);
    }
}
