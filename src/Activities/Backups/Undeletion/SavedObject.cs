using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>An object as a backup has it.</summary>
internal sealed record SavedObject(ApiResource Resource, JsonObject Content)
{
    public const string Claims = "persistentvolumeclaims";
    public const string Volumes = "persistentvolumes";

    /// <summary>Nodes and API servers write these.</summary>
    private static readonly string[] Bookkeeping =
    [
        "nodes", "componentstatuses", "csinodes.storage.k8s.io", "volumeattachments.storage.k8s.io", "ipaddresses.networking.k8s.io",
        "csistoragecapacities.storage.k8s.io", "ciliumendpoints.cilium.io", "certificatesigningrequests.certificates.k8s.io",
    ];

    /// <summary>Their controller creates them again, if they have one.</summary>
    private static readonly string[] Generated =
        ["pods", "replicasets.apps", "controllerrevisions.apps", "endpointslices.discovery.k8s.io", "jobs.batch"];

    private static readonly string[] JobLabels = ["controller-uid", "batch.kubernetes.io/controller-uid"];

    private static readonly string[] OfBinding =
    [
        "pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller", "volume.kubernetes.io/selected-node",
        "kubernetes.io/service-account.uid",
    ];

    /// <summary>The id of that backup.</summary>
    public string Backup { get; init; } = "";

    public string Name => $"{Metadata["name"]}";

    public string Namespace => $"{Metadata["namespace"]}";

    /// <summary>NAMESPACE/NAME, or NAME.</summary>
    public string Id => Resource.IdOf(Content);

    public string Path => Resource.PathOf(Id);

    public JsonNode Metadata => Content["metadata"]!;

    public IEnumerable<JsonObject> Owners => (Metadata["ownerReferences"] as JsonArray ?? []).OfType<JsonObject>();

    /// <summary>Kubernetes makes it by itself.</summary>
    public bool IsDerived => Resource.Name switch
    {
        "configmaps" => Name is "kube-root-ca.crt" or "extension-apiserver-authentication",
        "apiservices.apiregistration.k8s.io" => Metadata["labels"]?["kube-aggregator.kubernetes.io/automanaged"] is not null,
        "serviceaccounts" => Name == "default" && !IsCustomized,
        "endpoints" => Metadata["labels"]?["endpoints.kubernetes.io/managed-by"] is not null,
        "pods" when Metadata["annotations"]?["kubernetes.io/config.mirror"] is not null => true,
        _ when Generated.Contains(Resource.Name) => Owners.Any(owner => (bool?)owner["controller"] == true),
        _ => IsBookkeeping(Resource),
    };

    /// <summary>Why creating it again would do harm. Null if it would not.</summary>
    public string? Harm => Resource.Name switch
    {
        "pods" when (string?)Content["status"]?["phase"] is "Succeeded" or "Failed" => "it had finished, and would run again",
        "jobs.batch" when HasCondition("Complete") || HasCondition("Failed") => "it had finished, and would run again",
        "volumesnapshots.snapshot.storage.k8s.io" => "it would take a new snapshot under the old name",
        _ => null,
    };

    /// <summary>It runs to an end, which it may have reached after the backup.</summary>
    public bool RunsOnce => Resource.Name switch
    {
        "pods" => (string?)Content["spec"]!["restartPolicy"] is "Never" or "OnFailure",
        "jobs.batch" => (bool?)Content["spec"]!["suspend"] != true,
        _ => false,
    };

    /// <summary>Data comes before the workloads and operators that would otherwise create it empty.</summary>
    public int Rank => Resource.Name switch
    {
        "customresourcedefinitions.apiextensions.k8s.io" or "storageclasses.storage.k8s.io" => 0,
        Volumes => 1,
        "namespaces" => 2,
        "serviceaccounts" => 3,
        "pods" or "replicationcontrollers" => 5,
        "resourcequotas" => 7,
        _ when Resource.Group is "admissionregistration.k8s.io" or "apiregistration.k8s.io" => 8,
        _ when Resource.IsCustom => 6,
        _ when Resource.Group is "apps" or "batch" => 5,
        _ => 4,
    };

    public bool PointsAtStorage =>
        Resource.Name is Volumes or "volumesnapshotcontents.snapshot.storage.k8s.io";

    private bool IsCustomized =>
        (Content["imagePullSecrets"] ?? Content["automountServiceAccountToken"] ?? Metadata["annotations"]) != null;

