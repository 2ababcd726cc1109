using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Monitoring.Status;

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
            {
                var ways = RunRemedies.DataOf(first, status.Cluster, run);
                advice.Add(new(first.Message, await ForceFailedCleanUpAsync(ways, run, services, cancellationToken)) { Run = run });
            }
        }

        if (status.Upgrade is { } upgrade && OfUpgrade(upgrade, status.Cluster, work) is [_, ..] remedies)
            advice.Add(new(upgrade.Text, remedies));

        // Causes come first, because a run may be suspended for one of them.
        var causes = status.Conditions.Where(condition => condition.IsFinding);
        var due = status.Conditions.Where(condition => condition.IsDue);
        return [.. Of(causes), .. advice, .. Of(due)];
    }

    /// <summary>A cancel waits for the run's clean-up, so only a forced one ends a run whose clean-up fails.</summary>
    private static async Task<IReadOnlyList<Remedy>> ForceFailedCleanUpAsync(
        IReadOnlyList<Remedy> remedies, string run, IServiceProvider services, CancellationToken cancellationToken)
    {
        if (!remedies.SelectMany(remedy => remedy.Commands).Any(IsCancel))
            return remedies;

        var detail = await services.GetRequiredService<RunDetails>().ReadAsync(run, cancellationToken);
        if (!detail.IsCleaningUp)
            return remedies;
        return [.. remedies.Select(remedy => remedy with { Commands = [.. remedy.Commands.Select(Forced)] })];

        static bool IsCancel(IReadOnlyList<string> command) => command is ["runs", "cancel", _];

        static IReadOnlyList<string> Forced(IReadOnlyList<string> command) => IsCancel(command) ? [.. command, "--force"] : command;
    }

    private static IEnumerable<StatusAdvice> Of(IEnumerable<Condition> conditions) =>
        from condition in conditions
        where condition.Remedies.Count > 0
        select new StatusAdvice(condition.Text, condition.Remedies);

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
}
