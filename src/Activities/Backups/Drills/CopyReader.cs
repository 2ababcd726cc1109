using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Drills;

internal enum ReadingDepth
{
    /// <summary>The API server decrypts and decodes each object, and sends only its metadata.</summary>
    Names,

    /// <summary>Hands whole objects to a visitor.</summary>
    Content,

    /// <summary>Also notes which fields each object has.</summary>
    Fields,

    /// <summary>Also creates each object in a dry run, and opens Helm's releases.</summary>
    Creation,
}

internal interface ICopyVisitor
{
    /// <summary>False spares the start of an API server.</summary>
    bool MayWantAny(IReadOnlyList<string> keys);

    /// <summary>Kinds with a namespace are asked about first. The id is NAMESPACE/NAME, or NAME.</summary>
    bool Wants(ApiResource resource, string id);

    void Take(ApiResource resource, JsonObject item);
}

/// <summary>Reads every object of a copy, page by page, and keeps only what a comparison needs.</summary>
internal sealed class CopyReader(CopyApi api, Reading reading, ReadingDepth depth, ICopyVisitor? visitor = null)
{
    private const string MetadataOfList = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";
    private const int LargestPage = 500;

    public static readonly ApiResource Definitions =
        new("apiextensions.k8s.io", "v1", "customresourcedefinitions", "CustomResourceDefinition", IsNamespaced: false);

    private readonly List<(StoredObject Source, CopyRequest Request, bool IsPod)> _creations = [];
    private readonly Dictionary<string, string> _shapes = new(StringComparer.Ordinal);
    private long _creationBytes;

    /// <summary>The keys are those from before the API server's start, so its own objects do not count.</summary>
    public async Task ReadAsync(IReadOnlyList<string> keys, Func<Task<List<string>>> keysNow)
    {
        reading.Resources.AddRange(await DiscoverAsync(keys));
        var stored = new StoredKeys(keys, reading.Resources);
        var counts = stored.Served.ToDictionary(served => served.Key, served => served.Value.Count);
        if (visitor is not null)
        {
            stored.KeepOnly(visitor.Wants);
            counts = counts.Where(kind => stored.Served[kind.Key].Count > 0).ToDictionary();
        }

        await ListAsync(counts, depth == ReadingDepth.Names, (resource, item) =>
            stored.Served[resource].Remove(resource.IdOf(item), out var key) ? TakeAsync(key, resource, item) : Task.CompletedTask);
        await ReadRestAsync(stored, counts, keysNow);
        await CreateAsync();

        reading.Unserved.UnionWith(stored.Unserved.Values.SelectMany(unserved => unserved));
        reading.Unchecked.AddRange(stored.Unserved.Select(folder =>
            $"{folder.Value.Count} of etcd's keys, below {folder.Key}/, because {reading.Version} serves no API for them."));
    }

    private static IEnumerable<JsonObject> Items(JsonNode? node) => (node as JsonArray ?? []).OfType<JsonObject>();

    /// <summary>Objects of an API that discovery has missed would go unread.</summary>
    private static void Require(CopyAnswer discovery)
    {
        if (!discovery.IsSuccess)
            throw new NotYetException($"The copy's API server does not list its APIs: {discovery.Message}");
    }

