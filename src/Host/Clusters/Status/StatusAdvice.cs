using Masterplan.Activities.Notifications;

namespace Masterplan.Host.Clusters.Status;

/// <summary>Something that a cluster's status names, with its remedies as data.</summary>
internal sealed record StatusAdvice(string Subject, IReadOnlyList<Remedy> Remedies)
{
    /// <summary>The run that is suspended or paused.</summary>
    public string? Run { get; init; }

    public static async Task<IReadOnlyList<StatusAdvice>> OfAsync(
        ClusterStatus status, IServiceProvider services, CancellationToken cancellationToken)
    {
        var instances = services.GetRequiredService<IWorkflowInstances>();
        var work = await services.GetRequiredService<ActiveRuns>().ReadAsync(status.Cluster, cancellationToken);
        var runs = status.Runs.Select(run => run.Id).Append(status.Upgrade?.Run).OfType<string>();

        var advice = new List<StatusAdvice>();
        foreach (var run in runs)
        {
            var incidents = await instances.IncidentsAsync(run, cancellationToken: cancellationToken);
            var instance = await instances.FindAsync(run, cancellationToken);
            if (instance is { IsPaused: true })
                advice.Add(Always($"Run {run} is paused.", $"runs resume {run}") with { Run = run });
            else if (incidents is [var first, ..])
                advice.Add(new(first.Message, IncidentRemedy.DataOf(first, status.Cluster, run)) { Run = run });
        }

        // Causes come first, because a run may be suspended for one of them.
        var causes = status.Findings
            .Where(finding => finding.Remedies.Count > 0)
            .Select(finding => new StatusAdvice(finding.Text, finding.Remedies));
        return [.. causes, .. advice, .. OfCluster(status, work)];
    }

    private static StatusAdvice Always(string subject, string command) =>
        new(subject, [Remedy.Run(Remedy.Always, command)]);

    private static List<Remedy> OfUpgrade(UpgradeView upgrade, string cluster, ClusterWork work)
    {
        var back = BlockedRemedies.Clear(Remedy.Run(Remedy.VersionIsUnwanted, $"rollback {cluster}"), work);
        return upgrade switch
        {
            { Phase: "rolling back", IsAbandoned: true } => [back with { When = Remedy.Always }],
            { Phase: "rolling back" } => [],
            { IsAbandoned: true } => [back, Remedy.Run(Remedy.Always, $"upgrade {cluster} --to {upgrade.To}")],
            { WayBack: "none" } => [],
            _ => [back],
        };
    }

    private static IEnumerable<StatusAdvice> OfCluster(ClusterStatus status, ClusterWork work)
    {
        var name = status.Cluster;
        if (status is { DisruptionLock: { } holding, Runs: [] })
        {
            var holder = holding.Owner.Split('/')[0];
            yield return Always("The disruption lock is left.", $"maintenance {name} --unlock {holder}");
        }

        foreach (var leftover in status.Leftovers)
            yield return Always(leftover, $"drain-cleanup {name}");

        if (status.UnappliedSettings is { } unapplied)
            yield return Always(unapplied, $"bootstrap {name}");

        if (status.Upgrade is { } upgrade && OfUpgrade(upgrade, name, work) is [_, ..] remedies)
            yield return new(upgrade.Text, remedies);

        if (status.CertificateDays is { } days && CertificateLife.IsShort(days))
            yield return Always($"Certificates: {CertificateLife.Describe(days)}.", $"certificates {name} --renew");

        if (status.Backup.IsLate)
            yield return Always($"Backups: {status.Backup.Describe()}.", $"backup {name}");
    }
}
