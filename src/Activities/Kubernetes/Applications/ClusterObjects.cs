using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>An object's key, its path at the API server, and its state there. Live is null if it does not exist.</summary>
internal sealed record FoundObject(ObjectKey Key, string Path, JsonObject? Live)
{
    /// <summary>In a preview, this includes what the run has done to the add-ons by now.</summary>
    public bool IsOfAddOn { get; init; }

    /// <summary>
    /// In a preview: the API server still has an object of this name, which the run has deleted by now.
    /// </summary>
    public bool HasPredecessor { get; init; }

    public string? Annotation(string name) => Live?["metadata"]?["annotations"]?[name]?.ToString();

    public bool IsAppliedBy(string manager)
    {
        var managers = Live?["metadata"]?["managedFields"] as JsonArray ?? [];
        return managers.Any(one => $"{one?["manager"]}" == manager && $"{one?["operation"]}" == "Apply");
    }
}

/// <summary>Finds and applies objects of any kind, through the API server's discovery.</summary>
internal sealed class ClusterObjects(ClusterScope scope, KubernetesApi api)
{
    private static readonly string[] Bookkeeping = ["managedFields", "resourceVersion", "generation"];

    private readonly Dictionary<string, JsonObject?> _discovered = new(StringComparer.Ordinal);

    public KubernetesApi Api => api;

    /// <summary>Only for a preview.</summary>
    public ObjectChecks Checks => field ??= new(scope, this);

    /// <summary>Removes secrets from the findings of a preview.</summary>
    public Func<string, string> Hide { get; init; } = text => new OwnSecrets(scope).Hide(text);

    /// <summary>Null if the cluster does not serve the kind.</summary>
    public Task<FoundObject?> FindAsync(JsonObject item, string space) => FindAsync(ObjectKey.Of(item, space), $"{item["apiVersion"]}");

    /// <summary>Null if the cluster serves the kind in no version.</summary>
    public async Task<FoundObject?> FindAsync(ObjectKey key)
    {
        if (key.Group.Length == 0)
            return await FindAsync(key, "v1");
        foreach (var version in (await DiscoverAsync(ApiPath.Groups.Below(key.Group)))?["versions"] as JsonArray ?? [])
        {
            if (await FindAsync(key, $"{version!["groupVersion"]}") is { } found)
                return found;
        }

        return null;
    }

    /// <summary>A run waits for the kind, because a controller may still create its CRD. A preview lists the change.</summary>
    public async Task ApplyUnservedAsync(JsonObject item, string space, string owner)
    {
        var removed = RemovedApis.Explain(item);
        var unserved = $"The cluster does not serve the kind {item["kind"]} in {item["apiVersion"]}. Check its spelling. "
            + "If another manifest or chart brings its CRD, name that in 'after'";
        if (scope.Preview is null)
            throw removed is null ? new NotYetException(unserved) : new ConfigurationException(ManifestText.Title(item), "", $"{removed}.");

        if (removed is null)
            await Checks.CheckUnservedAsync(item, space, owner, unserved);
        else
            new Hindrance($"In {owner}: {removed}").Report(scope);

        await scope.ChangeAsync(
            [ObjectKey.Of(item, "").ChangeBy(Verbs.Apply, owner)], () => Task.CompletedTask);
    }

    /// <summary>Applies the object if that changes it. With <paramref name="isChanged"/>, fields may have left it too.</summary>
    public async Task ApplyAsync(
        JsonObject item, FoundObject found, string manager, string owner, bool isChanged,
        Handover? handover = null)
    {
        var desired = Normalized(item, found.Key);
        KeptReplicas.Carry(desired, found with { Live = handover?.Inherited ?? found.Live }, manager);
        List<string>? fields = null;
        var result = desired;
        if (found.Live is { } live)
        {
            scope.PostponeWhile(live["metadata"]!["deletionTimestamp"] is not null, $"{found.Key} is still being deleted");
            if (!isChanged && handover is null && ObjectDrift.IsAsDesired(desired, live))
                return;
            // Only the server knows its defaults, and that 0.5 and 500m are the same.
            var updated = await TryUpdateAsync(desired, found, handover?.TrialManager ?? manager);
            result = updated ?? desired;
            fields = updated is null
                ? [.. ObjectDrift.Differences(desired, live)]
                : [.. Differences(Comparable(updated), Comparable(live), "")];
            if (fields.Count == 0 && handover is null)
                return;
        }

        await scope.ForecastAsync(async () =>
        {
            await Checks.CheckAsync(result, found, owner);
            if (found.Key is { Group: "networking.k8s.io", Kind: "Ingress" })
                IgnoredAnnotations.PreviewChange(scope, result, found.Live);
        });

        var verb = isChanged && fields is not null ? Verbs.Update : Verbs.Apply;
        var change = ObjectKey.Of(item, "").ChangeBy(verb, owner) with { Fields = fields };
        await scope.ChangeAsync([change], async () =>
        {
            if (handover is not null)
                await handover.TransferAsync(api, found.Path, scope.CancellationToken);
            await api.ApplyAsAsync(manager, found.Path, desired, isDryRun: false, scope.CancellationToken);
        });
        if (found.Key.IsDefinition())
            _discovered.Clear();
    }

