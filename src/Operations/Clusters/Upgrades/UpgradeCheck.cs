using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Steering;

namespace Masterplan.Operations.Clusters.Upgrades;

/// <summary>Shows what the run's preflight would see.</summary>
internal sealed class UpgradeCheck(IServiceProvider services, ClusterRegistry registry, DisruptionLock disruptionLock)
{
    public async Task<UpgradeOutlook> ReadAsync(RunInput input, CancellationToken cancellationToken)
    {
        var (cluster, version) = (input.Cluster, input.Text(UpgradeOperation.Version));
        var scope = new OperationScope(services, input, cancellationToken);
        await scope.Get<StartChecks>().CheckInputAsync(Operation.Of<UpgradeOperation>(), scope);
        var plan = await registry.PlanAsync(cluster, cancellationToken);

        var cutOff = await scope.Get<IGate>().FindCutOffAsync(new(services, "", plan, cancellationToken));

        // Resolved on use, because a host that only reads has no connections to nodes.
        var review = services.GetRequiredService<UpgradeReview>();
        var report = await review.ReadAsync(plan, version, [.. cutOff.Keys], cancellationToken);
        await services.GetRequiredService<SettingsReview>().AddToAsync(report, plan, version, cancellationToken);

        var faults = report.VersionFaults.Select(fault => fault.ToString());
        List<string> findings = [.. faults, .. report.Obstacles, .. report.Warnings, .. cutOff.Values.Select(one => one.Warning)];
        if (await disruptionLock.FindAsync(cluster, cancellationToken) is { } holding)
            findings.Add($"Run '{holding.Owner}' holds the disruption lock, for {holding.Purpose}.");

        return new(findings, report.Losses)
        {
            Workloads = report.Workloads,
            Warnings = [.. SpecWarnings.OfHelm(plan.Spec, version), .. report.Advice],
        };
    }
}

/// <summary>
/// <c>findings</c> should be fixed first. <c>losses</c> are what the drains destroy, and do not stop the upgrade.
/// </summary>
internal sealed record UpgradeOutlook(IReadOnlyList<string> Findings, IReadOnlyList<string> Losses)
{
    /// <summary>What the drains do to each workload.</summary>
    public IReadOnlyList<WorkloadForecast> Workloads { get; init; } = [];

    /// <summary>These need no fix before the upgrade.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
