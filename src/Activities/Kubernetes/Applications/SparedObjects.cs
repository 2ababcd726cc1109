using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>
/// The objects that have left the spec and stayed. A restored inventory would delete them.
/// The list is in the secret store, which no restore changes, and which a bucket copies.
/// </summary>
internal sealed class SparedObjects(ClusterScope scope)
{
    private readonly ISecretStore _store = scope.Service<ISecretStore>();
    private readonly string _name = $"clusters/{scope.Cluster}/spared-objects";

    private HashSet<ObjectKey> Keys =>
        field ??= _store.Read(_name) is { } json ? JsonSerializer.Deserialize<HashSet<ObjectKey>>(json)! : [];

    /// <summary>Stands for a whole entry, and so for the release of a chart.</summary>
    public static ObjectKey KeyOf(Inventory entry) =>
        new("masterplan", "Inventory", entry.Namespace, entry.Name);

    public bool Has(ObjectKey key) => Keys.Contains(key);

    public void Add(params IEnumerable<ObjectKey> keys) => Change(keys, Keys.Add);

    public void Remove(IEnumerable<ObjectKey> keys) => Change(keys, Keys.Remove);

    private void Change(IEnumerable<ObjectKey> keys, Func<ObjectKey, bool> change)
    {
        var isChanged = false;
        foreach (var key in keys)
            isChanged |= change(key);

        if (isChanged)
            _store.Write(_name, JsonSerializer.SerializeToUtf8Bytes(Keys));
    }
}