    private async Task<List<ApiResource>> DiscoverAsync(IReadOnlyList<string> keys)
    {
        var custom = new List<ApiResource>();
        var definitions = new StoredKeys(keys, [Definitions]).Served.ToDictionary(served => served.Key, served => served.Value.Count);
        await ListAsync(definitions, namesOnly: false, (_, definition) =>
        {
            custom.AddRange(OfDefinition(definition["spec"]!));
            return Task.CompletedTask;
        });

        var lists = await api.SendAsync([new(ApiPath.Groups), new(ApiPath.List<V1APIService>())]).ToListAsync();
        lists.ForEach(Require);
        var aggregated = Items(lists[1].Body["items"]).Select(service => service["spec"]!).Where(spec => spec["service"] is not null)
            .Select(spec => $"{spec["group"]}/{spec["version"]}");
        var versions = Items(lists[0].Body["groups"]).SelectMany(group => Items(group["versions"]))
            .Select(version => $"{version["groupVersion"]}").Except(aggregated).Except(custom.Select(resource => resource.ApiVersion));
        var builtIn = new List<ApiResource>();
        var discoveries = versions.Prepend("v1").Select(version => new CopyRequest(ApiPath.OfVersion(version)));
        await foreach (var answer in api.SendAsync([.. discoveries]))
        {
            Require(answer);
            builtIn.AddRange(OfDiscovery(answer.Body));
        }

        reading.Kinds.UnionWith(custom.Concat(builtIn).Select(resource => resource.TypeName));
        reading.Aggregated.UnionWith(aggregated);
        // Discovery names the preferred version first. Both groups of events share their keys.
        return [.. custom.Concat(builtIn).Where(resource => resource.Group != "events.k8s.io").DistinctBy(resource => resource.Name)];
    }

    /// <summary>The storage version comes first, because it needs no conversion.</summary>
    public static IEnumerable<ApiResource> OfDefinition(JsonNode spec) =>
        from version in Items(spec["versions"])
        where (bool?)version["served"] == true
        orderby (bool?)version["storage"] != true
        select new ApiResource($"{spec["group"]}", $"{version["name"]}", $"{spec["names"]!["plural"]}", $"{spec["names"]!["kind"]}",
            (string?)spec["scope"] == "Namespaced")
        {
            IsCustom = true,
            ShortNames = string.Join(',', spec["names"]!["shortNames"] as JsonArray ?? []),
            HasConversionWebhook = (string?)spec["conversion"]?["strategy"] == "Webhook",
        };

    private static IEnumerable<ApiResource> OfDiscovery(JsonObject list) =>
        from resource in Items(list["resources"])
        let verbs = (resource["verbs"] as JsonArray ?? []).Select(verb => $"{verb}").ToList()
        let names = $"{list["groupVersion"]}".Split('/')
        where verbs.Contains("list") && !$"{resource["name"]}".Contains('/')
        select new ApiResource(names.Length == 1 ? "" : names[0], names[^1], $"{resource["name"]}", $"{resource["kind"]}",
            (bool?)resource["namespaced"] == true)
        {
            CanCreate = verbs.Contains("create"),
            ShortNames = string.Join(',', resource["shortNames"] as JsonArray ?? []),
        };

    /// <summary>Each round asks for the next page of every resource. A list that fails is left to <see cref="ReadRestAsync"/>.</summary>
    private async Task ListAsync(Dictionary<ApiResource, int> counts, bool namesOnly, Func<ApiResource, JsonObject, Task> take)
    {
        var pages = counts.Keys.Select(resource => (Resource: resource, Token: "")).ToList();
        while (pages.Count > 0)
        {
            var (round, index) = (pages, 0);
            pages = [];
            await foreach (var answer in api.SendAsync(round.Select(page => Page(page.Resource, page.Token))))
            {
                var resource = round[index++].Resource;
                foreach (var item in Items(answer.Body["items"]))
                    await take(resource, item);
                if (answer.IsSuccess && (string?)answer.Body["metadata"]?["continue"] is { Length: > 0 } token)
                    pages.Add((resource, token));
            }
        }

        CopyRequest Page(ApiResource resource, string token)
        {
            var weight = api.WeightOf(counts[resource]);
            var limit = Math.Clamp((namesOnly ? api.PageBytesOfNames : CopyApi.PageBytes) / weight, 1, LargestPage);
            var path = resource.PathIn(null).With("limit", limit).With("continue", token);
            return namesOnly ? new(path, Accept: MetadataOfList) : new(path, Weight: weight * Math.Min(limit, counts[resource]));
        }
    }

