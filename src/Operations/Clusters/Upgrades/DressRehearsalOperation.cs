using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Setup;

[assembly: Operation(typeof(DressRehearsalOperation))]

namespace Masterplan.Operations.Clusters.Upgrades;

internal sealed class DressRehearsalOperation : ReportingOperation
{
    public override string Id => WorkflowIds.DressRehearsal;

    public override string Command => "upgrade";

    public override string Switch => "--rehearse";

    public override string Summary =>
        "Only try the new version on a throw-away copy of the cluster's data, and show the differences.";

    public override string Label => "Try an upgrade";

    public override string Page => "dress-rehearsal";

    public override int Rank => 41;

    public override IReadOnlyList<OperationInput> Inputs => [UpgradeOperation.Version];

    public override IReadOnlyList<string> Effects =>
    [
        "On a master, the current and the new API server read a throw-away copy of the cluster's data. "
            + "The cluster is not changed.",
    ];

    protected override DrillKind Kind => DrillKind.DressRehearsal;

    public override async Task CheckAsync(OperationScope scope)
    {
        var known = await scope.KnownAsync();
        var version = scope.Input.Text(UpgradeOperation.Version);
        var subject = $"The upgrade trial of cluster '{scope.Cluster}' with {version}";

        var current = KubernetesVersion.Parse(known.Version);
        var faults = UpgradeRules.Check(current, version, new Dictionary<string, KubernetesVersion>()).ToList();
        if (faults.Count > 0)
            throw new ConfigurationException(subject, faults);

        await scope.CheckPublishedAsync(known.ReadSpec().Spec, version, subject, UpgradeOperation.Version.Path);
    }

    public override Task<string> VersionAsync(OperationScope scope) =>
        Task.FromResult(scope.Input.Text(UpgradeOperation.Version));

    protected override string Heading(DrillReport report)
    {
        if (report.Error is not null || report.Versions is not [var current, var next])
            return "The upgrade trial did not get to its end:";

        var found = report.HasPassed ? "no difference" : Plural.Of(report.Findings.Count, "difference");
        var objects = Plural.Of(report.Objects, "object");
        var time = $"{report.Seconds:0.0} s";
        var end = report.HasPassed ? '.' : ':';
        return $"The upgrade trial found {found} between {current} and {next} in {objects}, in {time}{end}";
    }
}
