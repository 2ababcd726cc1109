using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Http;

/// <summary>Serves the documents per group. Clients that prefer the aggregated one accept them as well.</summary>
internal sealed class DiscoveryDocuments(Catalogue types, Func<int> minor)
{
    private static readonly string[] Verbs = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

    public JsonObject Of(string path) => path.Split('/', StringSplitOptions.RemoveEmptyEntries) switch
    {
        ["api"] => Json.Of(("kind", "APIVersions"), ("versions", new JsonArray("v1")), ("serverAddressByClientCIDRs", new JsonArray())),
        ["apis"] => Json.Of(("kind", "APIGroupList"), ("apiVersion", "v1"), ("groups", Json.Array(Groups().Select(Group)))),
        ["apis", var name] when Groups().FirstOrDefault(g => g.Key == name) is { } group => Group(group),
        ["api", var version] => Resources("", version),
        ["apis", var group, var version] => Resources(group, version),
        _ => throw ApiException.UnknownResource(),
    };

    private IEnumerable<ResourceType> Served => types.All.Where(t => t.SinceMinor <= minor());

    private IEnumerable<IGrouping<string, ResourceType>> Groups() => Served.Where(t => t.Group.Length > 0).GroupBy(t => t.Group);

    private JsonObject Resources(string group, string version)
    {
        var served = Served.Where(t => t.Group == group && t.Version == version).ToList();
        if (served.Count == 0)
            throw ApiException.UnknownResource();
        return Json.Of(("kind", "APIResourceList"), ("apiVersion", "v1"), ("groupVersion", served[0].ApiVersion),
            ("resources", Json.Array(served.SelectMany(t => t.Subresources.Select(s => Sub(t, s)).Prepend(Resource(t))))));
    }

    private static JsonObject Group(IGrouping<string, ResourceType> group)
    {
        var versions = group.Select(t => t.Version).Distinct()
            .Select(v => Json.Of(("groupVersion", $"{group.Key}/{v}"), ("version", v))).ToList();
        return Json.Of(("kind", "APIGroup"), ("apiVersion", "v1"), ("name", group.Key), ("versions", Json.Array(versions)),
            ("preferredVersion", versions[0].Clone()));
    }

    private static JsonObject Resource(ResourceType type) => Json.Of(
        ("name", type.Plural), ("singularName", type.Singular), ("namespaced", type.IsNamespaced), ("kind", type.Kind),
        ("verbs", Json.Texts(type.IsMetrics ? ["get", "list"] : type.IsVirtual ? ["create"] : Verbs)),
        ("shortNames", Json.Texts(type.ShortNames)), ("categories", Json.Texts(type.Categories)));

    private static JsonObject Sub(ResourceType type, string subresource)
    {
        var (group, version, kind, verbs) = subresource switch
        {
            "eviction" => ("policy", "v1", "Eviction", new[] { "create" }),
            "scale" => ("autoscaling", "v1", "Scale", ["get", "patch", "update"]),
            "token" => ("authentication.k8s.io", "v1", "TokenRequest", ["create"]),
            "finalize" => (type.Group, type.Version, type.Kind, ["update"]),
            _ => (type.Group, type.Version, type.Kind, ["get", "patch", "update"]),
        };
        return Json.Of(("name", $"{type.Plural}/{subresource}"), ("singularName", ""), ("namespaced", type.IsNamespaced), ("group", group),
            ("version", version), ("kind", kind), ("verbs", Json.Texts(verbs)));
    }
}

/// <summary>Contains no schemas. kubectl only reads the parameters of PATCH, and then skips its own validation.</summary>
internal sealed class OpenApiDocuments(Catalogue types)
{
    private static readonly string[] PatchParameters = ["dryRun", "fieldManager", "fieldValidation", "force", "pretty"];

    /// <summary>gnostic's openapi.v2.Document: swagger = 1, info = 2 (title = 1, version = 2), paths = 8, definitions = 9.</summary>
    public static byte[] Protobuf()
    {
        byte[] info = [.. Field(1, "Kubernetes"u8.ToArray()), .. Field(2, "rehearsal"u8.ToArray())];
        return [.. Field(1, "2.0"u8.ToArray()), .. Field(2, info), .. Field(8, []), .. Field(9, [])];
    }

    public JsonObject Index()
    {
        var paths = new JsonObject();
        foreach (var path in types.All.Select(PathOf).Distinct())
            paths[path] = Json.Of(("serverRelativeURL",
                $"/openapi/v3/{path}?hash={Convert.ToHexString(Encoding.UTF8.GetBytes(path))[..8]}"));
        return Json.Of(("paths", paths));
    }

    public JsonObject OfGroupVersion(string path)
    {
        var paths = new JsonObject();
        foreach (var type in types.All.Where(t => PathOf(t) == path && !t.IsVirtual))
        {
            var item = Json.Of(("patch", Operation(type)), ("put", Operation(type)), ("delete", Operation(type)));
            paths[$"/{path}/{(type.IsNamespaced ? "namespaces/{namespace}/" : "")}{type.Plural}/{{name}}"] = item;
        }

        return Json.Of(
            ("openapi", "3.0.0"),
            ("info", Json.Of(("title", "Kubernetes"), ("version", "rehearsal"))),
            ("paths", paths),
            ("components", Json.Of(("schemas", new JsonObject()))));
    }

    private static string PathOf(ResourceType type) => type.Group.Length == 0 ? $"api/{type.Version}" : $"apis/{type.Group}/{type.Version}";

    private static JsonObject Operation(ResourceType type) => Json.Of(
        ("parameters", Json.Array(
            PatchParameters.Select(p =>
                Json.Of(("name", p), ("in", "query"), ("schema", Json.Of(("type", p == "force" ? "boolean" : "string"))))))),
        ("responses", Json.Of(("200", Json.Of(("description", "OK"))))),
        ("x-kubernetes-group-version-kind", Json.Of(("group", type.Group), ("version", type.Version), ("kind", type.Kind))));

    private static byte[] Field(int number, byte[] content) => [(byte)((number << 3) | 2), (byte)content.Length, .. content];
}
