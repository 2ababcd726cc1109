namespace Masterplan.Activities.Etcd.Backups;

[Activity("Masterplan", "etcd",
    "Copies new backups, encrypted, to the bucket that the spec names, and removes the oldest there. Does nothing without a bucket.",
    DisplayName = "Copy to bucket")]
public sealed class CopyBackups : ClusterActivity, IPreviewed
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (BucketAddress.Of(scope.Plan.Spec, scope.Context.GetRequiredService<IClouds>().IsRehearsal) is not { } address)
            return Progress.Done;
        var failures = scope.Context.GetRequiredService<CopyFailures>();
        try
        {
            using var bucket = new Bucket(address, scope.Context.GetService<BucketKey>());
            var copied = await scope.Context.GetRequiredService<BackupCopies>()
                .UpdateAsync(bucket, scope.Cluster, scope.Plan.Spec.Backup.Keep, scope.CancellationToken);
            scope.Context.JournalData["Bucket"] = $"{address}";
            scope.Context.JournalData["Copied"] = string.Join(", ", copied);
            await failures.ClearAsync(scope.Cluster, scope.CancellationToken);
        }
        catch (MasterplanException exception)
        {
            await failures.RecordAsync(scope.Cluster, exception.Message, scope.CancellationToken);
            if (exception is not BucketException { IsTransient: false } || !scope.Context.Get(MayFail))
                throw;
            scope.Context.AddExecutionLogEntry("Warning", exception.Message);
        }

        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.Plan.Spec.Backup.Bucket is { Length: > 0 } bucket && scope.Preview!.Effects.Contains(BackupEtcd.Effect)
            ? scope.DescribeAsync($"The backup is copied to bucket '{bucket}'.")
            : Task.CompletedTask;
}

[Activity("Masterplan", "etcd", "Finds a backup by its id, or the newest one.", DisplayName = "Choose backup")]
public sealed class ChooseBackup : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Backup", Description = "The backup's id, or 'latest'.")]
    public Input<string> Backup { get; set; } = default!;

    [Output(DisplayName = "Chosen", Description = "The id of the backup that was found.")]
    public Output<string> Chosen { get; set; } = default!;

    [Output(DisplayName = "Revision", Description = "The revision at which "
        + "the restored etcd clusters continue. It is higher than any before, so that every client reads everything again.")]
    public Output<string> Revision { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var backup = await scope.Context.GetRequiredService<EtcdBackups>()
            .FindAsync(scope.Cluster, scope.Context.Get(Backup) ?? "", scope.CancellationToken);
        scope.Context.Set(Chosen, backup.Id);
        // No cluster makes 10,000 writes a second for years, and each restore begins higher than the one before.
        scope.Context.Set(Revision, (scope.Clock.GetUtcNow().ToUnixTimeSeconds() * 10_000).ToString(CultureInfo.InvariantCulture));
        scope.Context.JournalData["Backup"] = backup.Id;
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);
}

[Activity("Masterplan", "etcd", "Finds the clusters whose last backup is "
    + "older than their spec allows. Skips unfinished clusters, and those with a conflicting run.", DisplayName = "Find due backups")]
public sealed class FindDueBackups : FindClusters
{
    private protected override string Workflow => WorkflowIds.ScheduledBackup;

    private protected override bool NeedsLock => false;

    protected override async Task<bool> IsDueAsync(ActivityExecutionContext context, ClusterPlan plan, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        if (plan.Spec.Backup.EveryHours == 0)
            return false;
        var last = await context.GetRequiredService<EtcdBackups>().NewestAsync(plan.Name, cancellationToken);
        if (last?.TakenAt.AddHours(plan.Spec.Backup.EveryHours) > now)
            return false;
        var nodes = await context.GetRequiredService<ClusterRegistry>().NodesAsync(plan.Name, cancellationToken);
        var built = plan.Masters.Count(master => nodes.Any(node => node.Name == master.Name && node.ConfiguredAt is not null));
        // A cluster that gets another master, or a replacement, has data already.
        var hasData = last is not null || nodes.Any(node => node.EtcdJoins is not null);
        return built == plan.Masters.Count || (built > 0 && hasData);
    }
}
