using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups.Drills;

[Activity("Masterplan", "Drills", "Lets the current and a new API server read a fresh snapshot, and create its objects in a dry run. "
    + "Adds the differences to the upgrade trial. The cluster is not changed.", DisplayName = "Compare API servers")]
public sealed class CompareApiServers : DrillActivity, IPreviewed
{
    private const string NothingRan = "Controllers, kubelets, pods, webhooks and aggregated APIs, because none runs in the copy.";

    [Required]
    [Input(DisplayName = "Version", Description = "The new Kubernetes version, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    private protected override DrillKind Kind => DrillKind.DressRehearsal;

    private protected override async Task<DrillReport> AddToAsync(DrillReport report, ClusterScope scope)
    {
        var began = scope.Clock.GetTimestamp();
        var version = ClusterCopy.VersionOf(scope.Context.Get(TargetVersion));
        var pair = await ClusterCopy.CompareAsync(scope, version, ReadingDepth.Creation);
        return report with
        {
            Versions = [pair.Current.Version, pair.Other.Version],
            Objects = pair.Current.Readable,
            Keys = pair.Current.Keys,
            Seconds = Math.Round(scope.Clock.GetElapsedTime(began).TotalSeconds, 1),
            Findings = [.. report.Findings, .. DrillReport.Shorten(pair.Differences())],
            Unchecked = [.. report.Unchecked, .. DrillReport.Shorten(pair.Unchecked()), NothingRan],
        };
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeAsync("A new API server reads a copy of the data.");
}
