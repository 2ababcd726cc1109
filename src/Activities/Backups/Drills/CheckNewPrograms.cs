using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Drills;

[Activity("Masterplan", "Drills", "Lets the programs of a Kubernetes version read the cluster's own flags, feature gates and kubelet "
    + "settings. Adds their refusals to the upgrade trial.", DisplayName = "Check new programs")]
public sealed class CheckNewPrograms : DrillActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Version", Description = "The new Kubernetes version, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    private protected override DrillKind Kind => DrillKind.DressRehearsal;

    private protected override async Task<DrillReport> AddToAsync(DrillReport report, ClusterScope scope)
    {
        var version = ClusterCopy.VersionOf(scope.Context.Get(TargetVersion));
        var review = new UpgradeReport();
        await scope.Service<SettingsReview>().AddToAsync(review, scope.Plan, $"{version}", scope.CancellationToken);
        if (review.Obstacles.Count > 0)
            throw new NotYetException(string.Join(' ', review.Obstacles));
        return report with
        {
            Findings = [.. report.Findings, .. review.VersionFaults.Select(fault => $"{fault}")],
            Unchecked = [.. report.Unchecked, .. review.Warnings],
        };
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeAsync("The new programs read the cluster's settings.");
}
