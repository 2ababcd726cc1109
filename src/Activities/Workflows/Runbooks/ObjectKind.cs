using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>A kind that the API server serves.</summary>
internal sealed record ObjectKind(string ApiVersion, string Kind, string Plural, bool IsNamespaced)
{
    /// <summary>Takes the names of kubectl, such as Deployment, deploy or certificates.cert-manager.io.</summary>
    public static async Task<ObjectKind> FindAsync(KubernetesApi api, string text, CancellationToken token)
    {
        var parts = text.Split('.', 2);
        var groups = (await api.GetAsync(ApiPath.Groups, token))?["groups"] as JsonArray ?? [];
        var versions = groups
            .Where(group => parts.Length == 1 || $"{group!["name"]}" == parts[1])
            .SelectMany(group => group!["versions"]!.AsArray())
            .Select(version => $"{version!["groupVersion"]}");

        KubernetesException? silence = null;
        foreach (var version in parts.Length == 1 ? versions.Prepend("v1") : versions)
        {
            try
            {
                var resources = (await api.GetAsync(ApiPath.OfVersion(version), token))?["resources"] as JsonArray ?? [];
                if (resources.FirstOrDefault(resource => IsCalled(resource!, parts[0])) is { } found)
                    return new(version, $"{found["kind"]}", $"{found["name"]}", (bool)found["namespaced"]!);
            }
            catch (KubernetesException exception) when (exception.IsTransient && version.Contains('.'))
            {
                // A dead APIService must not hide the groups after it.
                silence = exception;
            }
        }

        var unknown = $"The cluster serves no kind '{text}'. `kubectl api-resources` lists them.";
        throw (Exception?)silence ?? new StepInputException(unknown) { Value = text };
    }

    /// <summary>An empty namespace means all.</summary>
    public ApiPath PathIn(string space) => ApiPath.List(ApiVersion, Plural).InOrAll(IsNamespaced ? space : null);

    /// <summary>The items of a list lack their kind.</summary>
    public FoundObject Describe(JsonObject item)
    {
        (item["apiVersion"], item["kind"]) = (ApiVersion, Kind);
        item["metadata"]!.AsObject().Remove("managedFields");
        var key = ObjectKey.Of(item, "");
        return new(key, PathIn(key.Namespace).Below(key.Name), item);
    }

    private static bool IsCalled(JsonNode resource, string name)
    {
        JsonNode?[] names = [resource["kind"], resource["name"], .. resource["shortNames"] as JsonArray ?? []];
        var isSubresource = $"{resource["name"]}".Contains('/');
        return !isSubresource && names.Any(one => name.Equals($"{one}", StringComparison.OrdinalIgnoreCase));
    }
}
