using k8s.Models;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.BlockStorage;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>A new volume for a claim, filled from a snapshot of the backup's PersistentVolume.</summary>
internal sealed class RestoredVolume(
    ClusterScope scope, SavedObject claim, SavedObject original, BackupSnapshot snapshot, List<Volume> inCloud)
{
    /// <summary>
    /// Kubernetes binds the claim with this capacity, so the kubelet grows the file system at its mount.
    /// Exoscale's driver does not do that by itself.
    /// </summary>
    private const string SizeOfFileSystem = "volume.alpha.kubernetes.io/pre-resize-capacity";

    public string Name { get; } = NameFor(scope, claim);

    /// <summary>The size of the largest volume that the claim has had since the backup.</summary>
    public long GrownGib { get; init; }

    public long Gib =>
        inCloud.Find(one => one.Name == Name && HasSize(one))?.Size ?? Math.Max(SavedGib, GrownGib);

    public SavedObject Claim => claim.BoundTo(PersistentVolume(Guid.Empty));

    private string ClaimId => $"{claim.Namespace}/{claim.Name}";

    private long SavedGib => GibOf(original.Content);

    public static long GibOf(JsonObject volume)
    {
        var bytes = new ResourceQuantity(volume.String("spec.capacity.storage")).ToDecimal();
        return (long)Math.Ceiling(bytes / (1L << 30));
    }

    /// <summary>Each attempt of a step finds the same name. It has the form of the driver's names.</summary>
    public static string NameFor(ClusterScope scope, SavedObject claim)
    {
        var step = scope.IsInStep ? $"{scope.Context.WorkflowExecutionContext.Id} {scope.Step}" : "";
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{step} {claim.Path}"));
        return $"{scope.Cluster}-{new Guid(hash.AsSpan(0, 16))}";
    }

    /// <summary>Settled once each has a PersistentVolume that waits for its claim.</summary>
    public static async Task<Progress> AdvanceAsync(
        ClusterScope scope, KubernetesApi api, List<RestoredVolume> volumes)
    {
        if (volumes.Count == 0)
            return Progress.Done;

        var listed = await scope.Cloud.BlockStorage.ListAsync(scope.CancellationToken);
        var byName = listed.Where(one => one.State != VolumeState.Error).ToLookup(one => one.Name);
        var missing = volumes.FindAll(volume => !byName.Contains(volume.Name));
        if (missing.IntersectBy(listed.Select(one => one.Name), one => one.Name).FirstOrDefault() is { } failed)
        {
            const string Problem = "Exoscale reports an error for it. Delete it there, then retry the step.";
            throw new ConfigurationException($"The new volume '{failed.Name}'", "", Problem);
        }

        var ordering = await CloudOrders.ChangeAllAsync(scope, missing, one => one.OrderAsync(), one => one.Order);
        if (!ordering.IsDone)
            return ordering;

        foreach (var volume in volumes)
        {
            var found = byName[volume.Name].FirstOrDefault();

            // The claim was planned with an earlier list. The next attempt plans it with the real size.
            var hasOtherSize = found is not null && HasSize(found) && found.Size != volume.Gib;
            if (found?.State == VolumeState.Creating || hasOtherSize)
                return CloudOrders.Wait($"The volume of PVC {volume.ClaimId} is being filled");

            await volume.ReserveAsync(api, found?.Id ?? Guid.Empty);
        }

        return Progress.Done;
    }

    private static bool HasSize(Volume volume) =>
        volume is { Size: > 0, State: not (VolumeState.Error or VolumeState.Deleting) };

    private Change Order => Change.Of(Verbs.Restore, Subjects.ClaimVolume, ClaimId, detail: snapshot.Backup);

    private Task<Exoscale.Operations.Operation> OrderAsync() =>
        scope.Cloud.BlockStorage.CreateAsync(Name, (int)Gib, snapshot.InCloud.Id, scope.CancellationToken);

    private async Task ReserveAsync(KubernetesApi api, Guid id)
    {
        var token = scope.CancellationToken;
        if (await api.GetAsync(BoundClaim.Volumes.Below(Name), token) is not null)
            return;

        var volumes = await api.ItemsAsync(BoundClaim.Volumes, token);
        var change = Change.Of(Verbs.Reserve, Subjects.ClaimVolume, ClaimId, detail: "new");
        await scope.ChangeAsync([change], async () =>
        {
            foreach (var rival in volumes.Where(IsRival))
            {
                // With a false uid, it can no longer take the claim.
                var patch = ClaimSwap.Retirement(Name);
                patch["spec"]!["claimRef"] = new JsonObject { ["uid"] = $"{Guid.Empty}" };
                await api.PatchAsync(BoundClaim.Volumes.Below(rival.String("metadata.name")), patch, token);
            }

            await api.CreateAsync(ObjectWriter.Manager, BoundClaim.Volumes, PersistentVolume(id), token);
        });
    }

    /// <summary>The volume that a cancelled run has reserved, or the newer volume of a deleted claim.</summary>
    private bool IsRival(JsonObject volume) =>
        ClaimFate.HolderOf(volume) == ClaimId
        && (volume.Field("spec.claimRef.uid") is null || KeptVolume.IsKept(volume));

    private JsonObject PersistentVolume(Guid id)
    {
        var volume = original.ForCreation();
        var metadata = volume["metadata"]!.AsObject();
        metadata["name"] = Name;
        metadata.Remove("finalizers");
        metadata.Remove("managedFields");
        volume["spec"]!["capacity"]!["storage"] = $"{Gib}Gi";
        volume["spec"]!["csi"]!["volumeHandle"] = $"{scope.Plan.Spec.Zone}/{id}";

        // A snapshot of an earlier backup may have any smaller size.
        var filled = snapshot.Backup == claim.Backup ? SavedGib : 1;
        var annotations = (metadata["annotations"] ??= new JsonObject()).AsObject();
        if (filled < Gib)
            annotations[SizeOfFileSystem] = $"{filled}Gi";

        return volume;
    }
}
