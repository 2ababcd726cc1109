using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>Runs Helm only for a change of the chart or its values. Drift is repaired from the release, so that no hook runs.</summary>
internal sealed class ChartInstaller(ClusterScope scope, ClusterObjects objects, Inventory inventory, Owners owners)
{
    private const string Manager = Handover.Helm;

    private readonly Helm _helm = new(scope, inventory);

    /// <summary>
    /// Returns the keys of the release's objects.
    /// Null for somebody else's release, and in a preview of a change, because only Helm knows them.
    /// </summary>
    public async Task<List<ObjectKey>?> SyncAsync(ChartSpec chart, OwnSecrets secrets)
    {
        var (history, digest) = (await SettledHistoryAsync(), secrets.DigestOf(chart));
        var isCurrent = history is [.., { IsDeployed: true } last]
            && (inventory.IsOnce || (inventory.Digest == digest && inventory.Revision == last.Revision));
        if (isCurrent && !inventory.IsStored && !chart.Adopt)
            return null;
        if (!isCurrent)
        {
            var verb = history.Exists(release => release.WasDeployed) ? Verbs.Upgrade : Verbs.Install;
            var source = chart.Url.Length > 0 ? PinnedDownloads.Shown(chart.Url) : $"{chart.ChartName()} {chart.Version}";
            await scope.ForecastAsync(() => ForecastAsync(chart, history));
            await scope.ChangeAsync(
                [Change.Of(verb, Subjects.Chart, $"{chart.Namespace}/{inventory.Name}", detail: source)],
                () => InstallAsync(chart, secrets.Expand(chart.Values.ToJson()), history));
            objects.Rediscover();
            if (await scope.ObserveAsync(HistoryAsync) is not { } installed)
                return null;

            history = installed;
            (inventory.Digest, inventory.Revision) = (digest, history[^1].Revision);
            inventory.Objects = [.. history[^1].Keys.Union(inventory.Objects)];
            await inventory.SaveAsync(scope, objects.Api);
        }
        else if (!inventory.IsOnce)
        {
            await RepairAsync(history[^1]);
        }

        owners.Want([.. history[^1].Keys, .. history[^1].Kept]);
        return [.. history[^1].Keys];
    }

    /// <summary>Leaves the objects that hold data, and those that a successor has now.</summary>
    public async Task UninstallAsync()
    {
        if (await SettledHistoryAsync() is not [.., var last] history)
            return;

        var text = $"Chart '{inventory.Name}' is uninstalled from namespace {inventory.Namespace}.";
        var loss = new Loss(LossKind.Workload, $"Chart {inventory.Namespace}/{inventory.Name}", text);
        await DataLoss.OfResource($"Uninstall chart '{inventory.Name}'", loss).ConfirmAsync(scope);

        var doomed = new HashSet<ObjectKey>();
        var spared = new SparedObjects(scope);
        foreach (var key in last.Keys.Where(key => !key.HoldsData() && !spared.Has(key)))
        {
            if (await objects.FindAsync(key) is not { } found || owners.HasSuccessor(inventory, found))
                continue;

            doomed.Add(key);
            FutureCluster.Of(scope)?.NoteDeleted(found.Key.Id());
            await DependentData.PreviewAsync(scope, objects.Api, found);
            if (key is { Group: "", Kind: "Secret" })
                scope.Foresee(new(LossKind.Workload, $"{key}", $"{key} of {inventory.Title} is deleted."));
        }

        var removal = Change.Of(Verbs.Remove, Subjects.Chart, $"{inventory.Namespace}/{inventory.Name}");
        await scope.ChangeAsync([removal], async () =>
        {
            await BeginAsync(history);
            await last.ListOnlyAsync(doomed, objects.Api, scope.CancellationToken);
            await _helm.UninstallAsync();
        });
    }

