using Masterplan.Activities.Nodes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Activities.Upgrades;

namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Clusters", "Records the new version, if every Ready node reports it.",
    DisplayName = "Record new version")]
public sealed class FinishUpgrade : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Version", Description = "The version that was reached.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var version = VersionInput.Read(scope, TargetVersion);
        await RecordAsync(scope, version, await KubeletVersions.LackingAsync(scope, $"{version}"));
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var version = VersionInput.Read(scope, TargetVersion);
        var lacking = (await scope.NodesAsync())
            .Where(row => row.ConfiguredAt is not null && row.Version != $"{version}")
            .Select(row => row.Name)
            .Intersect(scope.Plan.AllNodes.Select(node => node.Name));

        // The plan knows nothing of a node that it has not reached.
        var isKnown = scope.Preview!.Unreached.IsEmpty && scope.Preview.Obstacles.IsEmpty;
        await RecordAsync(scope, version, isKnown ? [.. lacking] : []);
    }

    private static async Task RecordAsync(ClusterScope scope, KubernetesVersion version, List<string> lacking)
    {
        if (lacking.Count > 0)
        {
            // An upgrade then misses its goal, and fails.
            scope.Warn($"{version} is not recorded, because these nodes lack it: {string.Join(", ", lacking)}.");
            return;
        }

        var isNews = await scope.ClusterVersionAsync() != version || scope.FindUpgrade()?.IsUnfinished == true;
        if (!isNews)
            return;

        await scope.StoreAsync(RecordChanges.Version($"{version}"), async () =>
        {
            if (scope.Preview is not null)
                return;

            await UpgradeJournal.NoteEndAsync(scope, version);
            await scope.Registry.SetVersionAsync(scope.Cluster, version, scope.CancellationToken);
        });
    }
}
