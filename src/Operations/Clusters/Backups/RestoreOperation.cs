using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Runs.Goals;
using Masterplan.Operations.Runs.Reservations;

[assembly: Operation(typeof(RestoreOperation))]

namespace Masterplan.Operations.Clusters.Backups;

internal sealed class RestoreOperation : Operation
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private static readonly string[] Interruptions =
    [
        "Nothing can be changed for up to a minute.",
        "Pods that were created or replaced since the backup are stopped, and those of the backup start again. "
            + "Their Services may be unavailable for a minute or more.",
        "Admission webhooks that could block the restore fail open until their backend is ready.",
        RepeatedWork.Rule,
    ];

    public static OperationInput Backup { get; } =
        new("Backup", InputKind.Text,
            "The backup's id from `backup NAME --list` (default: the newest, not counting the safety backups of restores).")
        {
            ValueName = "ID",
            IsRequired = true,
            Default = EtcdBackups.Latest,
            Label = "Backup",
        };

    public override string Id => WorkflowIds.Restore;

    public override string Command => "restore";

    public override string Summary => "Restore a cluster from a backup, lost masters included.";

    public override string Label => "Restore";

    public override int Rank => 85;

    public override IReadOnlyList<OperationInput> Inputs => [Backup];

    public override Footprint Footprint => new(Reach.Alone)
    {
        Priority = Priority.Recovery,
        Takes = Parts.Turn,
        Duties = Duties.RestoreData,
    };

    public override Consent Consent => Consent.Losses;

    public override string CancelNotice =>
        "if the restore has stopped the control plane, it starts it again first.";

    public override string StartNotice(RunInput input) => $"During a restore: {string.Join(' ', Interruptions)}";

    public override async Task CheckAsync(OperationScope scope)
    {
        await scope.KnownAsync();
        await scope.Get<EtcdBackups>().FindAsync(scope.Cluster, scope.Input.Text(Backup), scope.CancellationToken);
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [LiveGoals.Joined(plan => plan.Masters)];

    public override async Task<IReadOnlyList<Loss>> LossesAsync(OperationScope scope)
    {
        var token = scope.CancellationToken;
        var backup = await scope.Get<BackupHistory>().FindAsync(scope.Cluster, scope.Input.Text(Backup), token);
        var described = BackupHistory.Describe(backup);
        var known = await scope.KnownAsync();
        var unreadable = UnreadableAfterRollback(scope.Cluster, backup.Version, known.Version);

        var cancels = await scope.Get<ActiveRuns>().CancelledByAsync(Id, scope.Cluster, token);

        var text = $"Cluster '{scope.Cluster}' returns to backup {described}. Later changes are lost.";
        var volumes = await ClaimedVolumes.LostSinceAsync(await scope.OfClusterAsync(), backup);
        string[] remarks = [.. volumes, .. cancels, .. unreadable, .. Interruptions, .. await RepeatedAsync(scope, backup)];
        return [EtcdLosses.Since(scope.Cluster, backup.Id) with { Text = text }, .. remarks.Select(Loss.Remark)];
    }

    public override string? ClosingText(RunSummary summary)
    {
        if (summary is not { Status: "cancelled", Changes: > 0 })
            return null;

        return "The restore was cancelled, and its locks were released. "
            + $"Bring the cluster to its spec with: {summary.Line("bootstrap", summary.Cluster)}";
    }

    /// <summary>Preselects the default of the command, which is never the safety copy of a restore.</summary>
    public override async Task<IReadOnlyList<FormField>> FieldsAsync(OperationScope scope)
    {
        var backups = await scope.Get<BackupHistory>().ListAsync(scope.Cluster, scope.CancellationToken);
        var newest = await scope.Get<EtcdBackups>().NewestAsync(scope.Cluster, scope.CancellationToken);
        var options = backups.Select(backup => backup.Id).ToList();
        if (newest is null && options.Count > 0)
            options.Insert(0, "");

        var labels = backups.ToDictionary(backup => backup.Id, BackupHistory.Describe, StringComparer.Ordinal);
        var choice = FormField.Of(Backup) with
        {
            Kind = FieldKind.Choice,
            Value = newest?.Id ?? "",
            Options = options,
            Labels = labels,
        };
        return [choice];
    }

    /// <summary>Empty if the API does not answer, which is a common reason for a restore.</summary>
    private static async Task<List<string>> RepeatedAsync(OperationScope scope, EtcdBackup backup)
    {
        var seen = await Observed.ReadAsync(await scope.OfClusterAsync(), "The Jobs", Patience, async own =>
        {
            var work = new RepeatedWork(await own.AnyApiServerAsync(), own.CancellationToken);
            return await work.BeforeRestoreAsync(backup.TakenAt);
        });
        return seen.Value ?? [];
    }

    private static string[] UnreadableAfterRollback(string cluster, string saved, string current)
    {
        if (KubernetesVersion.Parse(saved).Minor <= KubernetesVersion.Parse(current).Minor)
            return [];

        return
        [
            $"The cluster was rolled back to {current}, which cannot read objects and fields that only {saved} knows. "
                + $"`masterplan backup {cluster} --list` shows earlier backups.",
        ];
    }
}
