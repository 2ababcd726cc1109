using System.Reflection;
using k8s.Models;

namespace Masterplan.Activities.Kubernetes;

/// <summary>An address at the API server. KubernetesClient's models know their group, version and kind. All values are escaped.</summary>
internal sealed record ApiPath
{
    private ApiPath(string root) => Root = root;

    public static ApiPath Groups { get; } = new("/apis");

    private string Root { get; }

    private string Namespace { get; init; } = "";

    private string Rest { get; init; } = "";

    private string Query { get; init; } = "";

    public static implicit operator string(ApiPath path) => path.ToString();

    /// <summary>Lists the kinds of a version, such as apps/v1.</summary>
    public static ApiPath OfVersion(string apiVersion) => new(apiVersion.Contains('/') ? $"/apis/{apiVersion}" : $"/api/{apiVersion}");

    /// <summary>The objects of all namespaces.</summary>
    public static ApiPath List(string apiVersion, string plural) => OfVersion(apiVersion).Below(plural);

    /// <summary>The objects of all namespaces.</summary>
    public static ApiPath List<T>() => Model<T>.Path;

    public static ApiPath List<T>(string space) => List<T>().In(space);

    public static ApiPath Of<T>(string name) => List<T>().Below(name);

    public static ApiPath Of<T>(string space, string name) => List<T>(space).Below(name);

    /// <summary>For built-in kinds and those of our add-ons. Other CRDs choose their plural, which only discovery knows.</summary>
    public static ApiPath Of(JsonObject manifest)
    {
        var list = List($"{manifest["apiVersion"]}", PluralOf($"{manifest["kind"]}"));
        var metadata = manifest["metadata"]!;
        if (metadata["namespace"] is { } space)
            list = list.In($"{space}");
        return list.Below($"{metadata["name"]}");
    }

    /// <summary>The pods that a workload selects by its labels.</summary>
    public static ApiPath PodsOf(JsonObject workload)
    {
        var pods = PodQuery.Of(workload);
        return List<V1Pod>(pods.Namespace!).WithLabels(pods.Labels!);
    }

    /// <summary>The rule of apimachinery's UnsafeGuessKindToResource.</summary>
    public static string PluralOf(string kind) => kind.ToLowerInvariant() switch
    {
        [.., 's'] and var name => $"{name}es",
        [.. var stem, 'y'] and not "gateway" => $"{stem}ies",
        var name => $"{name}s",
    };

    /// <summary>Roles have colons in their names, which a path may contain.</summary>
    public static string Escape(string? segment) => Uri.EscapeDataString(segment ?? "").Replace("%3A", ":", StringComparison.Ordinal);

    /// <summary>An empty name stays in the path, where <see cref="EmptyNameGuard"/> keeps it from meaning all namespaces.</summary>
    public ApiPath In(string space) => this with { Namespace = $"/namespaces/{Escape(space)}" };

    public ApiPath InOrAll(string? space) => string.IsNullOrEmpty(space) ? this : In(space);

    /// <summary>An object of a list, or a subresource of an object.</summary>
    public ApiPath Below(string name) => this with { Rest = $"{Rest}/{Escape(name)}" };

    public ApiPath WithLabels(string selector) => With("labelSelector", selector);

    public ApiPath WithFields(string selector) => With("fieldSelector", selector);

    public ApiPath With(string parameter, object value) =>
        this with { Query = $"{Query}{(Query.Length == 0 ? '?' : '&')}{parameter}={Uri.EscapeDataString($"{value}")}" };

    public override string ToString() => Root + Namespace + Rest + Query;

    private static class Model<T>
    {
        public static ApiPath Path { get; } = Read(typeof(T).GetCustomAttribute<KubernetesEntityAttribute>()!);

        private static ApiPath Read(KubernetesEntityAttribute entity) =>
            List($"{entity.Group}/{entity.ApiVersion}".TrimStart('/'), PluralOf(entity.Kind));
    }
}
