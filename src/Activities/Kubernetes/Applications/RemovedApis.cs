namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>
/// Built-in kinds in versions that no supported Kubernetes serves.
/// See https://kubernetes.io/docs/reference/using-api/deprecation-guide/.
/// </summary>
internal static class RemovedApis
{
    private static readonly (string Removed, string Kinds, string Served)[] Moves =
    [
        ("admissionregistration.k8s.io/v1beta1", "MutatingWebhookConfiguration ValidatingWebhookConfiguration",
            "admissionregistration.k8s.io/v1"),
        ("apiextensions.k8s.io/v1beta1", "CustomResourceDefinition", "apiextensions.k8s.io/v1"),
        ("apiregistration.k8s.io/v1beta1", "APIService", "apiregistration.k8s.io/v1"),
        ("apps/v1beta1 apps/v1beta2 extensions/v1beta1", "DaemonSet Deployment ReplicaSet StatefulSet", "apps/v1"),
        ("autoscaling/v2beta1 autoscaling/v2beta2", "HorizontalPodAutoscaler", "autoscaling/v2"),
        ("batch/v1beta1 batch/v2alpha1", "CronJob", "batch/v1"),
        ("certificates.k8s.io/v1beta1", "CertificateSigningRequest", "certificates.k8s.io/v1"),
        ("coordination.k8s.io/v1beta1", "Lease", "coordination.k8s.io/v1"),
        ("discovery.k8s.io/v1beta1", "EndpointSlice", "discovery.k8s.io/v1"),
        ("events.k8s.io/v1beta1", "Event", "events.k8s.io/v1"),
        ("extensions/v1beta1 networking.k8s.io/v1beta1", "Ingress IngressClass NetworkPolicy", "networking.k8s.io/v1"),
        ("flowcontrol.apiserver.k8s.io/v1beta1 flowcontrol.apiserver.k8s.io/v1beta2 flowcontrol.apiserver.k8s.io/v1beta3",
            "FlowSchema PriorityLevelConfiguration", "flowcontrol.apiserver.k8s.io/v1"),
        ("node.k8s.io/v1beta1", "RuntimeClass", "node.k8s.io/v1"),
        ("policy/v1beta1", "PodDisruptionBudget", "policy/v1"),
        ("rbac.authorization.k8s.io/v1alpha1 rbac.authorization.k8s.io/v1beta1", "ClusterRole ClusterRoleBinding Role RoleBinding",
            "rbac.authorization.k8s.io/v1"),
        ("scheduling.k8s.io/v1beta1", "PriorityClass", "scheduling.k8s.io/v1"),
        ("storage.k8s.io/v1beta1", "CSIDriver CSINode CSIStorageCapacity StorageClass VolumeAttachment", "storage.k8s.io/v1"),
    ];

    /// <summary>Null for every other object.</summary>
    public static string? Explain(JsonObject item)
    {
        var (version, kind) = ($"{item["apiVersion"]}", $"{item["kind"]}");
        var removed = $"Kubernetes has removed the kind {kind} from {version}.";
        if (kind == "PodSecurityPolicy" && version is "policy/v1beta1" or "extensions/v1beta1")
            return $"{removed} Delete the object, and use kubernetes.podSecurity";

        return Moves
            .Where(move => move.Removed.Split(' ').Contains(version) && move.Kinds.Split(' ').Contains(kind))
            .Select(move => $"{removed} Use {move.Served}")
            .FirstOrDefault();
    }
}