    /// <summary>Helm may have installed CRDs.</summary>
    public void Rediscover() => _discovered.Clear();

    /// <summary>Namespaces and CRDs come first, then the other objects that hold data. They are deleted last.</summary>
    public static IEnumerable<JsonObject> InOrder(IEnumerable<JsonObject> items) => items.OrderBy(item => ObjectKey.Of(item, "") switch
    {
        var key when key.IsNamespace() => 0,
        var key when key.IsDefinition() => 1,
        var key when key.HoldsData() => 2,
        _ => 3,
    });

    public static JsonObject Marked(JsonObject item, string map, string name, string value)
    {
        var marked = item.DeepClone().AsObject();
        (marked["metadata"]![map] ??= new JsonObject())[name] = value;
        return marked;
    }

    public static JsonObject Normalized(JsonObject item, ObjectKey key)
    {
        var desired = item.DeepClone().AsObject();
        var metadata = desired["metadata"]!.AsObject();
        foreach (var name in Bookkeeping.Concat(["namespace", "uid", "creationTimestamp"]))
            metadata.Remove(name);
        if (key.Namespace.Length > 0)
            metadata["namespace"] = key.Namespace;
        // A controller fills in the rules of an aggregated role, and would fight an empty list.
        if (key.Kind == "ClusterRole" && desired["aggregationRule"] is not null)
            desired.Remove("rules");
        // Server-side apply would never remove a key that came from stringData.
        if (ManifestText.IsSecret(desired) && desired.Remove("stringData", out var texts))
        {
            foreach (var (name, text) in texts as JsonObject ?? [])
                (desired["data"] ??= new JsonObject())[name] = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{text}"));
        }

        return desired;
    }

    private static JsonObject Comparable(JsonObject item)
    {
        var copy = item.DeepClone().AsObject();
        copy.Remove("status");
        foreach (var name in Bookkeeping)
            copy["metadata"]!.AsObject().Remove(name);
        return copy;
    }

    private static IEnumerable<string> Differences(JsonNode? one, JsonNode? other, string path) => (one, other) switch
    {
        (JsonObject left, JsonObject right) => left.Concat(right).Select(field => field.Key).Distinct()
            .SelectMany(name => Differences(left[name], right[name], $"{path}.{name}")),
        (JsonArray left, JsonArray right) when left.Count == right.Count =>
            left.SelectMany((item, at) => Differences(item, right[at], $"{path}[{at}]")),
        _ => JsonNode.DeepEquals(one, other) ? [] : [path.TrimStart('.')],
    };

    /// <summary>Null in a preview if an earlier deletion may remove the cause of a refusal.</summary>
    private async Task<JsonObject?> TryUpdateAsync(JsonObject desired, FoundObject found, string manager)
    {
        try
        {
            return await api.ApplyAsAsync(manager, found.Path, desired, isDryRun: true, scope.CancellationToken);
        }
        catch (KubernetesException refusal)
            when (AdmissionTrial.MayBeLifted(scope, found.Key.Namespace, refusal))
        {
            return null;
        }
        catch (KubernetesException refusal) when (refusal.IsInvalidObject)
        {
            var remedy = $"If Kubernetes cannot change that field, give {found.Key} a new name, or delete it with kubectl and retry.";
            throw new ApplicationFailedException($"{refusal.Message.TrimEnd('.')}. {remedy}", isTransient: false);
        }
    }

    private async Task<FoundObject?> FindAsync(ObjectKey key, string apiVersion)
    {
        var root = ApiPath.OfVersion(apiVersion);
        var resources = (await DiscoverAsync(root))?["resources"] as JsonArray ?? [];
        if (resources.FirstOrDefault(one => $"{one!["kind"]}" == key.Kind && !$"{one["name"]}".Contains('/')) is not { } resource)
            return null;
        var isNamespaced = resource["namespaced"]!.GetValue<bool>();
        var list = root.Below($"{resource["name"]}");
        var path = (isNamespaced ? list.In(key.Namespace) : list).Below(key.Name);
        var live = await api.GetAsync(path, scope.CancellationToken);
        key = isNamespaced ? key : key with { Namespace = "" };
        var definition = new WorkloadId("CustomResourceDefinition", "", $"{resource["name"]}.{key.Group}");
        if (FutureCluster.HasDeleted(scope, definition))
            return null;

        var hasPredecessor = live is not null && FutureCluster.HasDeleted(scope, key.Id());
        live = hasPredecessor ? null : live;
        return new(key, path, live)
        {
            HasPredecessor = hasPredecessor,
            IsOfAddOn = IsOfAddOn(Uri.UnescapeDataString(path), live),
        };
    }

    private bool IsOfAddOn(string path, JsonObject? live)
    {
        var planned = scope.PlannedChanges.Select(change => change.Data).LastOrDefault(change =>
            change is { Kind: Subjects.ApiPath, Verb: Verbs.Apply or Verbs.Delete } && change.Name == path);
        return planned is null ? live.IsAppliedByUs() : planned.Verb == Verbs.Apply;
    }

    private async Task<JsonObject?> DiscoverAsync(string path) => _discovered.TryGetValue(path, out var known)
        ? known
        : _discovered[path] = await api.GetAsync(path, scope.CancellationToken);
}
