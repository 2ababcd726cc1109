using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Applications;

internal sealed class ManifestInstaller(ClusterScope scope, ClusterObjects objects, Inventory inventory, Owners owners)
{
    /// <summary>Marks the objects that a manifest created. Those that existed before are never deleted.</summary>
    public const string Annotation = "masterplan/manifest";

    /// <summary>Not the manager of add-ons, whose removal takes that manager's objects.</summary>
    public const string Manager = Handover.Manifests;

    /// <summary>
    /// Makes the manifest a manager of a chart's object, even if they agree in every field.
    /// </summary>
    private const string Shared = "masterplan/shared";

    /// <summary>Returns the keys of the objects.</summary>
    public async Task<List<ObjectKey>> SyncAsync(ApplicationSpec entry, IReadOnlyList<JsonObject> items, string digest)
    {
        var (isChanged, keys) = (inventory.Digest != digest, new List<ObjectKey>());
        var ordered = ClusterObjects.InOrder(items).ToList();
        if (isChanged)
            await inventory.BeginAsync(scope, objects.Api, ordered.Select(item => ObjectKey.Of(item, entry.Namespace)));
        if (!ordered.Exists(item => ObjectKey.Of(item, "") == ObjectKey.OfNamespace(entry.Namespace)))
            await CreateNamespaceAsync(entry);
        foreach (var item in ordered)
        {
            keys.Add(ObjectKey.Of(item, entry.Namespace));
            if (await objects.FindAsync(item, entry.Namespace) is not { } found)
                await objects.ApplyUnservedAsync(item, entry.Namespace, inventory.Title);
            else if (IsMissing(found) ? isChanged || !found.Key.IsJob() : !inventory.IsOnce)
                await ApplyAsync(item, found, isChanged);
        }

        inventory.Digest = digest;
        return keys;
    }

    private static bool IsMissing(FoundObject found) => found is { Live: null, IsOfAddOn: false };

    private Task ApplyAsync(JsonObject item, FoundObject found, bool isChanged)
    {
        if (found.IsOfAddOn && !found.Key.IsNamespace())
            throw new ApplicationFailedException($"{found.Key} belongs to an add-on. Switch that off, or leave the object out.", false);
        var creator = found.Live is null || owners.IsOfLeavingChart(found) ? inventory.Name : found.Annotation(Annotation);
        var desired = creator is null ? item : ClusterObjects.Marked(item, "annotations", Annotation, creator);
        if (owners.IsOfStayingChart(found) && (isChanged || found.Annotation(Shared) is not null))
            desired = ClusterObjects.Marked(desired, "annotations", Shared, "true");

        var handover =
            Handover.Find(found.Live, Manager, owners.IsOfLeavingChart(found) ? [Handover.Helm] : []);
        return objects.ApplyAsync(desired, found, Manager, inventory.Title, isChanged, handover);
    }

    /// <summary>An earlier entry may have brought the namespace, with its labels.</summary>
    private void NoteNamespace(FutureCluster future, ApplicationSpec entry, JsonObject space)
    {
        var moment = FutureCluster.Now(scope);
        if (moment.Find(FutureCluster.IdOf(space))?.Content is not null)
            return;

        future.NoteApplied(space);
        if (entry.After.Count > 0 && !moment.Unknown.IsEmpty)
            future.NoteUnknown(entry.Namespace);
    }

    private async Task CreateNamespaceAsync(ApplicationSpec entry)
    {
        var name = entry.Namespace;
        var path = ApiPath.Of<V1Namespace>(name);
        if (name is "default" or "kube-system")
            return;

        var live = await objects.Api.GetAsync(path, scope.CancellationToken);
        scope.PostponeWhile(live.Field("metadata.deletionTimestamp") is not null, $"Namespace '{name}' is still being deleted");
        if (live is not null && !FutureCluster.HasDeleted(scope, ObjectKey.OfNamespace(name).Id()))
            return;

        var space = new JsonObject { ["apiVersion"] = "v1", ["kind"] = "Namespace", ["metadata"] = new JsonObject { ["name"] = name } };
        if (FutureCluster.Of(scope) is { } future)
            NoteNamespace(future, entry, space);

        await scope.ChangeAsync([ObjectKey.OfNamespace(name).ChangeBy(Verbs.Create)],
            () => objects.Api.ApplyAsAsync(Manager, path, space, isDryRun: false, scope.CancellationToken));
    }
}
