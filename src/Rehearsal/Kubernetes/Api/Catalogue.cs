using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Api;

internal sealed class Catalogue(ObjectStore store)
{
    private readonly ResourceType _definitions = BuiltIns.All.First(t => t.Plural == "customresourcedefinitions");

    private static readonly ResourceType[] Metrics =
    [
        new("metrics.k8s.io", "v1beta1", "nodes", "NodeMetrics", false) { IsVirtual = true },
        new("metrics.k8s.io", "v1beta1", "pods", "PodMetrics", true) { IsVirtual = true },
    ];

    private static readonly Dictionary<string, ResourceType> ByPlural = BuiltIns.All
        .Where(type => type.Group is not "events.k8s.io")
        .DistinctBy(type => type.Plural)
        .ToDictionary(type => type.Plural, StringComparer.Ordinal);

    public IEnumerable<ResourceType> All => BuiltIns.All.Concat(store.List(_definitions.Prefix).SelectMany(d => Custom(d.Value)))
        .Concat(store.Get(Of("apiservices").Key("", "v1beta1.metrics.k8s.io")) is null ? [] : Metrics);

    public ResourceType? Find(string group, string version, string plural) =>
        All.FirstOrDefault(t => t.Group == group && t.Version == version && t.Plural == plural);

    public ResourceType? OfKind(string apiVersion, string kind) => All.FirstOrDefault(t => t.ApiVersion == apiVersion && t.Kind == kind);

    public static ResourceType Of(string plural) => ByPlural[plural];

    private static IEnumerable<ResourceType> Custom(JsonObject definition) =>
        definition.Items("spec", "versions").Where(v => v.Flag("served")).Select(v => new ResourceType(
            definition.Text("spec", "group") ?? "", v.Text("name") ?? "v1", definition.Text("spec", "names", "plural") ?? "",
            definition.Text("spec", "names", "kind") ?? "", definition.Text("spec", "scope") == "Namespaced")
        {
            Singular = definition.Text("spec", "names", "singular") ?? (definition.Text("spec", "names", "kind") ?? "").ToLowerInvariant(),
            ShortNames = [.. definition.Texts("spec", "names", "shortNames")],
            Categories = [.. definition.Texts("spec", "names", "categories")],
            Subresources = [.. (v.At("subresources") as JsonObject)?.Select(s => s.Key) ?? []],
            IsCustom = true,
        });
}

internal sealed record ResourceType(string Group, string Version, string Plural, string Kind, bool IsNamespaced)
{
    public string Singular { get; init; } = Kind.ToLowerInvariant();

    public IReadOnlyList<string> ShortNames { get; init; } = [];

    public IReadOnlyList<string> Categories { get; init; } = [];

    public IReadOnlyList<string> Subresources { get; init; } = [];

    /// <summary>Reviews are answered, not stored.</summary>
    public bool IsVirtual { get; init; }

    public bool IsCustom { get; init; }

    /// <summary>The first minor version of Kubernetes that serves it.</summary>
    public int SinceMinor { get; init; }

    public bool IsMetrics => Group == "metrics.k8s.io";

    public string ApiVersion => Group.Length == 0 ? Version : $"{Group}/{Version}";

    public string GroupResource => Group.Length == 0 ? Plural : $"{Plural}.{Group}";

    public bool HasStatus => Subresources.Contains("status");

    public string Prefix => $"/registry/{(Group.Length == 0 ? "core" : Group)}/{Plural}/";

    public string Key(string scope, string name) => IsNamespaced ? $"{Prefix}{scope}/{name}" : $"{Prefix}{name}";

    public string KeyPrefix(string? scope) => IsNamespaced && scope is { Length: > 0 } ? $"{Prefix}{scope}/" : Prefix;
}

