using Masterplan.Activities.Kubernetes;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Kubernetes.Patches;
using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>A Helm release: its objects, and a Secret for each revision. Like Helm, it deletes CRDs and claims too.</summary>
internal sealed class SimulatedRelease(ApiCluster cluster, string name, string space)
{
    private const string Policy = "helm.sh/resource-policy";

    private List<JsonObject> History => [.. cluster.Objects.List("secrets", space)
        .Where(secret => Label(secret, "owner") == "helm" && Label(secret, "name") == name).OrderBy(RevisionOf)];

    private static string ManifestOf(IEnumerable<JsonObject> objects) =>
        string.Concat(objects.Select(item => $"---\n# Source: stand-in\n{item.ToJsonString()}\n"));

    public string DryRun(IReadOnlyList<JsonObject> objects, bool takesOwnership)
    {
        foreach (var item in objects)
            CheckOwner(item, takesOwnership);

        return Json.Of(("name", name), ("manifest", ManifestOf(objects))).ToJsonString();
    }

    /// <summary>Only a first installation creates the CRDs of a chart's folder crds. They are no part of the release.</summary>
    public void InstallDefinitions(IEnumerable<JsonObject> definitions)
    {
        foreach (var definition in definitions.Where(one => History.Count == 0 && Live(one) is null))
            cluster.Objects.Create("customresourcedefinitions", "", definition);
    }

    public void Upgrade(IReadOnlyList<JsonObject> objects, bool installs, bool createsNamespace, bool forces, bool takesOwnership)
    {
        var history = History;
        var current = history.FindLast(secret => Label(secret, "status") == "deployed") ?? history.LastOrDefault();
        if (history is [.., var last] && Label(last, "status").StartsWith("pending-", StringComparison.Ordinal))
            throw new RefusalException("UPGRADE FAILED: another operation (install/upgrade/rollback) is in progress");
        if (current is null ? !installs : Label(current, "status") == "uninstalling")
            throw new RefusalException($"UPGRADE FAILED: \"{name}\" has no deployed releases");
        foreach (var item in objects)
            CheckOwner(item, takesOwnership);
        if (current is null && createsNamespace && cluster.Objects.Find("namespaces", "", space) is null)
            cluster.Objects.Create("namespaces", "", Json.Of(("metadata", Json.Of(("name", space)))));
        var record = Record(history.Count == 0 ? 1 : RevisionOf(history[^1]) + 1, objects);
        try
        {
            foreach (var item in objects)
                Apply(item, forces);
        }
        catch (ApiException)
        {
            SetStatus(record, "failed");
            throw;
        }

        if (current is not null)
            Supersede(current, objects);
        SetStatus(record, "deployed");
    }

    public void Uninstall(bool ignoresMissing)
    {
        if (History is not [.., var last] history)
        {
            if (!ignoresMissing)
                throw new RefusalException($"uninstall: Release not loaded: {name}: release: not found");
            return;
        }

        // Only the annotations in the stored manifest count here.
        foreach (var item in ObjectsOf(last).Where(item => item.Text("metadata", "annotations", Policy) != "keep"))
            Delete(item);
        history.ForEach(secret => cluster.Objects.Delete("secrets", secret));
    }

    private static string Label(JsonObject secret, string label) => secret.Text("metadata", "labels", label) ?? "";

    private static int RevisionOf(JsonObject secret) => int.Parse(Label(secret, "version"));

    private static IReadOnlyList<JsonObject> ObjectsOf(JsonObject secret) =>
        YamlObjects.Parse(HelmCommand.Unpack(secret.Text("data", "release")!).Text("manifest")!);

    private ResourceType? TypeOf(JsonObject item) => cluster.Types.OfKind(item.Text("apiVersion") ?? "", item.Text("kind") ?? "");

    private string ScopeOf(ResourceType type, JsonObject item) => type.IsNamespaced ? item.Text("metadata", "namespace") ?? space : "";

    private JsonObject? Live(JsonObject item) =>
        TypeOf(item) is { } type ? cluster.Objects.Find(type, ScopeOf(type, item), item.Name()) : null;

    private void CheckOwner(JsonObject item, bool takesOwnership)
    {
        if (TypeOf(item) is null)
        {
            throw new RefusalException($"resource mapping not found for name: \"{item.Name()}\": no matches for kind "
                + $"\"{item.Text("kind")}\" in version \"{item.Text("apiVersion")}\"\nensure CRDs are installed first");
        }

        var annotations = Live(item)?.At("metadata", "annotations");
        var isOwn = annotations.Text("meta.helm.sh/release-name") == name && annotations.Text("meta.helm.sh/release-namespace") == space;
        if (Live(item) is not null && !isOwn && !takesOwnership)
        {
            throw new RefusalException($"{item.Text("kind")} \"{item.Name()}\" exists and cannot be imported into the current release: "
                + "invalid ownership metadata");
        }
    }

    private JsonObject Record(int revision, IEnumerable<JsonObject> objects)
    {
        var status = revision == 1 ? "pending-install" : "pending-upgrade";
        var labels = Json.Of(("owner", "helm"), ("name", name), ("version", $"{revision}"), ("status", status));
        var manifest = ManifestOf(objects);
        return cluster.Objects.Create("secrets", space, Json.Of(
            ("metadata", Json.Of(("name", $"sh.helm.release.v1.{name}.v{revision}"), ("labels", labels))),
            ("type", "helm.sh/release.v1"),
            ("data", Json.Of(("release", HelmCommand.Pack(Json.Of(("name", name), ("version", revision), ("manifest", manifest))))))));
    }

    private void SetStatus(JsonObject record, string status) =>
        cluster.Objects.Change("secrets", record, secret => secret.Make("metadata", "labels")["status"] = status);

    /// <summary>Only the annotations of the live objects count here.</summary>
    private void Supersede(JsonObject record, IReadOnlyList<JsonObject> objects)
    {
        var gone = ObjectsOf(record).Where(old => !objects.Any(item => item.Text("kind") == old.Text("kind") && item.Name() == old.Name()));
        foreach (var item in gone.Where(item => Live(item).Text("metadata", "annotations", Policy) != "keep"))
            Delete(item);
        SetStatus(record, "superseded");
    }

    private void Apply(JsonObject item, bool forces)
    {
        var (type, applied) = (TypeOf(item)!, (JsonObject)Json.ParseFully(JsonSerializer.SerializeToUtf8Bytes(item))!);
        applied.Make("metadata", "labels")["app.kubernetes.io/managed-by"] = "Helm";
        applied.Make("metadata", "annotations")["meta.helm.sh/release-name"] = name;
        applied.Make("metadata", "annotations")["meta.helm.sh/release-namespace"] = space;
        if (Live(item) is null)
            cluster.Objects.Create(type, ScopeOf(type, item), applied);
        cluster.Objects.Modify(type, ScopeOf(type, item), item.Name(), new(IsApply: true),
            live => ServerSideApply.Apply(type, live, applied, "helm", "", forces, cluster.World.Now));
    }

    private void Delete(JsonObject item)
    {
        if (Live(item) is { } live)
            cluster.Objects.Delete(TypeOf(item)!, live.Namespace(), live.Name(), new());
    }
}
