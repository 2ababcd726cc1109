using Masterplan.Activities.Nodes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Activities.Upgrades;

namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Clusters", "Records the new version, if every Ready node reports it.",
    DisplayName = "Record new version")]
public sealed class FinishUpgrade : ClusterActivity, IUnplanned
{
    [Required]
    [Input(DisplayName = "Version", Description = "The version that was reached.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var version = KubernetesVersion.Parse(scope.Context.Get(TargetVersion) ?? "");
        if (await KubeletVersions.LackingAsync(scope, $"{version}") is [_, ..] left)
        {
            // The run then misses its goal, and fails.
            scope.Warn($"{version} is not recorded, because these nodes lack it: {string.Join(", ", left)}.");
            return Progress.Done;
        }

        await UpgradeJournal.NoteEndAsync(scope, version);
        await scope.Registry.SetVersionAsync(scope.Cluster, version, scope.CancellationToken);
        return Progress.Done;
    }
}
