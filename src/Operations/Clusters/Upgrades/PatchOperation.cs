using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Upgrades.Patches;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Runs.Reservations;

[assembly: Operation(typeof(PatchOperation))]

namespace Masterplan.Operations.Clusters.Upgrades;

internal sealed class PatchOperation : Operation
{
    public static OperationInput Version { get; } =
        new("Version", InputKind.Text, "The patch version, even if it has failed before (default: the newest that has not).")
        {
            Option = "--to",
            ValueName = "VERSION",
            Label = "Version (empty: the newest patch)",
        };

    public static OperationInput WhenDue { get; } = new(
        "WhenDue",
        InputKind.Flag,
        "Do what the schedule would: respect kubernetes.autoUpgrade, the release's age and the calendar.");

    public override string Id => WorkflowIds.Patch;

    public override string Command => "patch";

    public override string Summary => "Install the newest patch version now, and roll back if health gets worse.";

    public override string Label => "Patch now";

    public override int Rank => 47;

    public override IReadOnlyList<OperationInput> Inputs => [Version, WhenDue];

    public override Footprint Footprint => Footprint.Watching with { Duties = Duties.ChangeVersion };

    public override bool Disrupts => true;

    public override string CancelNotice =>
        "An upgrade or rollback that this run has started continues, but nothing watches health.";

    public override IReadOnlyList<string> Effects =>
    [
        "The upgrade is tried on a copy of the data, and a backup is taken.",
        "Masters and workers are drained and upgraded now, whatever the maintenance windows say.",
        "If the upgrade gets stuck, or health gets worse afterwards, it is rolled back.",
    ];

    public override async Task CheckAsync(OperationScope scope)
    {
        var known = await scope.KnownAsync();
        var version = scope.Input.Text(Version);
        var spec = known.ReadSpec().Spec;
        if (version.Length == 0)
            return;

        var subject = $"The patch of cluster '{scope.Cluster}'";
        if (scope.Input.Flag(WhenDue))
        {
            var problem = "The schedule chooses its own version. Name only one of the two.";
            throw new ConfigurationException(subject, WhenDue.Path, problem);
        }

        var policy = new PatchPolicy(spec, KubernetesVersion.Parse(known.Version), new());
        if (!policy.IsPatch(version))
        {
            var problem = $"'{version}' is not a higher patch version of {known.Version}. "
                + "`upgrade` and `rollback` reach other versions.";
            throw new ConfigurationException(subject, Version.Path, problem);
        }

        await scope.CheckPublishedAsync(spec, version, subject, Version.Path);
    }

    public override Task<string> VersionAsync(OperationScope scope) => Task.FromResult(scope.Input.Text(Version));

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) => [new(MissedAsync)];

    /// <summary>The steps report a patch that was not installed as a warning.</summary>
    private static async Task<string?> MissedAsync(OperationScope scope)
    {
        var record = await scope.Get<PatchRecords>().ReadAsync(scope.Cluster, scope.CancellationToken);
        var runs = await scope.Get<ActiveRuns>().ListAsync(scope.Cluster, scope.CancellationToken);
        if (record.Last is { } last && runs.Any(run => run.Id == last.Run))
        {
            var isInstalled = last.Outcome == PatchOutcome.Installed;
            return isInstalled ? null : $"cluster '{scope.Cluster}' was not patched to {last.To}";
        }

        return record.LookProblem is null ? null : "the releases are unknown";
    }

    public override string? ClosingText(RunSummary summary)
    {
        var status = summary.Line("status", summary.Cluster);
        return summary switch
        {
            { Missed: not null, Warnings.Count: > 0 } => $"The cluster is not patched. The warnings say why. Next: {status}",
            { IsSuccess: true, Version: { } version } => $"The cluster runs {version}. See the next patch with: {status}",
            { IsSuccess: true } => $"See the version and the next patch with: {status}",
            _ => null,
        };
    }
}
