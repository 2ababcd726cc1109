using System.Text.RegularExpressions;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Api;

internal static partial class Checks
{
    public static void Name(ResourceType type, string name)
    {
        if (name.Length == 0)
            throw ApiException.Invalid(type.Kind, name, "metadata.name", "Required value: name or generateName is required");
        var fits = type.Group == "rbac.authorization.k8s.io" ? !name.Contains('/', StringComparison.Ordinal)
            && !name.Contains('%', StringComparison.Ordinal) : Subdomain().IsMatch(name) && name.Length <= 253;
        if (!fits)
            throw ApiException.Invalid(type.Kind, name, "metadata.name",
                $"Invalid value: \"{name}\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or "
                    + "'.', and must start and end with an alphanumeric character");
    }

    internal static void Creation(ApiCluster cluster, ResourceType type, JsonObject value)
    {
        if (type.GroupResource == "pods")
            PodAdmission.Check(cluster, value);
        if (type.GroupResource == "services")
        {
            ClusterAddress(cluster, value);
            NodePorts.Check(cluster, value);
        }
    }

    private static void ClusterAddress(ApiCluster cluster, JsonObject service)
    {
        var address = service.Text("spec", "clusterIP");
        var others = cluster.Objects.List("services").Where(other => other.Uid() != service.Uid());
        if (address is not (null or "" or "None") && others.Any(other => other.Text("spec", "clusterIP") == address))
        {
            throw ApiException.Invalid("Service", service.Name(), "spec.clusterIPs",
                $"Invalid value: [\"{address}\"]: failed to allocate IP {address}: provided IP is already allocated");
        }
    }

    public static void Change(ApiCluster cluster, ResourceType type, JsonObject before, JsonObject after)
    {
        if (type.Plural == "nodes" && before.Text("spec", "providerID") is { Length: > 0 } id && after.Text("spec", "providerID") != id)
            throw ApiException.Invalid(type.Kind, after.Name(), "spec.providerID",
                "Forbidden: node updates may not change providerID except from \"\" to valid");
        if (type.Plural == "persistentvolumeclaims")
            ClaimSize(cluster, type, before, after);
        if (type.GroupResource == "services" && !JsonNode.DeepEquals(before["spec"], after["spec"]))
            NodePorts.Check(cluster, after);
    }

    private static void ClaimSize(ApiCluster cluster, ResourceType type, JsonObject before, JsonObject after)
    {
        string[] path = ["spec", "resources", "requests", "storage"];
        var (old, size) = (before.Gib(path), after.Gib(path));
        if (size < old && size <= before.Gib("status", "capacity", "storage"))
            throw ApiException.Invalid(type.Kind, after.Name(), string.Join('.', path),
                "Forbidden: field can not be less than status.capacity");
        if (size != old && before.Text("status", "phase") != "Bound")
            throw Forbidden("Only bound persistent volume claims can be expanded");
        if (size > old && !cluster.Objects.Find("storageclasses", "", after.Text("spec", "storageClassName") ?? "")
            .Flag("allowVolumeExpansion"))
            throw Forbidden("only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must "
                + "support resize");

        ApiException Forbidden(string why) => new(403, "Forbidden", $"{type.GroupResource} \"{after.Name()}\" is forbidden: {why}");
    }

    public static void Content(ResourceType type, JsonObject value)
    {
        switch (type.Plural)
        {
            case "pods" when type.Group.Length == 0:
                Containers(type, value, value.At("spec"), "spec");
                break;
            case "deployments" or "daemonsets" or "replicasets" or "statefulsets":
                if (value.At("spec", "replicas")?.GetValueKind() == System.Text.Json.JsonValueKind.String)
                    throw new ApiException(400, "BadRequest", "cannot unmarshal string into spec.replicas of type int32");
                Template(type, value);
                break;
            case "services" when type.Group.Length == 0 && value.Text("spec", "type") is { } kind
                && kind is not ("ClusterIP" or "NodePort" or "LoadBalancer" or "ExternalName"):
                throw ApiException.Invalid(type.Kind, value.Name(), "spec.type", $"Unsupported value: \"{kind}\"");
            case "apiservices"
                when value.Flag("spec", "insecureSkipTLSVerify") && value.Text("spec", "caBundle") is [_, ..]:
                throw ApiException.Invalid(type.Kind, value.Name(), "spec.insecureSkipTLSVerify",
                    "Invalid value: true: may not be true if caBundle is present");
            case "customresourcedefinitions" when value.Name() != $"{value.Text("spec", "names", "plural")}.{value.Text("spec", "group")}":
                throw ApiException.Invalid(type.Kind, value.Name(), "metadata.name",
                    $"Invalid value: \"{value.Name()}\": must be spec.names.plural+\".\"+spec.group");
        }
    }

    private static void Template(ResourceType type, JsonObject value)
    {
        if (value.At("spec", "selector") is null)
            throw ApiException.Invalid(type.Kind, value.Name(), "spec.selector", "Required value");
        if (value.At("spec", "template") is not JsonObject template || !Selectors.Matches(value.At("spec", "selector"), template))
            throw ApiException.Invalid(type.Kind, value.Name(), "spec.template.metadata.labels",
                "Invalid value: `selector` does not match template `labels`");
        Containers(type, value, template.At("spec"), "spec.template.spec");
    }

    private static void Containers(ResourceType type, JsonObject value, JsonNode? spec, string path)
    {
        if (!spec.Items("containers").Any())
            throw ApiException.Invalid(type.Kind, value.Name(), $"{path}.containers", "Required value");
        foreach (var list in (string[])["containers", "initContainers"])
        {
            if (spec.Items(list).FirstOrDefault(c => c.Text("image") is not { Length: > 0 }) is not { } bare)
                continue;

            var image = $"{path}.{list}[{bare.Text("name")}].image";
            throw ApiException.Invalid(type.Kind, value.Name(), image, "Required value");
        }

        var amounts = spec.Items("containers")
            .Concat(spec.Items("initContainers"))
            .SelectMany(one => one.Map("resources", "requests").Concat(one.Map("resources", "limits")));
        if (amounts.Any(amount => amount.Value.Length > 0 && !Quantity().IsMatch(amount.Value)))
            throw ApiException.BadRequest($"quantities must match the regular expression '{Quantity()}'");
    }

    [GeneratedRegex(@"^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$")]
    private static partial Regex Quantity();

    [GeneratedRegex(@"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\z")]
    private static partial Regex Subdomain();
}
