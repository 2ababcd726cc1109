using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Health.Usage;

/// <summary>One version of a kind, as the API server's discovery describes it.</summary>
internal sealed record ServedKind(string ApiVersion, JsonNode Resource)
{
    private const string TrialName = "masterplan-dry-run";

    /// <summary>Validating webhooks see only valid objects. These kinds often have no object, or its copy is not valid.</summary>
    private static readonly Dictionary<string, string> Specs = new()
    {
        ["Service"] = """{"clusterIP": "None"}""",
        ["Ingress"] = """{"rules": [{"host": "dry-run.masterplan.invalid"}]}""",
        ["PersistentVolumeClaim"] = """{"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "10Gi"}}}""",
        ["Job"] = """{"template": {"spec": {"restartPolicy": "Never", "containers": [{"name": "app", "image": "app"}]}}}""",
    };

    public string Plural => Resource.String("name");

    /// <summary>The content of these objects stays in the cluster.</summary>
    public bool IsPrivate => ApiVersion == "v1" && Plural is "secrets" or "configmaps";

    private string Kind => Resource.String("kind");

    public bool Allows(string verb) => Resource.Strings("verbs").Contains(verb);

    /// <summary>An empty namespace stands for all.</summary>
    public ApiPath CollectionIn(string space) =>
        ApiPath.List(ApiVersion, Plural).InOrAll(Resource.String("namespaced") == "true" ? space : null);

    /// <summary>The dry run for a trial, given one existing object if there is any. Null if no request would reach the webhook.</summary>
    public DryWrite? WriteFor(KindTrial trial, JsonObject? existing)
    {
        var prefersNew = IsPrivate && trial.MayCreate;
        if (existing is not null && trial.MayUpdate && !prefersNew)
            return new(CollectionIn(existing.String("metadata.namespace")).Below(existing.String("metadata.name")), NewObject: null);

        if (!trial.MayCreate || (existing is null && trial.Selector.Length > 0))
            return null;

        var spec = trial.IsCustom ? null : Specs.GetValueOrDefault(Kind);
        var copies = existing is not null && spec is null && !IsPrivate;
        var item = copies ? existing!.DeepClone().AsObject() : [];
        item.Remove("status");
        (item["apiVersion"], item["kind"]) = (ApiVersion, Kind);
        item["metadata"] = new JsonObject { ["name"] = TrialName };
        if (copies || trial.Selector.Length > 0)
            item["metadata"]!["labels"] = existing.Field("metadata.labels")?.DeepClone();
        if (spec is not null)
            item["spec"] = JsonNode.Parse(spec);

        var isBare = !copies && spec is null && !IsPrivate;
        return new(CollectionIn(trial.Namespace).Below(TrialName), item) { IsBare = isBare };
    }
}

/// <summary>Without a new object, it is a patch that changes nothing.</summary>
internal sealed record DryWrite(string Path, JsonObject? NewObject)
{
    /// <summary>The object has nothing but a name, which a sound webhook may not expect.</summary>
    public bool IsBare { get; init; }
}
