using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair",
    "Finds the version that a worker has missed, because it was away during a rollback. Finds none in a freeze.",
    DisplayName = "Find missed version")]
public sealed class FindMissedVersion : NodeActivity
{
    [Output(DisplayName = "Version", Description = "The cluster's version; empty if the worker needs no change now.")]
    public Output<string> Missed { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        scope.Context.Set(Missed, await FindAsync(scope, name) ?? "");
        return Progress.Done;
    }

    private static async Task<string?> FindAsync(ClusterScope scope, string name)
    {
        if (scope.FindUpgrade() is not { Phase: UpgradePhase.RolledBack })
            return null;
        var version = await scope.ClusterVersionAsync();
        if (await scope.VersionAsync(name) <= version)
            return null;
        if (await new BrokenWorker(scope, name).WhyNotReadyAsync() is not null)
            return null;
        return (await scope.AskAsync(new Request.Disrupt(scope.Run))).IsYes ? $"{version}" : null;
    }
}
