using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Records;
using Masterplan.Exoscale.BlockStorage;

namespace Masterplan.Activities.Undeletion;

/// <summary>Compares the saved objects with the running cluster.</summary>
internal sealed class UndeletePlan
{
    private UndeletePlan()
    {
    }

    public List<SavedObject> Missing { get; } = [];

    /// <summary>Of the missing claims.</summary>
    public List<ClaimFate> Claims { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>An object whose deletion has not ended yet.</summary>
    public SavedObject? Terminating { get; private set; }

    public static async Task<UndeletePlan> ReadAsync(ClusterScope scope, KubernetesApi api, SavedObjects saved)
    {
        var plan = new UndeletePlan();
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

        await plan.FindVolumesAsync(scope, api, saved);
        plan.StopSetsWithoutVolumes();
        return plan;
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

        var volume = saved.Resource.Name == SavedObject.Claims ? ClaimFate.VolumeOf(saved.Content) : "";
        if (volume.Length > 0 && volume != ClaimFate.VolumeOf(live))
            Warnings.Add($"{saved} exists and stays, but it does not have its earlier volume '{volume}', nor that data.");

        if (saved.Resource.Name == "serviceaccounts" && new SavedObject(saved.Resource, live).IsDerived)
            Warnings.Add($"{saved} exists and stays, but without its earlier settings, such as imagePullSecrets.");
    }

    private async Task FindVolumesAsync(ClusterScope scope, KubernetesApi api, SavedObjects saved)
    {
        var claims = Missing.FindAll(one => one.Resource.Name == SavedObject.Claims);
        if (claims.Count == 0)
            return;

        var live = await api.ItemsAsync($"/api/v1/{SavedObject.Volumes}", scope.CancellationToken);
        var usesCloud = saved.Volumes.Exists(volume => ClaimFate.CloudIdOf(volume.Content) is not null);
        var listed = usesCloud ? await scope.Cloud.BlockStorage.ListAsync(scope.CancellationToken) : [];
        var inCloud = listed.Where(volume => volume.State != VolumeState.Deleting).Select(volume => $"{volume.Id}").ToHashSet();
        foreach (var claim in claims)
        {
            var volume = saved.Volumes.Find(one => one.Name == ClaimFate.VolumeOf(claim.Content));
            var fate = ClaimFate.Of(claim, volume?.Content, live, inCloud);
            Claims.Add(fate);
            if (fate.Fate == VolumeFate.Orphaned && !Missing.Contains(volume!))
                Missing.Add(volume!);
            if (fate.CanReturn)
                continue;

            Missing.Remove(claim);
            Warnings.Add($"{fate}");
        }
    }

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
