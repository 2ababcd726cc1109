namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Upgrades", "Waits until no other run is changing the cluster. From then on, this run excludes others again.",
    DisplayName = "End soak")]
public sealed class EndSoak : ClusterActivity
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (await ObstacleAsync(scope) is { } before)
            return before;
        if (scope.FindUpgrade() is not { Phase: UpgradePhase.Soaking } record || (record.WaitingRun ?? scope.Run) != scope.Run)
            throw new ConfigurationException($"The soak of cluster '{scope.Cluster}'", "", "Another run has ended it. Cancel this one.");

        // A run may start until the record is saved, so the step looks again.
        scope.Save(record with { WaitingRun = null });
        if (await ObstacleAsync(scope) is not { } after)
            return Progress.Done;
        scope.Save(scope.FindUpgrade()! with { WaitingRun = scope.Run });
        return after;
    }

    private static async Task<Progress?> ObstacleAsync(ClusterScope scope)
    {
        var runs = scope.Service<IClusterRuns>();
        if (!runs.IsAttended(scope.Run))
            return Progress.NotYet("The soak is over. `masterplan serve` completes the upgrade, and so does the command that started it");
        return (await scope.OtherRunsAsync()).FirstOrDefault(run => runs.Excludes(WorkflowIds.Upgrade, run.Workflow)) is { } other
            ? Progress.NotYet($"The soak is over, and run '{other.Id}' of '{other.Workflow}' is in the way")
            : null;
    }
}
