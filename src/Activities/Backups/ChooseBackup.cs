using Masterplan.Activities.Backups;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Etcd.Backups;

[Activity("Masterplan", "etcd", "Finds a backup by its id, or the newest one.", DisplayName = "Choose backup")]
public sealed class ChooseBackup : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Backup", Description = "The backup's id, or 'latest'.")]
    public Input<string> Backup { get; set; } = default!;

    [Output(DisplayName = "Chosen", Description = "The id of the backup that was found.")]
    public Output<string> Chosen { get; set; } = default!;

    [Output(
        DisplayName = "Revision",
        Description = "The revision at which the restored etcd clusters continue. "
            + "It is higher than any before, so that every client reads everything again.")]
    public Output<string> Revision { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var backups = scope.Context.GetRequiredService<EtcdBackups>();
        var id = scope.Context.Get(Backup) ?? "";
        var backup = await backups.FindAsync(scope.Cluster, id, scope.CancellationToken);

        // Only a restore needs a revision. It has no lock yet, so backups and repairs continue while it asks.
        var source = id == EtcdBackups.Latest ? $"its newest backup, now {backup.Id}" : $"backup {id}";
        if (Revision is not null)
            await DataLoss.OfEtcd(scope, source).ConfirmAsync(scope);

        scope.Context.Set(Chosen, backup.Id);

        // No cluster makes 10,000 writes a second for years, and each restore begins higher than the one before.
        var revision = scope.Clock.GetUtcNow().ToUnixTimeSeconds() * 10_000;
        scope.Context.Set(Revision, revision.ToString(CultureInfo.InvariantCulture));

        scope.Context.JournalData["Backup"] = backup.Id;
        return Progress.Done;
    }

    /// <summary>The backup that a recovery takes from its survivors does not exist yet.</summary>
    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.Preview!.Effects.Contains(SurvivingData.Effect) ? Task.CompletedTask : AttemptAsync(scope);
}