    private async Task ForecastAsync(ChartSpec chart, List<HelmRelease> history)
    {
        if (chart.Adopt)
            scope.Warn($"Chart '{chart.Name}' has adopt: true, so it takes over existing objects with the names of its own.");
        FutureCluster.Of(scope)!.NoteUnknown(chart.Namespace);
        await scope.DescribeAsync($"Helm renders {inventory.Title} only in the run, so its objects and pods are not checked.");
        if (inventory.DeletesData && history.Count > 0 && inventory.Objects.Where(key => key.HoldsData()).ToList() is [_, ..] data)
        {
            var titles = string.Join(", ", data.Select(key => $"{key.Kind} {key.Name}"));
            var loss = $"These are deleted with their data, if {inventory.Title} no longer has them: {titles}.";
            scope.Foresee(new(LossKind.StoredObject, $"Chart {inventory.Namespace}/{inventory.Name}/{titles}", loss));
        }
    }

    private Task<List<HelmRelease>> HistoryAsync() => HelmRelease.HistoryAsync(objects.Api, inventory, scope.CancellationToken);

    /// <summary>No helm is working on an unfinished revision in it.</summary>
    private async Task<List<HelmRelease>> SettledHistoryAsync()
    {
        var history = await HistoryAsync();
        if (history is not [.., { IsUnfinished: true } unfinished])
            return history;
        await scope.WaitAsync(() => _helm.WaitForEndAsync(unfinished, isOwn: inventory.IsChanging));
        // It may have finished since the first look.
        return await HistoryAsync();
    }

    /// <summary>
    /// Helm refuses to continue after an unfinished revision, so that is deleted. So are those of a release that was never deployed,
    /// because an upgrade would skip its install hooks. Helm adopts their objects, and the inventory has those that it no longer needs.
    /// </summary>
    private async Task InstallAsync(ChartSpec chart, JsonObject values, List<HelmRelease> history)
    {
        await BeginAsync(history);
        var wasDeployed = history.Exists(release => release.WasDeployed);
        foreach (var release in history.Where(release => release.IsUnfinished || !wasDeployed))
            await objects.Api.DeleteAsync(release.Path, scope.CancellationToken);
        var shared = await ProtectAsync();

        var mustLook = owners.HasPredecessors || await MayResetReplicasAsync();
        var rendered = mustLook ? await _helm.RenderAsync(chart, values, isFirst: !wasDeployed) : [];
        var succeeds = await PrepareAsync(rendered, chart.Adopt);
        await _helm.InstallAsync(chart, values, takesOwnership: chart.Adopt || succeeds);
        if (shared.Count > 0 && await HistoryAsync() is [.., var last])
            await ReleaseAsync(shared.Except(last.Keys).Except(last.Kept));
    }

    private async Task<bool> MayResetReplicasAsync()
    {
        foreach (var key in inventory.Objects.Where(KeptReplicas.IsScaled))
        {
            if (await objects.FindAsync(key) is { } found && KeptReplicas.Endangered(null, found, Manager) is not null)
                return true;
        }

        return false;
    }

    /// <summary>True if the chart needs objects of its predecessors, and none of anybody else.</summary>
    private async Task<bool> PrepareAsync(List<JsonObject> rendered, bool adopts)
    {
        var others = new List<(JsonObject Item, FoundObject Found)>();
        foreach (var item in rendered)
        {
            if (await objects.FindAsync(item, inventory.Namespace) is not { Live: not null } found)
                continue;

            if (!Owners.IsOwn(inventory, found))
                others.Add((item, found));
            else if (KeptReplicas.Endangered(item, found, Manager) is { } replicas)
                await KeptReplicas.HoldAsync(scope, objects, found, replicas);
        }

        var succeeds = others.Count > 0
            && others.TrueForAll(
                one => owners.IsOfLeavingChart(one.Found) || owners.IsLeftByManifest(one.Found));
        foreach (var (item, found) in succeeds || adopts ? others : [])
            await InheritAsync(item, found);

        return succeeds;
    }

