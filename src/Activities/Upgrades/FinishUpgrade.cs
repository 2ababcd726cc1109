using Masterplan.Activities.Nodes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Clusters", "Records the version that the whole cluster runs now.",
    DisplayName = "Record new version")]
public sealed class FinishUpgrade : ClusterActivity, IUnplanned
{
    [Required]
    [Input(DisplayName = "Version", Description = "The version that was reached.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var version = KubernetesVersion.Parse(scope.Context.Get(TargetVersion) ?? "");
        await UpgradeJournal.NoteEndAsync(scope, version);
        await scope.Registry.SetVersionAsync(scope.Cluster, version, scope.CancellationToken);
        return Progress.Done;
    }
}
