using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>
/// The change is <c>created</c>, <c>changed</c>, <c>deleted</c> or <c>unreadable</c>. The object is written as undelete takes it.
/// </summary>
internal sealed record ObjectDifference(string Backup, string Change, string Namespace, string Object, IReadOnlyList<string> Fields)
{
    public const string Deleted = "deleted";
}

/// <summary>Compares a backup with the running cluster. It keeps only hashes, so no value can be shown.</summary>
internal sealed class BackupDiff(string backup) : ICopyVisitor
{
    private static readonly string[] Ignored = ["apiVersion", "kind", "metadata", "status"];
    private static readonly string[] OfMetadata = ["labels", "annotations"];

    private readonly Dictionary<(ApiResource Resource, string Id), Dictionary<string, long>?> _saved = [];
    private readonly List<ObjectDifference> _found = [];

    public static async Task<IReadOnlyList<ObjectDifference>> ReadAsync(ClusterScope scope, string id)
    {
        var token = scope.CancellationToken;
        using var origin = new StoredOrigin(scope, scope.Plan);
        var open = await origin.OpenAsync(id);
        var api = await scope.AnyApiServerAsync();
        var diff = new BackupDiff(open.Backup.Id);
        var reading = await scope.Service<BackupReader>().VisitAsync(scope, open, diff);

        var resources = reading.Resources.ToList();
        await foreach (var definition in api.PagesAsync(CopyReader.Definitions.PathIn(null), token))
            resources.AddRange(CopyReader.OfDefinition(definition["spec"]!));

        foreach (var resource in resources.DistinctBy(one => one.Name).Where(one => !SavedObject.IsBookkeeping(one)))
        {
            await foreach (var item in api.PagesAsync(resource.PathIn(null), token))
                diff.Compare(resource, item);
        }

        foreach (var (resource, name) in diff._saved.Keys)
            diff.Add(ObjectDifference.Deleted, resource, name);

        return [.. diff._found.OrderBy(one => $"{one.Namespace} {one.Object}", StringComparer.Ordinal)];
    }

    public bool MayWantAny(IReadOnlyList<string> keys) => true;

    /// <summary>An object that is never taken was unreadable.</summary>
    public bool Wants(ApiResource resource, string id) => !SavedObject.IsBookkeeping(resource) && _saved.TryAdd((resource, id), null);

    public void Take(ApiResource resource, JsonObject item)
    {
        var key = (resource, resource.IdOf(item));
        if (new SavedObject(resource, item).IsDerived)
            _saved.Remove(key);
        else
            _saved[key] = Hashes(item);
    }

    private static Dictionary<string, long> Hashes(JsonObject item)
    {
        var fields = item.Where(field => !Ignored.Contains(field.Key));
        var marks = item["metadata"]!.AsObject().Where(field => OfMetadata.Contains(field.Key));
        return fields.Concat(marks).DistinctBy(field => field.Key).ToDictionary(
            field => field.Key,
            field => BitConverter.ToInt64(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(field.Value))));
    }

    private void Compare(ApiResource resource, JsonObject item)
    {
        var id = resource.IdOf(item);
        if (!_saved.Remove((resource, id), out var before))
        {
            if (!new SavedObject(resource, item).IsDerived)
                Add("created", resource, id);
            return;
        }

        if (before is null)
        {
            Add("unreadable", resource, id);
            return;
        }

        var now = Hashes(item);
        var fields = before.Except(now).Concat(now.Except(before)).Select(field => field.Key).Distinct().ToList();
        if (fields.Count > 0)
            Add("changed", resource, id, fields);
    }

    private void Add(string change, ApiResource resource, string id, params IReadOnlyList<string> fields)
    {
        var parts = id.Split('/', 2);
        _found.Add(new(backup, change, resource.IsNamespaced ? parts[0] : "", $"{ObjectName.Of(resource, parts[^1])}", fields));
    }
}
