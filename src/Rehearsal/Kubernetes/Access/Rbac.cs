using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Access;

/// <summary>Evaluates the stored roles and bindings, and a simplified node authorizer.</summary>
internal sealed class Rbac(ObjectStore store)
{
    private static readonly HashSet<string> NodeReads = new(StringComparer.Ordinal)

        {
            "pods", "services", "nodes", "endpoints", "secrets", "configmaps", "persistentvolumeclaims", "persistentvolumes", "leases",
            "csidrivers", "csinodes", "runtimeclasses", "certificatesigningrequests", "namespaces",
        };

    public bool Allows(UserInfo user, AccessRequest request)
    {
        if (user.Groups.Contains("system:masters") || (user.Groups.Contains("system:nodes") && AllowsNode(user, request)))
            return true;
        foreach (var binding in All("clusterrolebindings").Where(b => Covers(b, user)))
            if (Rules(binding, "").Any(r => Permits(r, request)))
                return true;
        return request.Scope.Length > 0 && request.Path is null
            && store.List(Catalogue.Of("rolebindings").KeyPrefix(request.Scope)).Select(s => s.Value).Where(b => Covers(b, user))
                .SelectMany(b => Rules(b, request.Scope)).Any(r => Permits(r, request));
    }

    private static bool AllowsNode(UserInfo user, AccessRequest request)
    {
        var node = user.Name.StartsWith("system:node:", StringComparison.Ordinal) ? user.Name["system:node:".Length..] : null;
        if (node is null || request.Path is not null)
            return false;
        var reads = request.Verb is "get" or "list" or "watch";
        return request.FullResource switch
        {
            "nodes" or "nodes/status" => reads || request.Verb == "create" || request.Name == node,
            "leases" => request.Scope == "kube-node-lease" && (request.Name == node || request.Verb == "create"),
            "pods" or "pods/status" or "pods/eviction" or "events" or "certificatesigningrequests" or "serviceaccounts/token"
                or "subjectaccessreviews" or "tokenreviews" => true,
            _ => reads && NodeReads.Contains(request.Resource),
        };
    }

    private static bool Covers(JsonObject binding, UserInfo user) => binding.Items("subjects").Any(s => s.Text("kind") switch
    {
        "User" => s.Text("name") == user.Name,
        "Group" => user.Groups.Contains(s.Text("name") ?? ""),
        "ServiceAccount" => user.Name == $"system:serviceaccount:{s.Text("namespace") ?? binding.Namespace()}:{s.Text("name")}",
        _ => false,
    });

    private static bool Permits(JsonObject rule, AccessRequest request)
    {
        if (!Has(rule, "verbs", request.Verb))
            return false;
        if (request.Path is { } path)
            return rule.Texts("nonResourceURLs")
                .Any(u => u == path || (u.EndsWith('*') && path.StartsWith(u[..^1], StringComparison.Ordinal)));
        return Has(rule, "apiGroups", request.Group)
            && rule.Texts("resources")
                .Any(r => r == "*" || r == request.FullResource
                    || (r.StartsWith("*/", StringComparison.Ordinal) && r[2..] == request.Subresource && request.Subresource.Length > 0))
            && (!rule.Texts("resourceNames").Any() || rule.Texts("resourceNames").Contains(request.Name));
    }

    private static bool Has(JsonObject rule, string list, string value) => rule.Texts(list).Any(v => v == "*" || v == value);

    private IEnumerable<JsonObject> All(string plural) => store.List(Catalogue.Of(plural).Prefix).Select(s => s.Value);

    private IEnumerable<JsonObject> Rules(JsonObject binding, string scope)
    {
        var name = binding.Text("roleRef", "name") ?? "";
        var key = binding.Text("roleRef", "kind") == "Role" ? Catalogue.Of("roles").Key(scope, name)
            : Catalogue.Of("clusterroles").Key("", name);
        return store.Get(key)?.Value.Items("rules") ?? [];
    }
}

/// <summary>Path is set for requests that are not about a resource.</summary>
internal sealed record AccessRequest(string Verb, string Group, string Resource, string Subresource, string Scope, string Name,
    string? Path = null)
{
    public string FullResource => Subresource.Length == 0 ? Resource : $"{Resource}/{Subresource}";

    public string Forbidden(UserInfo user) => Path is not null
        ? $"forbidden: User \"{user.Name}\" cannot {Verb} path \"{Path}\""
        : $"{Resource}{(Group.Length > 0 ? "." + Group : "")}{(Name.Length > 0 ? $" \"{Name}\"" : "")} is forbidden: User "
            + $"\"{user.Name}\" cannot {Verb} resource "
            + $"\"{FullResource}\" in API group "
            + $"\"{Group}\" {(Scope.Length > 0 ? $"in the namespace \"{Scope}\"" : "at the cluster scope")}";
}
