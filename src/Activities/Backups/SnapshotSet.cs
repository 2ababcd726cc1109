using Masterplan.Activities.Cloud;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Backups;

/// <summary>Takes the snapshots of one backup. Each attempt looks at the cloud, and orders those that are missing.</summary>
internal sealed class SnapshotSet(ClusterScope scope, string backup, SnapshotState state)
{
    private const int MostOrders = 3;
    private const int AtOnce = 16;
    private const string UnderWay = "Snapshots of the volumes are being taken";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly StepTimer _sinceOrders = new(scope.Context, "SnapshotsOrderedAt");

    private CancellationToken Token => scope.CancellationToken;

    private bool HasRunningOrders => state.Claims.Values.Any(claim => claim.Operation is not null);

    /// <summary>Done once the cloud's operations for the last orders have ended.</summary>
    public async Task<Progress> WaitForOrdersAsync()
    {
        await EachAsync(state.Claims.Where(claim => claim.Value.Operation is not null), claim => FollowAsync(claim.Key, claim.Value));
        return HasRunningOrders ? Wait(OperationPolling.Delay(_sinceOrders.Measure())) : Progress.Done;
    }

    public async Task<Progress> TakeAsync(KubernetesApi api, List<BoundClaim> claims)
    {
        // The answer to an order may have been lost, so only the cloud's list counts.
        var listed = await BackupSnapshot.ListAsync(scope);
        var current = listed.Where(snapshot => snapshot.Backup == backup && !snapshot.HasFailed).ToLookup(snapshot => snapshot.Volume);
        state.Seen = claims.ConvertAll(claim => ResultOf(claim, current[claim.CloudId!.Value]));
        if (current.SelectMany(snapshots => snapshots).Any(snapshot => !snapshot.IsReady))
            return Wait(Pause);

        var missing = claims.FindAll(claim => !current.Contains(claim.CloudId!.Value) && state.Of(claim).Orders < MostOrders);
        if (missing.Count == 0)
            return Progress.Done;

        var earlierOrders = missing.Max(claim => state.Of(claim).Orders);
        if (earlierOrders > 0 && !state.HasPaused)
        {
            state.HasPaused = true;
            return Wait(Pause * earlierOrders);
        }

        return await OrderAllAsync(api, missing);
    }

    private static Progress Wait(TimeSpan delay) => Progress.NotYet(new Cause.CloudRefuses(), UnderWay, delay);

    private SavedVolume ResultOf(BoundClaim claim, IEnumerable<BackupSnapshot> snapshots)
    {
        if (snapshots.FirstOrDefault(snapshot => snapshot.IsReady) is not { } ready)
            return new($"{claim}");
        if (ready.IsPrepared)
            return new($"{claim}", ready.InCloud.Id);

        return new($"{claim}", ready.InCloud.Id, state.Of(claim).Problem ?? "Its command or flush failed before the host restarted.");
    }

    /// <summary>The volumes of one pod get their snapshots together.</summary>
    private async Task<Progress> OrderAllAsync(KubernetesApi api, List<BoundClaim> missing)
    {
        state.HasPaused = false;
        _sinceOrders.Restart();
        var users = await ClaimUser.ListAsync(api, Token);
        var groups = missing.GroupBy(claim => users.GetValueOrDefault($"{claim}") ?? (object)claim);
        await EachAsync(groups, async group =>
        {
            var isPrepared = group.Key is not ClaimUser user || await user.TryPrepareAsync(scope, [.. group], state);
            if (isPrepared)
                await Task.WhenAll(group.Select(OrderAsync));
        });

        return Wait(HasRunningOrders ? OperationPolling.Delay(TimeSpan.Zero) : VolumeBackup.PauseAfterFault);
    }

    private async Task OrderAsync(BoundClaim claim)
    {
        var (volume, own) = (claim.CloudId!.Value, state.Of(claim));
        var name = BackupSnapshot.NameOf(scope.Plan, backup, volume, own.Problem is null);
        try
        {
            var operation = await scope.ChangeAsync(
                [VolumeBackup.Taking($"{claim}")], () => scope.Cloud.BlockStorage.CreateSnapshotAsync(volume, name, Token));
            own.Operation = operation.Id;
        }
        catch (ExoscaleException refusal)
        {
            own.Refusal = refusal.Message;
        }

        own.Orders++;
    }

    private async Task FollowAsync(string claim, ClaimState own)
    {
        try
        {
            var operation = await scope.Cloud.Operations.GetAsync(own.Operation!.Value, Token);
            if (operation.State is OperationState.Pending or OperationState.Unknown)
                return;

            operation.EnsureSuccess(VolumeBackup.Taking(claim).What);
        }
        catch (ExoscaleException refusal)
        {
            // If only the answer is missing, the cloud's list shows the snapshot.
            own.Refusal = refusal.Message;
        }

        own.Operation = null;
    }

    /// <summary>One failure stops no other item.</summary>
    public static async Task EachAsync<T>(IEnumerable<T> items, Func<T, Task> act)
    {
        using var turns = new SemaphoreSlim(AtOnce);
        await Task.WhenAll(items.Select(async item =>
        {
            await turns.WaitAsync();
            try
            {
                await act(item);
            }
            finally
            {
                turns.Release();
            }
        }));
    }
}