    private async Task InheritAsync(JsonObject item, FoundObject found)
    {
        if (!owners.Wants(found.Key)
            && Handover.Find(found.Live, Manager, Handover.Manifests) is { } handover)
        {
            await handover.TransferAsync(objects.Api, found.Path, scope.CancellationToken);
            found = found with { Live = handover.Inherited };
        }

        if (KeptReplicas.Endangered(item, found, Manager) is { } replicas)
            await KeptReplicas.HoldAsync(scope, objects, found, replicas);
    }

    /// <summary>
    /// Removes the chart's fields from objects that have left it for a manifest or an add-on.
    /// </summary>
    private async Task ReleaseAsync(IEnumerable<ObjectKey> keys)
    {
        foreach (var key in keys)
        {
            if (await objects.FindAsync(key) is not { Live: { } live } found)
                continue;
            if (KeptReplicas.Endangered(null, found, Manager) is { } replicas)
                await KeptReplicas.HoldAsync(scope, objects, found, replicas);
            if (!found.IsOfAddOn)
                await AnnotateAsync(found, ManifestInstaller.Annotation, inventory.Name);

            var empty = new JsonObject
            {
                ["apiVersion"] = $"{live["apiVersion"]}",
                ["kind"] = key.Kind,
                ["metadata"] = new JsonObject { ["name"] = key.Name },
            };
            await objects.Api.ApplyAsAsync(
                Manager, found.Path, empty, isDryRun: false, scope.CancellationToken);
            await AnnotateAsync(found, HelmRelease.PolicyAnnotation, null);
        }
    }

    private async Task BeginAsync(List<HelmRelease> history)
    {
        var recent = history.Skip(Math.Max(0, history.FindLastIndex(release => release.WasDeployed)));
        var kept = history.TakeLast(1).SelectMany(release => release.Kept).ToList();
        inventory.Objects = [.. inventory.Objects.Except(kept)];
        await inventory.BeginAsync(scope, objects.Api, recent.SelectMany(release => release.Keys).Except(kept));
    }

    /// <summary>
    /// An upgrade deletes the objects that left the chart, unless they have this annotation.
    /// Returns those without data that a manifest or an add-on has too.
    /// </summary>
    private async Task<List<ObjectKey>> ProtectAsync()
    {
        var shared = new List<ObjectKey>();
        foreach (var key in inventory.Objects)
        {
            if (await objects.FindAsync(key) is not { Live: not null } found)
                continue;

            var isShared = found.IsOfAddOn || (found.IsAppliedBy(Handover.Manifests) && owners.Wants(key));
            if (isShared && !key.HoldsData())
                shared.Add(key);
            if ((isShared || key.HoldsData()) && found.Annotation(HelmRelease.PolicyAnnotation) != "keep")
                await AnnotateAsync(found, HelmRelease.PolicyAnnotation, "keep");
        }

        return shared;
    }

    private Task AnnotateAsync(FoundObject found, string name, string? value)
    {
        var metadata = new JsonObject { ["annotations"] = new JsonObject { [name] = value } };
        return objects.Api.PatchAsync(found.Path, new() { ["metadata"] = metadata }, scope.CancellationToken);
    }

    private async Task RepairAsync(HelmRelease release)
    {
        foreach (var item in release.Objects.Where(item => !ObjectKey.Of(item, "").IsJob()))
        {
            var desired = ClusterObjects.Marked(item, "labels", "app.kubernetes.io/managed-by", "Helm");
            desired = ClusterObjects.Marked(desired, "annotations", HelmRelease.NameAnnotation, inventory.Name);
            desired = ClusterObjects.Marked(desired, "annotations", HelmRelease.NamespaceAnnotation, inventory.Namespace);
            if (await objects.FindAsync(item, inventory.Namespace) is { } found)
                await objects.ApplyAsync(desired, found, Manager, inventory.Title, isChanged: false);
            else
                await objects.ApplyUnservedAsync(item, inventory.Namespace, inventory.Title);
        }
    }
}