/// <summary>Columns: group/version, plural, kind, N(amespaced) or C(luster), short names, categories, subresources, first minor.</summary>
internal static class BuiltIns
{
    private const string Table = """
        v1 pods Pod N po all status,eviction,ephemeralcontainers,resize,log,exec,attach,portforward
        v1 services Service N svc all status
        v1 nodes Node C no - status
        v1 namespaces Namespace C ns - status,finalize
        v1 configmaps ConfigMap N cm - -
        v1 secrets Secret N - - -
        v1 events Event N ev - -
        v1 endpoints Endpoints N ep - -
        v1 serviceaccounts ServiceAccount N sa - token
        v1 persistentvolumes PersistentVolume C pv - status
        v1 persistentvolumeclaims PersistentVolumeClaim N pvc - status
        v1 replicationcontrollers ReplicationController N rc all status,scale
        v1 resourcequotas ResourceQuota N quota - status
        v1 limitranges LimitRange N limits - -
        v1 podtemplates PodTemplate N - - -
        v1 componentstatuses ComponentStatus C cs - -
        apps/v1 deployments Deployment N deploy all status,scale
        apps/v1 replicasets ReplicaSet N rs all status,scale
        apps/v1 daemonsets DaemonSet N ds all status
        apps/v1 statefulsets StatefulSet N sts all status,scale
        apps/v1 controllerrevisions ControllerRevision N - - -
        batch/v1 jobs Job N - all status
        batch/v1 cronjobs CronJob N cj all status
        rbac.authorization.k8s.io/v1 roles Role N - - -
        rbac.authorization.k8s.io/v1 rolebindings RoleBinding N - - -
        rbac.authorization.k8s.io/v1 clusterroles ClusterRole C - - -
        rbac.authorization.k8s.io/v1 clusterrolebindings ClusterRoleBinding C - - -
        policy/v1 poddisruptionbudgets PodDisruptionBudget N pdb - status
        coordination.k8s.io/v1 leases Lease N - - -
        networking.k8s.io/v1 ingresses Ingress N ing - status
        networking.k8s.io/v1 ingressclasses IngressClass C - - -
        networking.k8s.io/v1 networkpolicies NetworkPolicy N netpol - -
        networking.k8s.io/v1 ipaddresses IPAddress C ip - -
        networking.k8s.io/v1 servicecidrs ServiceCIDR C - - status
        storage.k8s.io/v1 storageclasses StorageClass C sc - -
        storage.k8s.io/v1 csidrivers CSIDriver C - - -
        storage.k8s.io/v1 csinodes CSINode C - - -
        storage.k8s.io/v1 csistoragecapacities CSIStorageCapacity N - - -
        storage.k8s.io/v1 volumeattachments VolumeAttachment C - - status
        apiextensions.k8s.io/v1 customresourcedefinitions CustomResourceDefinition C crd,crds api-extensions status
        apiregistration.k8s.io/v1 apiservices APIService C - api-extensions status
        scheduling.k8s.io/v1 priorityclasses PriorityClass C pc - -
        certificates.k8s.io/v1 certificatesigningrequests CertificateSigningRequest C csr - status,approval
        admissionregistration.k8s.io/v1 mutatingwebhookconfigurations MutatingWebhookConfiguration C - api-extensions -
        admissionregistration.k8s.io/v1 validatingwebhookconfigurations ValidatingWebhookConfiguration C - api-extensions -
        admissionregistration.k8s.io/v1 mutatingadmissionpolicies MutatingAdmissionPolicy C - api-extensions -
        admissionregistration.k8s.io/v1 mutatingadmissionpolicybindings MutatingAdmissionPolicyBinding C - api-extensions -
        admissionregistration.k8s.io/v1 validatingadmissionpolicies ValidatingAdmissionPolicy C - api-extensions status
        admissionregistration.k8s.io/v1 validatingadmissionpolicybindings ValidatingAdmissionPolicyBinding C - api-extensions -
        discovery.k8s.io/v1 endpointslices EndpointSlice N - - -
        autoscaling/v2 horizontalpodautoscalers HorizontalPodAutoscaler N hpa all status
        flowcontrol.apiserver.k8s.io/v1 flowschemas FlowSchema C - - status
        flowcontrol.apiserver.k8s.io/v1 prioritylevelconfigurations PriorityLevelConfiguration C - - status
        node.k8s.io/v1 runtimeclasses RuntimeClass C - - -
        storagemigration.k8s.io/v1 storageversionmigrations StorageVersionMigration C - - status 37
        events.k8s.io/v1 events Event N ev - -
        authentication.k8s.io/v1 tokenreviews TokenReview C - virtual -
        authentication.k8s.io/v1 selfsubjectreviews SelfSubjectReview C - virtual -
        authorization.k8s.io/v1 subjectaccessreviews SubjectAccessReview C - virtual -
        authorization.k8s.io/v1 selfsubjectaccessreviews SelfSubjectAccessReview C - virtual -
        authorization.k8s.io/v1 selfsubjectrulesreviews SelfSubjectRulesReview C - virtual -
        authorization.k8s.io/v1 localsubjectaccessreviews LocalSubjectAccessReview N - virtual -
        """;

    public static IReadOnlyList<ResourceType> All { get; } = [.. Table.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Read)];

    private static ResourceType Read(string line)
    {
        var words = line.Trim().Split(' ');
        var at = words[0].IndexOf('/', StringComparison.Ordinal);
        return new ResourceType(at < 0 ? "" : words[0][..at], words[0][(at + 1)..], words[1], words[2], words[3] == "N")
        {
            ShortNames = List(words[4]),
            Categories = words[5] == "virtual" ? [] : List(words[5]),
            IsVirtual = words[5] == "virtual",
            Subresources = List(words[6]),
            SinceMinor = words.Length > 7 ? int.Parse(words[7]) : 0,
        };
    }

    private static string[] List(string word) => word == "-" ? [] : word.Split(',');
}
