using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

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
        var backup = await FindOnceAsync(scope);
        BackupUses.Reserve(scope, backup.Id);

        // Only a restore needs a revision. It has no lock yet, so backups and repairs continue while it asks.
        if (Revision is not null)
            await EtcdLosses.ConfirmRestoreAsync(scope, backup);

        SetOutputs(scope, backup.Id);
        scope.Context.JournalData["Backup"] = backup.Id;
        return Progress.Done;
    }

    private void SetOutputs(ClusterScope scope, string backup)
    {
        scope.Context.Set(Chosen, backup);

        // No cluster makes 10,000 writes a second for years, and each restore begins higher than the one before.
        var revision = scope.Clock.GetUtcNow().ToUnixTimeSeconds() * 10_000;
        scope.Context.Set(Revision, revision.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Later attempts keep the backup that 'latest' has meant in the first one, because the question has named it.</summary>
    private async Task<EtcdBackup> FindOnceAsync(ClusterScope scope)
    {
        var named = scope.Context.Get(Backup) ?? "";
        var property = new StepProperty<string>($"Backup {named}");
        var id = scope.Context.Get(property) ?? named;
        var backup = await scope.Service<EtcdBackups>().FindAsync(scope.Cluster, id, scope.CancellationToken);
        scope.Context.Set(property, backup.Id);
        return backup;
    }

    /// <summary>The backup that a recovery takes from its survivors does not exist yet.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (scope.HasDescribed(SurvivingData.Effect))
            SetOutputs(scope, EtcdBackups.Latest);
        else
            await AttemptAsync(scope);
    }
}