    /// <summary>One bad object fails the list of its kind, so the others are read one by one.</summary>
    private async Task ReadRestAsync(StoredKeys stored, Dictionary<ApiResource, int> counts, Func<Task<List<string>>> keysNow)
    {
        var rest = stored.Served.SelectMany(served => served.Value.Select(one => (Resource: served.Key, Id: one.Key, Key: one.Value)))
            .ToList();
        var index = 0;
        HashSet<string>? present = null;
        var requests = rest.Select(one => new CopyRequest(one.Resource.PathOf(one.Id), Weight: api.WeightOf(counts[one.Resource])));
        await foreach (var answer in api.SendAsync(requests))
        {
            var (resource, id, key) = rest[index++];
            if (answer.IsSuccess)
                await TakeAsync(key, resource, answer.Body);
            // Events expire, and the API server deletes some objects of its own at its start.
            else if (answer.Status != 404 || (present ??= [.. await keysNow()]).Contains(key))
                reading.Objects[key] = new(resource, id) { Unreadable = answer.Message };
        }

        reading.Unchecked.AddRange(reading.Objects.Values.Where(one => one.NeedsWebhook).CountBy(one => one.Resource.Name)
            .Select(kind => $"{kind.Value} of the {kind.Key}, because only their conversion webhook can read them."));
    }

    private async Task TakeAsync(string key, ApiResource resource, JsonObject item)
    {
        var stored = reading.Objects[key] = new(resource, resource.IdOf(item));
        if (resource.IsFleeting)
            return;
        visitor?.Take(resource, item);
        // A custom resource has the same fields in every version of Kubernetes.
        if (depth == ReadingDepth.Fields && !resource.IsCustom)
        {
            var shape = string.Join('\n', ObjectFields.Of(item));
            stored.Fields = _shapes.TryAdd(shape, shape) ? shape : _shapes[shape];
        }

        if (depth != ReadingDepth.Creation || !resource.CanCreate)
            return;
        if (resource.Name == "secrets" && (string?)item["type"] == "helm.sh/release.v1")
            OpenRelease(stored.Id, item);
        if (Recreation.OfTemplate(resource, item) is { } pod)
            Queue(stored, pod, isPod: true);
        Queue(stored, Recreation.Of(resource, item), isPod: false);
        if (_creationBytes > CopyApi.PageBytes / 2)
            await CreateAsync();
    }

    private void OpenRelease(string id, JsonObject secret)
    {
        // Helm compares an upgrade with the deployed revision only.
        var labels = secret["metadata"]!["labels"];
        if ((string?)labels?["status"] != "deployed" || secret["data"]?["release"] is null)
            return;
        try
        {
            var kinds = new HelmRelease(secret).Objects.Select(item => $"{item["apiVersion"]} {item["kind"]}");
            reading.Releases[$"{secret["metadata"]!["namespace"]}/{labels["name"]}"] = [.. kinds.Distinct()];
        }
        catch (Exception exception)
            when (exception is FormatException or InvalidDataException or JsonException or InvalidOperationException)
        {
            reading.Unchecked.Add($"The Helm release in Secret '{id}', because it cannot be decoded.");
        }
    }

    private void Queue(StoredObject source, CopyRequest request, bool isPod)
    {
        _creations.Add((source, request, isPod));
        _creationBytes += request.Body!.Length;
    }

    private async Task CreateAsync()
    {
        var index = 0;
        await foreach (var answer in api.SendAsync(_creations.Select(creation => creation.Request)))
        {
            var (source, _, isPod) = _creations[index++];
            // Validation precedes storage, so "already exists" means valid.
            if (answer.IsSuccess || answer.Status == 409)
                continue;
            if (isPod)
                source.PodRefusal = Refusal.Of(answer);
            else
                source.Refusal = Refusal.Of(answer);
        }

        _creations.Clear();
        _creationBytes = 0;
    }
}
