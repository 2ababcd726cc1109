using Masterplan.Activities.Cloud;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>Compares the saved objects with the running cluster.</summary>
internal sealed class UndeletePlan
{
    private readonly ClusterScope _scope;
    private readonly UndeleteRequest _request;
    private readonly List<ConfigurationFault> _faults = [];

    /// <summary>The existing claims that still have to be reverted, each with its present state.</summary>
    private readonly Dictionary<SavedObject, JsonObject> _outdated = [];

    private UndeletePlan(ClusterScope scope, UndeleteRequest request) => (_scope, _request) = (scope, request);

    public List<SavedObject> Missing { get; } = [];

    /// <summary>Of the missing claims.</summary>
    public List<ClaimFate> Claims { get; } = [];

    public List<RestoredVolume> Restored { get; } = [];

    /// <summary>Their claims and bare pods count as missing.</summary>
    public List<ClaimSwap> Swaps { get; } = [];

    /// <summary>A claim that waits for its restored volume.</summary>
    public SavedObject? Unbound { get; private set; }

    /// <summary>The claims that have their restored volume, as the cluster has them now.</summary>
    public List<SavedObject> Rebound { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>An object whose deletion has not ended yet.</summary>
    public SavedObject? Terminating { get; private set; }

    public static async Task<UndeletePlan> ReadAsync(
        ClusterScope scope, KubernetesApi api, UndeleteRequest request, SavedObjects saved)
    {
        var plan = new UndeletePlan(scope, request);
        plan.Warnings.AddRange(saved.Unreadable);
        foreach (var kind in saved.Objects.GroupBy(one => one.Resource.PathIn(one.Namespace)))
        {
            var unseen = kind.ToDictionary(one => one.Name, StringComparer.Ordinal);
            await foreach (var live in api.PagesAsync(kind.Key, scope.CancellationToken))
            {
                if (unseen.Remove($"{live["metadata"]!["name"]}", out var existing))
                    plan.Compare(existing, live);
            }

            plan.Missing.AddRange(unseen.Values.Where(one => one.Harm is null));
            plan.Warnings.AddRange(unseen.Values.Where(one => one.Harm is not null).Select(one => $"{one} is left out: {one.Harm}."));
        }

        if (saved.IsWholeNamespace)
            await plan.RespectLaterChangesAsync(api, saved, scope.CancellationToken);

        if (saved.OtherCluster is not null)
            plan.SeparateFromSource();

        await plan.WarnOfNewAddressesAsync();
        await plan.FindVolumesAsync(api, saved);
        await plan.FindSwapsAsync(api, saved);
        plan.StopSetsWithoutVolumes();
        return plan._faults.Count == 0 ? plan : throw BackupReader.Refusal(scope, plan._faults);
    }

    /// <summary>A request for a whole namespace must not repeat work, nor undo a later decision.</summary>
    private async Task RespectLaterChangesAsync(
        KubernetesApi api, SavedObjects saved, CancellationToken token)
    {
        foreach (var release in saved.Releases)
        {
            var absent = Missing.Intersect([.. release.Revisions, .. release.Outside]).ToList();
            if (absent.Count == 0 || !await release.HasChangedAsync(api, token))
                continue;

            Missing.RemoveAll(absent.Contains);
            var names = string.Join(", ", absent);
            Warnings.Add($"{release} has changed since the backup, so these are left out: {names}.");
        }

        foreach (var work in Missing.FindAll(one => one.RunsOnce))
            LeaveOut(work, "it may have finished since the backup, and would run again");

        foreach (var related in saved.Related)
        {
            if (await api.GetAsync(related.Path, token) is null)
                LeaveOut(related, "it is cluster-wide, and may have been deleted on purpose");
        }
    }

    /// <summary>The elastic IP of a deleted Service is released within seconds, and Exoscale never gives it out again on request.</summary>
    private async Task WarnOfNewAddressesAsync()
    {
        var held = await _scope.HeldAsync();
        foreach (var service in Missing.Where(one => one.Resource.Name == "services" && one.Content.String("spec.type") == "LoadBalancer"))
        {
            var reserved = held.FirstOrDefault(entry => entry.Name == _scope.Plan.ServiceIpPrefix + service.Id)?.Address;
            var earlier = service.Content.Strings("status.loadBalancer.ingress.ip").FirstOrDefault();
            if (reserved is not null && (earlier is null || earlier == reserved))
                continue;

            var former = earlier is null ? "" : $" instead of {earlier}";
            Warnings.Add($"{service} gets a new public address{former}. Update the DNS records and firewalls that name it.");
        }
    }

    private void SeparateFromSource()
    {
        foreach (var handle in Missing.FindAll(one => one.PointsAtStorage))
        {
            Missing.Remove(handle);
            Warnings.Add($"{handle} is left out, because it points at the storage of another cluster.");
        }

        for (var index = 0; index < Missing.Count; index++)
            Missing[index] = Missing[index].ForOtherCluster();
    }

    private void LeaveOut(SavedObject one, string reason)
    {
        Missing.Remove(one);
        var name = ObjectName.Of(one.Resource, one.Name);
        Warnings.Add($"{one} is left out: {reason}. To undelete it, add `--object {name}`.");
    }

    private void Compare(SavedObject saved, JsonObject live)
    {
        if (live["metadata"]!["deletionTimestamp"] is not null)
            Terminating ??= saved;

        if (saved.Resource.Name == SavedObject.Claims)
            CompareClaim(saved, live);

        if (saved.Resource.Name == "serviceaccounts" && new SavedObject(saved.Resource, live).IsDerived)
            Warnings.Add($"{saved} exists and stays, but without its earlier settings, such as imagePullSecrets.");
    }

    private void CompareClaim(SavedObject saved, JsonObject live)
    {
        var (earlier, present) = (ClaimFate.VolumeOf(saved.Content), ClaimFate.VolumeOf(live));
        var isRestored = present == RestoredVolume.NameFor(_scope, saved);
        var isReverted = _request.Reverted.Contains(saved.Name);
        if ((isRestored || isReverted) && live.String("status.phase") != "Bound")
            Unbound ??= saved;
        else if (isRestored)
            Rebound.Add(saved with { Content = live });

        if (isRestored)
            return;

        if (isReverted)
            _outdated[saved] = live;
        else if (earlier.Length > 0 && earlier != present)
            Warnings.Add($"{saved} exists and stays, but it does not have its earlier volume '{earlier}', nor that data.");
    }

    private async Task FindVolumesAsync(KubernetesApi api, SavedObjects saved)
    {
        var claims = Missing.FindAll(one => one.Resource.Name == SavedObject.Claims);
        claims.AddRange(_outdated.Keys);
        if (claims.Count == 0)
            return;

        var sources = await VolumeSources.ReadAsync(_scope, api, saved);
        foreach (var claim in claims)
        {
            var name = ClaimFate.VolumeOf(claim.Content);
            var volume = saved.Volumes.Find(one => one.Name == name && one.Backup == claim.Backup);
            if (saved.OtherCluster is not null)
                volume = volume?.ForOtherCluster();

            var fate = sources.FateOf(claim, volume?.Content);
            var isReverted = _request.Reverted.Contains(claim.Name);
            Missing.Remove(claim);

            if ((isReverted || !fate.CanReturn) && sources.SnapshotOf(volume) is { } snapshot)
                await RestoreAsync(claim, volume!, snapshot, sources);
            else if (isReverted && saved.OtherCluster is not null)
                Refuse($"{fate}");
            else if (isReverted)
                Refuse($"Backup {claim.Backup} has no snapshot of PVC '{claim.Name}'. See backup.volumes.");
            else
                BindAgain(fate, volume);
        }

        if (await sources.ShortageAsync(_scope, Restored) is { } shortage)
            _faults.Add(new("", shortage));
    }

    private void BindAgain(ClaimFate fate, SavedObject? volume)
    {
        Claims.Add(fate);
        if (fate.Fate == VolumeFate.Orphaned && !Missing.Exists(one => one.Path == volume!.Path))
            Missing.Add(volume!);
        if (fate.CanReturn)
            Missing.Add(fate.Claim);
        else
            Warnings.Add($"{fate}");
    }

    private async Task RestoreAsync(SavedObject claim, SavedObject volume, BackupSnapshot snapshot, VolumeSources sources)
    {
        var restored = new RestoredVolume(_scope, claim, volume, snapshot, sources.InCloud)
        {
            GrownGib = sources.LargestGib(claim, snapshot),
        };
        Restored.Add(restored);
        BackupUses.Reserve(_scope, snapshot.Backup);
        if (!_outdated.TryGetValue(claim, out var live) || HasVolume(live))
            Missing.Add(restored.Claim);

        if (snapshot.Backup != claim.Backup)
        {
            var gap = $"Backup {claim.Backup} has no snapshot of PVC '{claim.Name}'.";
            if (_request.Backup.Length > 0 && _request.Reverted.Contains(claim.Name))
                Refuse($"{gap} The last one before it is that of backup {snapshot.Backup}.");
            Warnings.Add($"{gap} It gets the older data of backup {snapshot.Backup}.");
        }

        var backups = await _scope.Service<EtcdBackups>().ListAsync(_scope.Cluster, _scope.CancellationToken);
        var recorded = backups.SelectMany(backup => backup.Volumes ?? [])
            .FirstOrDefault(one => one.Snapshot == snapshot.InCloud.Id)
            ?? new(claim.Id, snapshot.InCloud.Id);
        if (!recorded.IsSound || !snapshot.IsPrepared)
            Warnings.Add(recorded.Describe(snapshot.Backup).TrimEnd());
    }

    /// <summary>A claim without a volume takes the reserved one by itself.</summary>
    private static bool HasVolume(JsonObject claim) => ClaimFate.VolumeOf(claim).Length > 0;

    private async Task FindSwapsAsync(KubernetesApi api, SavedObjects saved)
    {
        var claims = saved.Objects.FindAll(one => one.Resource.Name == SavedObject.Claims);
        var lost = claims.Count == 0 ? [] : await ClaimedVolumes.FindLostAsync(_scope, api);
        var staying = claims.Except(_outdated.Keys).Select(claim => claim.Id);
        Warnings.AddRange(lost.Intersect(staying).Select(ClaimedVolumes.DescribeLost));

        foreach (var (claim, live) in _outdated.Where(one => HasVolume(one.Value)))
        {
            var swap = await ClaimSwap.ReadAsync(_scope, api, claim with { Content = live });
            Swaps.Add(swap with { HasData = !lost.Contains(claim.Id) });
        }

        foreach (var name in Swaps.SelectMany(swap => swap.BarePods).Distinct())
        {
            if (saved.Objects.Find(one => one.Resource.Name == "pods" && one.Name == name) is { } pod)
                Missing.Add(pod);
            else
                Refuse($"Pod '{name}' uses such a PVC, and nothing would create it again. Delete it first.");
        }
    }

    private void Refuse(string problem) => _faults.Add(new("revertClaims", problem));

    private void StopSetsWithoutVolumes()
    {
        var lost = Claims.FindAll(fate => !fate.CanReturn);
        foreach (var set in Missing.FindAll(one => lost.Exists(fate => one.Creates(fate.Claim))))
        {
            var stopped = set.Content.DeepClone().AsObject();
            stopped["spec"]!["replicas"] = 0;
            Missing[Missing.IndexOf(set)] = set with { Content = stopped };
            Warnings.Add($"{set} returns with 0 replicas, because it would start on an empty volume. Scale it up to accept that.");
        }
    }
}
