using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>One attempt at the volumes of a backup. A lasting fault ends the work, and is no fault of the step.</summary>
internal sealed class VolumeWork(ClusterScope scope, string backup, SnapshotState state)
{
    private readonly StepTimer _sinceBegin = new(scope.Context, "SnapshotsBeganAt");
    private readonly StepTimer _sinceFault = new(scope.Context, "SnapshotsFailSince");

    public SnapshotState State => state;

    /// <summary>False if the cluster has neither snapshots nor retained volumes.</summary>
    public bool IsInUse { get; private set; } = true;

    /// <summary>What has ended the work early.</summary>
    public string? Fault { get; private set; }

    public async Task<Progress> AdvanceAsync(TimeSpan patience)
    {
        var progress = Progress.Done;
        if (_sinceBegin.Measure() < patience)
        {
            using var late = new CancellationTokenSource(patience - _sinceBegin.Elapsed, scope.Clock);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);

            // Only the first reading of the claims warns of those that get no snapshot.
            var limited = new ClusterScope(scope.Context, scope.Plan, limit.Token) { Warnings = state.Seen is null ? null : [] };
            Fault = await VolumeBackup.TryAsync(scope, async () => progress = await RetryAsync(limited));
        }
        else
        {
            Fault = VolumeBackup.TookTooLong;
        }

        if (progress.IsDone)
            _sinceBegin.Reset();
        return progress;
    }

    private async Task<Progress> RetryAsync(ClusterScope limited)
    {
        var before = JsonSerializer.Serialize(state);
        try
        {
            var progress = await WorkAsync(limited);
            _sinceFault.Reset();
            return progress;
        }
        catch (Exception fault) when (Transience.IsTransient(fault))
        {
            var hasAdvanced = JsonSerializer.Serialize(state) != before;
            if (hasAdvanced)
                _sinceFault.Reset();
            if (_sinceFault.Measure() >= VolumeBackup.PatienceWithFaults)
                throw;

            return Progress.NotYet(fault.Message, VolumeBackup.PauseAfterFault);
        }
    }

    private async Task<Progress> WorkAsync(ClusterScope limited)
    {
        var snapshots = new SnapshotSet(limited, backup, state);
        var orders = await snapshots.WaitForOrdersAsync();
        if (!orders.IsDone)
            return orders;

        var api = await limited.AnyApiServerAsync();
        var claims = await VolumeBackup.RetainAsync(limited, api);
        var expired = new ExpiredSnapshots(limited, claims);
        state.Seen ??= claims.ConvertAll(claim => new SavedVolume($"{claim}"));

        // If old snapshots make no room, the new ones may still fit.
        var pruning = Progress.Done;
        if (claims.Count > 0 && !state.HasBegun)
            await VolumeBackup.TryAsync(scope, async () => pruning = await expired.PruneAsync(api));
        if (!pruning.IsDone)
            return pruning;

        state.HasBegun = true;
        var taking = claims.Count > 0 ? await snapshots.TakeAsync(api, claims) : Progress.Done;
        if (!taking.IsDone)
            return taking;

        if (await VolumeBackup.TryAsync(scope, async () => pruning = await expired.PruneAsync(api)) is { } unpruned)
            scope.Warn($"Old snapshots stay until the next backup. {unpruned}");

        IsInUse = expired.AreAnyLeft;
        return pruning;
    }
}
