using Masterplan.Activities.Backups;
using Masterplan.Activities.Backups.Recovery;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Clusters.Backups;

/// <summary>The backup is empty if there was none to fetch.</summary>
internal sealed record FetchedBackup(string Backup, bool IsNew)
{
    /// <summary>The host had older records of the cluster.</summary>
    public bool IsUpdated { get; init; }

    /// <summary>The runs that began with the older state.</summary>
    public IReadOnlyList<string> Cancelled { get; init; } = [];

    /// <summary>Workflows, channels, secrets and pauses, such as "channel 'ops'".</summary>
    public IReadOnlyList<string> Restored { get; init; } = [];

    public IReadOnlyList<string> Notes { get; init; } = [];
}

/// <summary>Brings a host up to date: from the bucket, and from the cluster where the bucket does not suffice.</summary>
internal sealed class RecordsFetch(OperationScope scope)
{
    /// <summary>In place of an address, it leaves the bucket out.</summary>
    public const string OnlyCluster = "cluster";

    private readonly BackupCopies _copies = scope.Get<BackupCopies>();
    private readonly CancellationToken _token = scope.CancellationToken;
    private readonly List<string> _notes = [];
    private readonly List<string> _cancelled = [];
    private readonly Restored _restored = new();
    private bool _isUpdated;

    private IHostRecords Host => scope.Get<IHostRecords>();

    private IDbContextFactory<ClusterDatabase> Databases => scope.Get<IDbContextFactory<ClusterDatabase>>();

    /// <summary>This document exists from before a fetch replaces the cluster's records until it has restored the host's.</summary>
    private string Unfinished => $"fetches/{scope.Cluster}";

    /// <summary>Without an address, the cluster's spec names the bucket.</summary>
    public async Task<FetchedBackup> RunAsync(string url, string id)
    {
        var isNew = await scope.FindAsync() is null;
        var backup = "";
        if (await AddressAsync(url) is { } address)
        {
            using var plain = Bucket.Open(address, scope.Services);
            var bucket = _copies.Encrypted(plain);
            backup = await FromBucketAsync(bucket, id, isNew);
            _notes.InsertRange(0, bucket.Skipped);
        }
        else if (id != EtcdBackups.Latest)
        {
            throw new ConfigurationException($"Backup '{id}'", "backup", "There is no bucket to fetch it from.");
        }

        await FromClusterAsync(isAsked: url is "" or OnlyCluster);
        if (!_isUpdated)
            await CancelOvertakenRunsAsync();
        await RetryOwedHooksAsync();

        return new(backup, isNew)
        {
            IsUpdated = _isUpdated && !isNew,
            Notes = [.. _notes, .. _restored.Warnings],
            Cancelled = _cancelled,
            Restored = _restored.Items,
        };
    }

    private async Task<BucketAddress?> AddressAsync(string url)
    {
        const string Example = "https://sos-ch-gva-2.exo.io/my-backups";
        if (url is not ("" or OnlyCluster))
            return BucketAddress.Parse(url) ?? throw Refusal($"'{url}' is not a bucket's address; one is {Example}.");
        if (await scope.FindAsync() is null)
            throw Refusal($"Cluster '{scope.Cluster}' is not known here, so name its bucket, as in {Example}.");

        var plan = await scope.PlanAsync();
        return url == OnlyCluster ? null : BucketAddress.Of(plan.Spec, scope.Get<IClouds>().IsRehearsal);

        static ConfigurationException Refusal(string problem) => new("The bucket", "url", problem);
    }

    private async Task<string> FromBucketAsync(EncryptedBucket bucket, string id, bool isNew)
    {
        if (isNew)
            await NoteUnfinishedAsync();

        var before = await Host.ReadAsync(scope.Cluster, _token);
        var backup = "";
        try
        {
            (backup, _) = await _copies.FetchAsync(bucket, scope.Cluster, id, _token);
        }
        catch (MasterplanException fault) when (id == EtcdBackups.Latest && fault is ConfigurationException or SecretException)
        {
            if (await _copies.Records.FindNewestAsync(bucket, scope.Cluster, built: null, _token) is not { } records)
                throw;
            if (isNew)
                await StoreAsync(records);
            _notes.Add($"Bucket '{bucket}' has the cluster's state, but no usable backup.");
        }

        // Equal generations prove no equal records: a key may have been revoked while the cloud was away.
        if (await CatchUpAsync(bucket) is { Host: { } saved } && await Databases.FindDocumentAsync<string>(Unfinished, _token) is not null)
            await Host.RestoreAsync(scope.Cluster, saved, before, _restored, _token);
        await Databases.UseAsync(database => database.Documents.Where(row => row.Name == Unfinished).ExecuteDeleteAsync(_token), _token);
        if (isNew || _isUpdated)
            await NoteLostRunAsync();

        return backup;
    }

    /// <summary>Returns the bucket's records, unless this host's are newer.</summary>
    private async Task<ClusterRecords?> CatchUpAsync(EncryptedBucket bucket)
    {
        var own = await _copies.Records.ReadOwnAsync(scope.Cluster, _token);
        var ownBuilt = own.ReadGeneration().Current.Built;
        var built = (await FindAheadAsync())?.Built ?? ownBuilt;
        var newest = await _copies.Records.FindNewestAsync(bucket, scope.Cluster, built, _token);

        // A run of this host may have raised the generation meanwhile, so the database is read last.
        own = await _copies.Records.ReadOwnAsync(scope.Cluster, _token);
        if (newest is null || (built == ownBuilt && !newest.Supersedes(own)))
            return newest is null || own.Supersedes(newest) ? null : newest;

        await NoteUnfinishedAsync();
        await CancelRunsAsync();
        await StoreAsync(newest);
        _isUpdated = true;
        if (built != ownBuilt)
            _notes.Add($"Backups from before {newest.Cluster.CreatedAt:u} belong to an earlier cluster with this name.");

        return newest;
    }

