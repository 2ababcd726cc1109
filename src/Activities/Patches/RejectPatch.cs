using Masterplan.Activities.Notifications;

namespace Masterplan.Activities.Patches;

[Activity("Masterplan", "Patches", "Records that a patch version has failed, so that it is not tried again, and notifies the channels.",
    DisplayName = "Reject patch")]
public sealed class RejectPatch : PatchActivity
{
    [Required]
    [Input(DisplayName = "Reason", Description = "Why it has failed, in sentences.", Order = -7)]
    public Input<string> Reason { get; set; } = default!;

    [Output(DisplayName = "Must roll back", Description = "False if the upgrade changed nothing, or a person has moved on since.")]
    public Output<bool> MustRollBack { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var attempt = Attempt(scope, PatchOutcome.Failed, scope.Context.Get(Reason) ?? "");
        await scope.ChangePatchesAsync(record => record.Reject(new(attempt.To, attempt.Reason, attempt.At)) with { Last = attempt });
        var mustRollBack = scope.Secrets.FindUpgrade(scope.Cluster) is { Phase: not UpgradePhase.RolledBack } upgrade
            && (upgrade.From, upgrade.To) == (attempt.From, attempt.To);
        scope.Context.Set(MustRollBack, mustRollBack);
        if (!mustRollBack)
            return Progress.Done;

        // The schedule of notifications sends it if no later step does. A channel that is down must not delay the rollback.
        var message = $"{attempt.Reason}\nIt goes back to {attempt.From}. Details: `masterplan runs show {scope.Run}`.";
        var notice = new Notice($"The patch of cluster '{scope.Cluster}' to {attempt.To} has failed", message)
        {
            Id = $"patch-{scope.Run}-failed", Cluster = scope.Cluster, Run = scope.Run,
        };
        await scope.Service<Notifier>().AnnounceAsync(notice, scope.CancellationToken);
        return Progress.Done;
    }
}
