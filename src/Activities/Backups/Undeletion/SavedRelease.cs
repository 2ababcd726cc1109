using k8s.Models;
using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>
/// A Helm release in a backup: the Secrets with its revisions, and its objects outside its namespace.
/// </summary>
internal sealed class SavedRelease(string name, List<SavedObject> revisions)
{
    private readonly string _namespace = revisions[0].Namespace;

    public List<SavedObject> Revisions => revisions;

    public List<SavedObject> Outside { get; } = [];

    /// <summary>A key has a namespace, even if its kind has none.</summary>
    public HashSet<ObjectKey> Unread { get; } = [];

    public static List<SavedRelease> Of(SavedObjects saved)
    {
        var releases = saved.Objects
            .Where(one => one.Resource.Name == "secrets" && $"{one.Content["type"]}" == "helm.sh/release.v1")
            .GroupBy(one => $"{one.Metadata["labels"]?["name"]}")
            .Where(history => history.Key.Length > 0)
            .Select(history => new SavedRelease(history.Key, [.. history]))
            .ToList();

        releases.ForEach(release => release.Open(saved));
        return releases;
    }

    public bool Lists(ApiResource resource, string id) => Unread.Any(key =>
        (key.Group, key.Kind) == (resource.Group, resource.Kind)
        && id == (resource.IsNamespaced ? $"{key.Namespace}/{key.Name}" : key.Name));

    /// <summary>Whether the cluster has a revision that the backup does not know.</summary>
    public async Task<bool> HasChangedAsync(KubernetesApi api, CancellationToken cancellationToken)
    {
        var path = ApiPath.List<V1Secret>(_namespace).WithLabels($"owner=helm,name={name}");
        var live = await api.ItemsAsync(path, cancellationToken);
        return live.Any(secret =>
            !revisions.Exists(one => JsonNode.DeepEquals(one.Content["data"], secret["data"])));
    }

    public override string ToString() => $"The Helm release {_namespace}/{name}";

    private void Open(SavedObjects saved)
    {
        try
        {
            var items = revisions
                .Where(one => one.Content["data"]?["release"] is not null)
                .Select(one => new HelmRelease(one.Content))
                .Where(revision => revision.Status is not ("superseded" or "uninstalled"))
                .SelectMany(revision => revision.Objects);
            Unread.UnionWith(items.Select(item => ObjectKey.Of(item, _namespace)));
        }
        catch (Exception fault) when (fault is FormatException or InvalidDataException or JsonException)
        {
            saved.Unreadable.Add($"{this} cannot be decoded, so its objects elsewhere are unknown.");
        }

        foreach (var one in saved.Objects)
            Unread.Remove(new(one.Resource.Group, one.Resource.Kind, _namespace, one.Name));

        var otherSpaces = Unread.Select(key => key.Namespace).Except([_namespace]).ToList();
        Unread.UnionWith(otherSpaces.Select(ObjectKey.OfNamespace));
    }
}

/// <summary>
/// Reads the objects that releases have outside their namespace. Volumes follow their claims.
/// </summary>
internal sealed class OutsideObjects(List<SavedRelease> releases) : ICopyVisitor
{
    public bool MayWantAny(IReadOnlyList<string> keys) => true;

    public bool Wants(ApiResource resource, string id) =>
        resource.Name != SavedObject.Volumes && releases.Exists(release => release.Lists(resource, id));

    public void Take(ApiResource resource, JsonObject item)
    {
        var found = new SavedObject(resource, JsonNode.Parse(item.ToJsonString())!.AsObject());
        if (found.Metadata["deletionTimestamp"] is null && !found.IsDerived)
            releases.Find(release => release.Lists(resource, resource.IdOf(item)))?.Outside.Add(found);
    }
}
