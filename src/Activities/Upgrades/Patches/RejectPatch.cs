using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades.Patches;

[Activity("Masterplan", "Patches",
    "Records that a patch has failed, and notifies the channels. "
        + "If the version itself may be at fault, it is not tried again.",
    DisplayName = "Reject patch")]
public sealed class RejectPatch : PatchActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Reason", Description = "Why it has failed, in sentences.", Order = -7)]
    public Input<string> Reason { get; set; } = default!;

    [Input(DisplayName = "Baseline", Description = "The output Health of a check before the patch.", Order = -6)]
    public Input<string> Baseline { get; set; } = new("");

    [Output(
        DisplayName = "Must roll back",
        Description = "False if the upgrade changed nothing, or a person has moved on since.")]
    public Output<bool> MustRollBack { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var attempt = Attempt(scope, PatchOutcome.Failed, scope.Context.Get(Reason) ?? "");
        var upgrade = scope.FindUpgrade();
        var mustRollBack = upgrade is { Phase: not UpgradePhase.RolledBack }
            && (upgrade.From, upgrade.To) == (attempt.From, attempt.To);
        scope.Context.Set(MustRollBack, mustRollBack);

        var known = await scope.PatchesAsync();
        if (!mustRollBack)
        {
            var hasBegun = known.Last is not { } begun || upgrade?.Since >= begun.At;
            var postponed = attempt with { Outcome = PatchOutcome.Postponed };
            if (hasBegun)
                await scope.ChangePatchesAsync(record => Rejecting(record, attempt));
            else
                await scope.ChangePatchesAsync(record => record with { Last = postponed });

            return Progress.Done;
        }

        if (await FindExcuseAsync(scope, known, upgrade!) is { } excuse)
        {
            attempt = attempt with { Reason = $"{attempt.Reason} {excuse}" };
            var excused = new ExcusedPatch(attempt.To, scope.Run);
            await scope.ChangePatchesAsync(record => record with { Last = attempt, Excused = excused });
        }
        else
        {
            await scope.ChangePatchesAsync(record => Rejecting(record, attempt));
        }

        await AnnounceAsync(scope, attempt);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeAsync("The patch is recorded as failed, so automatic patches may leave its version out.");

    // The schedule of notifications sends it if no later step does. A channel that is down must not delay the rollback.
    private static async Task AnnounceAsync(ClusterScope scope, PatchAttempt attempt)
    {
        var message = $"{attempt.Reason}\nIt goes back to {attempt.From}. "
            + $"Details: `masterplan runs show {scope.Run}`.";
        var notice = new Notice($"The patch of cluster '{scope.Cluster}' to {attempt.To} has failed", message)
        {
            Id = $"patch-{scope.Run}-failed",
            Cluster = scope.Cluster,
            Run = scope.Run,
        };

        await scope.Service<Notifier>().AnnounceAsync(notice, scope.CancellationToken);
    }

    private static PatchRecord Rejecting(PatchRecord record, PatchAttempt attempt) =>
        record.Reject(new(attempt.To, attempt.Reason, attempt.At)) with { Last = attempt };

    /// <summary>A second failure of a version is evidence by itself, but no version powers a machine off.</summary>
    private async Task<string?> FindExcuseAsync(ClusterScope scope, PatchRecord known, UpgradeRecord upgrade)
    {
        var cloud = await new ClusterObserver(scope).TakeAsync(SnapshotParts.Cloud);
        if (cloud.Absent is [var absent, ..])
            return $"{absent}";
        if (known.Excused is { } earlier && earlier.Version == upgrade.To && earlier.Run != scope.Run)
            return null;

        var baseline = HealthJson.Parse(scope.Context.Get(Baseline), "baseline");
        if (upgrade.Phase == UpgradePhase.Upgraded)
            return null;

        var health = Health.Baseline.WithWorkloads(await new ClusterObserver(scope).TakeAsync(SnapshotParts.Live));
        var expectation = Expectation.Of(health.Problems, baseline, Tolerance.None);
        return expectation.Passes ? "The cluster is healthy with it." : null;
    }
}