    private async Task FromClusterAsync(bool isAsked)
    {
        var ahead = await FindAheadAsync();
        if (ahead is null && (!isAsked || _isUpdated))
            return;

        var cluster = new ClusterScope(scope.Services, "", await scope.PlanAsync(), _token) { Warnings = _notes };
        var places = (await GenerationPlaces.OfAsync(cluster))!;
        if (ahead is not null && ahead.Built != Generation.First(places.Cluster).Built)
            throw RecordsAdoption.LostKeys(scope.Cluster);
        if (ahead is null && await scope.Get<ActiveRuns>().IsAnyUnderWayAsync(scope.Cluster, _token))
            return;

        await new RecordsAdoption(cluster).RunAsync();
        if (ahead is null)
            return;

        await CancelRunsAsync();
        await places.AdoptAsync(ahead);
        _isUpdated = true;
        _notes.Add(
            "The cluster cannot prove later changes to its spec, your secrets, workflows or backups. "
            + $"Compare it with your newest spec: `masterplan apply {scope.Cluster} --spec FILE --dry-run`.");
    }

    private Task<string?> NoteUnfinishedAsync() => Databases.ChangeDocumentAsync<string>(Unfinished, _ => "begun", _token);

    private async Task NoteLostRunAsync()
    {
        var own = await _copies.Records.ReadOwnAsync(scope.Cluster, _token);
        if (own.ReadGeneration() is not { Digest: null, Current.Number: > 0 })
            return;

        scope.Get<LostRuns>().Note(scope.Cluster);
        _notes.Add(LostRuns.Cause);
    }

    private async Task<Generation?> FindAheadAsync()
    {
        if (await scope.FindPlanAsync() is null)
            return null;

        var places = await GenerationPlaces.OfAsync(await scope.OfClusterAsync());
        return await places!.FindAheadAsync();
    }

    private async Task StoreAsync(ClusterRecords records)
    {
        await using var database = await Databases.CreateDbContextAsync(_token);
        await records.ReplaceAsync(database, scope.Get<ISecretStore>(), _token);
    }

    /// <summary>These runs would repeat steps that the other copy has completed.</summary>
    private async Task CancelRunsAsync()
    {
        if (_isUpdated)
            return;

        foreach (var run in await RootRunsAsync())
            await CancelAsync(run);
        if (await scope.Get<ActiveRuns>().FindSoakingAsync(scope.Cluster, _token) is { } soaking)
            await CancelAsync(soaking);

        scope.Get<Generations>().Forget(scope.Cluster);
    }

    /// <summary>If the other copy has torn the cluster down, no mark shows any more that it was ahead.</summary>
    private async Task CancelOvertakenRunsAsync()
    {
        foreach (var run in await RootRunsAsync())
        {
            if (await IsOvertakenAsync(run))
                await CancelAsync(run);
        }
    }

    private async Task RetryOwedHooksAsync()
    {
        foreach (var run in await OwedHooksAsync())
        {
            if (await IsOvertakenAsync(run))
                await scope.Get<IRunRetries>().RetryByItselfAsync(run, "The cluster's state was fetched.");
        }
    }

    private async Task<bool> IsOvertakenAsync(string run)
    {
        var incidents = await scope.Get<IWorkflowInstances>().IncidentsAsync(run, cancellationToken: _token);
        return incidents.Any(incident => incident.IsOf<OldRecordsException>());
    }

    /// <summary>The runs that start the hooks after a turn. A cancel would give these hooks up, which only a person may do.</summary>
    private async Task<List<string>> OwedHooksAsync()
    {
        var instances = scope.Get<IWorkflowInstances>();
        var filter = new InstanceFilter { CorrelationId = scope.Cluster, Status = WorkflowStatus.Running, Take = int.MaxValue };
        var owed = new List<string>();
        foreach (var run in (await instances.ListAsync(filter, _token)).Items.Where(run => run.DefinitionId == RunDetachedHooks.Workflow))
        {
            if (RunDetail.Input(await instances.GetAsync(run.Id, _token), "Phase") == HookPhase.After)
                owed.Add(run.Id);
        }

        return owed;
    }

    /// <summary>A user's run may hold no reservation yet, while the other copy has taken it to its end.</summary>
    private async Task<List<string>> RootRunsAsync()
    {
        var runs = await scope.Get<ActiveRuns>().ListAsync(scope.Cluster, _token);
        var worked = await scope.Get<UsersRuns>().WorkingOnAsync(scope.Cluster, _token);
        var filter = new InstanceFilter { CorrelationId = scope.Cluster, Status = WorkflowStatus.Running, Take = int.MaxValue };
        var started = await scope.Get<IWorkflowInstances>().ListAsync(filter, _token);

        var roots = runs.Where(run => !ClusterWorkflows.IsPart(run, runs))
            .Concat(worked)
            .Concat(started.Items.Where(run => run.IsRoot && UsersRuns.Includes(run)));
        return [.. roots.Select(run => run.Id).Except(await OwedHooksAsync())];
    }

    private async Task CancelAsync(string run)
    {
        var runtime = scope.Get<IWorkflowRuntime>();
        await runtime.AbandonAsync(run, _token);
        if (scope.Get<HostSetup>().Role != HostRole.Answers)
            await runtime.WaitAsync(run, _token);

        _cancelled.Add(run);
        _notes.Add($"Run {run} began with the older state, and is cancelled.");
    }
}
