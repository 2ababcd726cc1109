using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Drills;

[Activity("Masterplan", "Drills", "Lets the current and an older API server read a fresh snapshot. Fails, naming the objects and "
    + "fields, if the older one would lose any. The cluster is not changed.", DisplayName = "Check way back")]
public sealed class CheckWayBack : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Version", Description = "The older Kubernetes version, as v1.36.5.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var version = ClusterCopy.VersionOf(scope.Context.Get(TargetVersion));
        var pair = await ClusterCopy.CompareAsync(scope, version, ReadingDepth.Fields);
        if (DrillReport.Shorten(pair.Differences()) is { Count: > 0 } losses)
            throw new DrillException($"Cluster '{scope.Cluster}' cannot return to {version} without a loss. {string.Join(' ', losses)}");

        foreach (var line in DrillReport.Shorten(pair.Unchecked()))
            scope.Warn($"Not checked: {line}");
        scope.Context.JournalData["Objects"] = pair.Other.Readable;
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeAsync("The older API server reads a copy of the data. If anything would be lost, the run stops.");
}
