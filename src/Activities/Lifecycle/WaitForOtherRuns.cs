namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Clusters", "Waits until no other run of the cluster works or is at a node. Backups do not count.",
    DisplayName = "Wait for other runs")]
public sealed class WaitForOtherRuns : ClusterActivity
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        // Of two runs that wait here, the older one continues.
        var runs = await scope.ActiveRunsAsync();
        var own = runs.FirstOrDefault(run => run.Id == scope.Run);
        var later = runs.SkipWhile(run => run != own).Where(run => run.Workflow == own?.Workflow);
        var other = runs.Except(later).FirstOrDefault(run => !run.IsBackup && (run.Pace != RunPace.Halted || run.BusyNodes.Count > 0));
        return other is null ? Progress.Done : Progress.NotYet($"Run '{other.Id}' of '{other.Workflow}' is active");
    }
}
