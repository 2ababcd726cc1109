using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Clusters",
    "Records the new version, if every Ready node reports it. In a workflow of your own, a node without it fails the run.",
    DisplayName = "Record new version")]
public sealed class FinishUpgrade : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Version", Description = "The version that was reached.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var version = VersionInput.Read(scope, TargetVersion);
        var lacking = await KubeletVersions.LackingAsync(scope, $"{version}");
        if (await HasGoalAsync(scope))
        {
            await RecordAsync(scope, version, lacking);
            return Progress.Done;
        }

        // A worker that was added beside the run may not be Ready yet.
        lacking = [.. lacking.Union(await ConfiguredWithoutAsync(scope, version))];
        if (lacking.Count > 0)
        {
            scope.Context.MakeFaultFinal();
            var advice = $"Start the workflow again, or run `masterplan upgrade {scope.Cluster} --to {version}`.";
            throw new ConfigurationException($"The upgrade of cluster '{scope.Cluster}'", "", $"{Describe(version, lacking)} {advice}");
        }

        await RecordAsync(scope, version, lacking: []);
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var version = VersionInput.Read(scope, TargetVersion);

        // The plan knows nothing of a node that it has not reached.
        var isKnown = scope.Unreached.Count == 0 && !scope.HasObstacles;
        await RecordAsync(scope, version, isKnown ? await ConfiguredWithoutAsync(scope, version) : []);
    }

    /// <summary>An operation checks the nodes at its end, and fails there. A user's workflow has only this step.</summary>
    private static async Task<bool> HasGoalAsync(ClusterScope scope) =>
        scope.FindService<IUsersRuns>() is { } runs
        && !await runs.IsOfUserAsync(scope.Context.WorkflowExecutionContext.Id, scope.CancellationToken);

    private static async Task<List<string>> ConfiguredWithoutAsync(ClusterScope scope, KubernetesVersion version)
    {
        var lacking = (await scope.NodesAsync())
            .Where(row => row.ConfiguredAt is not null && row.Version != $"{version}")
            .Select(row => row.Name);
        return [.. lacking.Intersect(scope.Plan.AllNodes.Select(node => node.Name))];
    }

    private static string Describe(KubernetesVersion version, List<string> lacking) =>
        $"{version} is not recorded, because these nodes lack it: {string.Join(", ", lacking)}.";

    private static async Task RecordAsync(ClusterScope scope, KubernetesVersion version, List<string> lacking)
    {
        if (lacking.Count > 0)
        {
            scope.Warn(Describe(version, lacking));
            return;
        }

        var isNews = await scope.ClusterVersionAsync() != version || scope.FindUpgrade()?.IsUnfinished == true;
        if (!isNews)
            return;

        await scope.StoreAsync(RecordChanges.Version($"{version}"), async () =>
        {
            await UpgradeJournal.NoteEndAsync(scope, version);
            await scope.SetVersionAsync(version);
        });
    }
}
