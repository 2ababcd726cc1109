using Masterplan.Activities.Backups.Drills;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>Collects the named objects of one backup, or a whole namespace, and the objects that they cannot exist without.</summary>
internal sealed class Selection(string space, IReadOnlyList<ObjectName> names) : ICopyVisitor
{
    private readonly HashSet<string> _kinds = new(StringComparer.Ordinal);
    private readonly List<SavedObject> _read = [];

    public string Backup { get; init; } = "";

    /// <summary>The claims that are reverted. No controller would create their bare pods again.</summary>
    public IReadOnlyList<string> Reverted { get; init; } = [];

    public IEnumerable<ObjectName> Lacking => names.Where(name => !Asked.Any(one => name.Matches(one.Resource, one.Name)));

    /// <summary>The volumes of the backup, of which a plan takes those that its claims need.</summary>
    public IEnumerable<SavedObject> Volumes => _read.Where(one => one.Resource.Name == SavedObject.Volumes);

    /// <summary>A namespace that was being deleted has lost a part of its objects already.</summary>
    public SavedObject? Namespace => _read.Find(one => one.Resource.Name == "namespaces" && one.Name == space);

    public IEnumerable<SavedObject> Related => _read.Where(one => one.PointsInto(space));

    private IEnumerable<SavedObject> Asked => space.Length > 0 && Namespace is null
        ? []
        : _read.Where(one => IsAsked(one.Resource, one.Resource.IdOf(one.Content)));

    public List<SavedObject> Objects()
    {
        var asked = Asked.ToList();
        var sets = asked.FindAll(one => one.Resource.Name == "statefulsets.apps");
        var kinds = asked.Select(one => one.Resource.Name).ToHashSet();
        return asked.Count == 0 ? [] : [.. asked.Union(_read.Where(IsNeeded))];

        bool IsNeeded(SavedObject one) => one.Resource.Name switch
        {
            "namespaces" => one.Name == space,
            "pods" => !one.RunsOnce && BoundClaim.UsedBy(one.Content).Intersect(Reverted).Any(),
            SavedObject.Claims => sets.Exists(set => set.Creates(one)),
            var kind => kind == CopyReader.Definitions.Name && kinds.Contains(one.Name),
        };
    }

    public bool MayWantAny(IReadOnlyList<string> keys)
    {
        var endings = names.Count == 0 ? [$"/namespaces/{space}"] : names.Select(name => $"/{name.Name}").ToList();
        return keys.Any(key => endings.Exists(ending => key.EndsWith(ending, StringComparison.Ordinal)));
    }

    public bool Wants(ApiResource resource, string id)
    {
        if (IsAsked(resource, id))
        {
            _kinds.Add(resource.Name);
            return true;
        }

        return resource.Name switch
        {
            "namespaces" => id == space,
            SavedObject.Claims => id.StartsWith($"{space}/", StringComparison.Ordinal),
            "pods" when Reverted.Count > 0 => id.StartsWith($"{space}/", StringComparison.Ordinal),
            SavedObject.Volumes => true,
            _ when SavedObject.MayPointIntoNamespace(resource) => names.Count == 0,
            _ => resource.Name == CopyReader.Definitions.Name && (space.Length == 0 || _kinds.Contains(id)),
        };
    }

    /// <summary>Copies the object, which would otherwise keep its whole page in memory.</summary>
    public void Take(ApiResource resource, JsonObject item)
    {
        // A deleted claim keeps its volume for as long as a pod uses it.
        var isInUse = item["metadata"]!["deletionTimestamp"] is null || resource.Name is SavedObject.Claims or SavedObject.Volumes;
        if (isInUse && !new SavedObject(resource, item).IsDerived)
            _read.Add(new(resource, JsonNode.Parse(item.ToJsonString())!.AsObject()) { Backup = Backup });
    }

    private bool IsAsked(ApiResource resource, string id)
    {
        var parts = id.Split('/', 2);
        var isInPlace = resource.IsNamespaced ? parts[0] == space : names.Count > 0;
        return isInPlace
            && !SavedObject.IsBookkeeping(resource)
            && (names.Count == 0 || names.Any(name => name.Matches(resource, parts[^1])));
    }
}
