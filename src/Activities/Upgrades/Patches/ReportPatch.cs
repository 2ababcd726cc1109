using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades.Patches;

[Activity("Masterplan", "Patches", "Records how a patch has ended, and notifies the channels.",
    DisplayName = "Report patch")]
public sealed class ReportPatch : PatchActivity, IUnplanned
{
    [Input(DisplayName = "Rollback's problem", Description = "Why the rollback has not succeeded.", Order = -7)]
    public Input<string> RollbackProblem { get; set; } = new("");

    [Input(DisplayName = "Remaining problems", Order = -6,
        Description = "The problems of health that have outlasted the rollback.")]
    public Input<string> Remaining { get; set; } = new("");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var patches = await scope.PatchesAsync();
        if (patches.Last is { Outcome: PatchOutcome.Postponed } postponed && postponed.Run == scope.Run)
        {
            scope.Warn(postponed.Describe());
            return await ConfirmPatch.ReportAsync(scope, postponed);
        }

        var attempt = await ConcludeAsync(scope);
        var record = await scope.ChangePatchesAsync(known => known with
        {
            Last = attempt,
            Excused = known.Excused?.Run == scope.Run ? known.Excused with { End = attempt.At } : known.Excused,
        });

        var (subject, advice) = Describe(scope, attempt, isExcused: record.Excused?.Run == scope.Run);
        if (attempt.Outcome == PatchOutcome.RolledBack)
            scope.Warn($"{subject}. {advice}");
        else if (attempt.Outcome != PatchOutcome.Installed)
            scope.Warn($"{attempt.Describe()} {advice}");

        var message = $"{attempt.Reason}\n{advice}\nDetails: `masterplan runs show {scope.Run}`.".TrimStart();
        var notice = new Notice(subject, message)
        {
            Id = $"patch-{scope.Run}",
            Cluster = scope.Cluster,
            Run = scope.Run,
        };

        var notifier = scope.Service<Notifier>();
        await notifier.ResolveAsync(ConfirmPatch.CauseOf(scope.Cluster), scope.CancellationToken);
        await notifier.AnnounceAsync(notice, scope.CancellationToken);
        return await SendNotifications.SendAsync(scope.Context, scope.CancellationToken);
    }

    /// <summary>The cluster's own records decide, because a person may have rolled back or upgraded meanwhile.</summary>
    private async Task<PatchAttempt> ConcludeAsync(ClusterScope scope)
    {
        var attempt = Attempt(scope, PatchOutcome.Installed);
        var failure = await FailureAsync(scope);
        var current = await scope.ClusterVersionAsync();
        var hasOldVersion = $"{current}" == attempt.From;
        var upgrade = scope.FindUpgrade();

        if (hasOldVersion && upgrade is { Phase: UpgradePhase.RolledBack } && upgrade.To == attempt.To)
        {
            var reason = failure ?? "It was rolled back by hand.";
            return attempt with { Outcome = PatchOutcome.RolledBack, Reason = reason };
        }

        if (failure is not null || hasOldVersion)
        {
            var reason = failure ?? $"The cluster does not have {attempt.To}.";
            return attempt with { Outcome = PatchOutcome.Failed, Reason = reason };
        }

        return attempt;
    }

    private static async Task<string?> FailureAsync(ClusterScope scope)
    {
        var patches = await scope.PatchesAsync();
        if (patches.Last is { Outcome: PatchOutcome.Failed or PatchOutcome.RolledBack } last && last.Run == scope.Run)
            return last.Reason;

        return null;
    }

    private (string Subject, string Advice) Describe(ClusterScope scope, PatchAttempt attempt, bool isExcused)
    {
        var cluster = scope.Cluster;
        var rejected = isExcused
            ? $"Nothing speaks against {attempt.To} itself, so it is tried again."
            : $"{attempt.To} is not tried again. `masterplan upgrade {cluster} --to {attempt.To}` installs it by hand.";

        if (attempt.Outcome == PatchOutcome.Installed)
        {
            return ($"Cluster '{cluster}' was patched to {attempt.To}",
                $"It has stayed healthy. `masterplan rollback {cluster}` returns to {attempt.From}.");
        }

        if (attempt.Outcome == PatchOutcome.RolledBack)
        {
            var health = scope.Context.Get(Remaining) is { Length: > 0 } remaining
                ? $"The rollback has not helped: {remaining}"
                : "Health is as it was before.";
            return ($"Cluster '{cluster}' was rolled back to {attempt.From}", $"{health} {rejected}");
        }

        if (scope.Context.Get(RollbackProblem) is { Length: > 0 } problem)
        {
            return ($"Cluster '{cluster}' could not be rolled back",
                $"{problem} Repair that, and run `masterplan rollback {cluster}`.");
        }

        return ($"The patch of cluster '{cluster}' to {attempt.To} has failed",
            $"Nothing was rolled back. {rejected}");
    }
}
