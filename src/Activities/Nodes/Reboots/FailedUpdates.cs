using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.Reboots;

/// <summary>Keeps nodes from rebooting into a version of Flatcar that another node has not survived.</summary>
internal static class FailedUpdates
{
    /// <summary>The nodes that must not reboot, each with the trial that has failed.</summary>
    public static async Task<Dictionary<string, UpdateTrial>> StoppedAsync(
        ClusterScope scope, IEnumerable<PlannedNode> due, NodeSurvey survey)
    {
        var stopped = new Dictionary<string, UpdateTrial>(StringComparer.Ordinal);
        var failed = await ListAsync(scope, survey);
        foreach (var planned in failed.Count > 0 ? due : [])
        {
            await using var node = await scope.OpenAsync(planned.Name);
            var version = await PinOperatingSystem.NextVersionAsync(node, scope.CancellationToken);
            if (failed.Find(trial => trial.Version == version) is { } trial)
                stopped[planned.Name] = trial;
        }

        return stopped;
    }

    /// <summary>A node that has not returned from its reboot never reaches the gate.</summary>
    private static async Task<List<UpdateTrial>> ListAsync(ClusterScope scope, NodeSurvey survey)
    {
        if (scope.Context.TryGetWorkflowInput<bool>(UpdateTrial.RetryInput, out var isRetry) && isRetry)
        {
            await UpdateTrial.ForgetAllAsync(scope);
            return [];
        }

        var failed = new List<UpdateTrial>();
        foreach (var trial in (await UpdateTrial.ListAsync(scope)).Where(trial => !trial.HasPassed))
        {
            var instance = await scope.FindInstanceAsync(trial.Node);
            var isReplaced = instance?.ResourceId != trial.Instance;
            var failure = trial.Failure ?? (isReplaced ? "Its machine is gone." : survey.Away.GetValueOrDefault(trial.Node));
            if (failure is not null)
                failed.Add(trial with { Failure = failure });

            // A node that is merely away may still return.
            if (failure is null || isReplaced)
                await UpdateTrial.JudgeAsync(scope, trial.Run, trial.Node, failure);
        }

        return failed;
    }
}