    public static bool IsBookkeeping(ApiResource resource) => resource.IsFleeting || Bookkeeping.Contains(resource.Name);

    public static bool MayPointIntoNamespace(ApiResource resource) => resource is
    {
        IsCustom: false,
        Kind: "ClusterRoleBinding" or "APIService"
            or "ValidatingWebhookConfiguration" or "MutatingWebhookConfiguration",
    };

    /// <summary>
    /// Whether it is cluster-wide, and names a service account or a Service of that namespace.
    /// </summary>
    public bool PointsInto(string space)
    {
        if (!MayPointIntoNamespace(Resource))
            return false;

        var subjects = Content["subjects"] as JsonArray ?? [];
        var webhooks = Content["webhooks"] as JsonArray ?? [];
        return webhooks.Select(webhook => webhook?["clientConfig"]?["service"])
            .Concat(subjects)
            .Append(Content["spec"]?["service"])
            .Any(target => $"{target?["namespace"]}" == space);
    }

    /// <summary>Without its owners: Kubernetes deletes an object whose owner has another uid.</summary>
    public JsonObject ForCreation()
    {
        var item = Content.DeepClone().AsObject();
        (item["apiVersion"], item["kind"]) = (Resource.ApiVersion, Resource.Kind);
        item.Remove("status");

        // The managers of its fields stay, so that Helm and kubectl can apply it again without conflicts.
        Remove(item["metadata"], [.. Recreation.OfServer.Except(["managedFields"]), "ownerReferences"]);
        Remove(item["metadata"]!["annotations"], OfBinding);

        var spec = item["spec"];
        switch (Resource.Name)
        {
            case "pods":
                Remove(spec, ["nodeName", "priority", "ephemeralContainers"]);
                break;
            case "jobs.batch" when (bool?)spec!["manualSelector"] != true:
                Remove(spec, ["selector"]);
                Remove(spec["template"]?["metadata"]?["labels"], JobLabels);
                Remove(item["metadata"]!["labels"], JobLabels);
                break;
            case Volumes:
                Remove(spec!["claimRef"], ["uid", "resourceVersion"]);
                break;
            case "secrets" when (string?)item["type"] == "kubernetes.io/service-account-token":
                Remove(item["data"], ["token", "ca.crt"]);
                break;
        }

        return item;
    }

    /// <summary>
    /// Without a Service's address, and without the retention that the first cluster's backups need.
    /// </summary>
    public SavedObject ForOtherCluster()
    {
        var hasAddress = Resource.Name == "services" && Content.String("spec.clusterIP") != "None";
        var isRetained = Resource.Name == Volumes && VolumeRetention.IsMarked(Content);
        if (!hasAddress && !isRetained)
            return this;

        var item = Content.DeepClone().AsObject();
        Remove(item["spec"], ["clusterIP", "clusterIPs"]);
        Remove(item["metadata"]!["annotations"], [VolumeRetention.Mark]);
        if (isRetained)
            item["spec"]!["persistentVolumeReclaimPolicy"] = "Delete";

        return this with { Content = item };
    }

    /// <summary>This claim, for another PersistentVolume.</summary>
    public SavedObject BoundTo(JsonObject volume)
    {
        var claim = Content.DeepClone().AsObject();
        var spec = claim["spec"]!;
        spec["volumeName"] = volume.String("metadata.name");
        spec["resources"]!["requests"]!["storage"] = volume.String("spec.capacity.storage");
        return this with { Content = claim };
    }

    /// <summary>Whether it is a StatefulSet that creates this claim if it is missing.</summary>
    public bool Creates(SavedObject claim)
    {
        if (Resource.Name != "statefulsets.apps" || claim.Resource.Name != Claims)
            return false;

        var stem = claim.Name.TrimEnd("0123456789".ToCharArray());
        var templates = Content["spec"]!["volumeClaimTemplates"] as JsonArray ?? [];
        return templates.Any(template => stem == $"{template!["metadata"]?["name"]}-{Name}-");
    }

    public override string ToString() => $"{Resource.Kind} {Resource.IdOf(Content)}";

    private static void Remove(JsonNode? node, string[] fields)
    {
        foreach (var field in fields)
            (node as JsonObject)?.Remove(field);
    }

    private bool HasCondition(string type) =>
        (Content["status"]?["conditions"] as JsonArray ?? []).Any(one => $"{one?["type"]}" == type && $"{one?["status"]}" == "True");
}
