using k8s.Models;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>What the pods of a workload need besides a node: their admission, and other objects.</summary>
internal sealed class PodNeeds(
    ClusterScope scope, KubernetesApi api, JsonObject workload, PresentCluster present)
{
    private const string Containers = "containers|initContainers";

    private readonly ClusterMoment _moment = FutureCluster.Now(scope);
    private readonly string _space = workload.String("metadata.namespace");
    private readonly JsonNode? _spec = PodCheck.TemplateOf(workload).Field("spec");

    /// <summary>The API server decides if the run changes nothing that its answer depends on.</summary>
    public async Task<Hindrance?> RefusalAsync(bool isNew)
    {
        var exists = present.Namespaces.Any(IsOwn);
        if (exists && AdmissionTrial.IsValid(scope, _space))
            return await AskAsync(isNew);

        var space = _moment.Over("Namespace", present.Namespaces).Find(IsOwn);
        if (PodStandards.Refusal(scope.Plan.Spec.Kubernetes.PodSecurity, _space, space, _spec) is { } refusal)
        {
            var remedy = "Change the pod, or add the namespace to kubernetes.podSecurity.exemptNamespaces";
            var isKnown = exists || (space is null ? _moment.Unknown.IsEmpty : _moment.Knows(_space));
            return new($"its template {refusal}. {remedy}", isKnown && !await MayBeMutatedAsync());
        }

        var accounts = _spec.Strings("serviceAccountName").Except(["default"]);
        if (await FindMissingAsync("ServiceAccount", _space, ApiPath.List<V1ServiceAccount>(_space), accounts)
            is { } account)
            return new(account, _moment.Knows(_space));

        var classes = _spec.Strings("priorityClassName")
            .Except(["system-node-critical", "system-cluster-critical"]);
        var missing = await FindMissingAsync(
            "PriorityClass", "", ApiPath.List<V1PriorityClass>(), classes);
        return missing is null ? null : new(missing, _moment.Unknown.IsEmpty);
    }

    /// <summary>
    /// A controller such as cert-manager may create a Secret or ConfigMap while the pod waits.
    /// </summary>
    public async Task<Hindrance?> MissingAsync()
    {
        if (await MissingStorageAsync() is { } storage)
            return new(storage, _moment.Unknown.IsEmpty && !_moment.Objects.Exists(MayBeOperator));
        if (!_moment.Knows(_space))
            return null;

        var maps = Required("configMap").Except(["kube-root-ca.crt"]);
        var missing = await FindMissingAsync("ConfigMap", _space, ApiPath.List<V1ConfigMap>(_space), maps)
            ?? await FindMissingAsync("Secret", _space, ApiPath.List<V1Secret>(_space), Required("secret"));
        return missing is null ? null : new(missing, IsCertain: false);
    }

    /// <summary>A storage operator may create its StorageClass when it starts.</summary>
    private bool MayBeOperator(FutureObject other) =>
        !other.IsOfAddOn
        && other.Id != FutureCluster.IdOf(workload)
        && PodCheck.TemplateOf(other.Content).Strings("spec.serviceAccountName").Any();

    /// <summary>A webhook may add the security context that the template lacks.</summary>
    private async Task<bool> MayBeMutatedAsync()
    {
        var path = ApiPath.List<V1MutatingWebhookConfiguration>();
        var live = await api.ItemsAsync(path, scope.CancellationToken);
        return _moment.Over("MutatingWebhookConfiguration", live)
            .SelectMany(configuration => configuration.Strings("webhooks.rules.resources"))
            .Any(resource => resource is "pods" or "*" or "*/*");
    }

    private bool IsOwn(JsonObject space) => Workload.NameOf(space) == _space;

    /// <summary>The kubelet skips a volume that no container mounts.</summary>
    private IEnumerable<JsonNode> MountedVolumes() =>
        _spec.Fields("volumes").IntersectBy(_spec.Strings($"{Containers}.volumeMounts.name"), volume => volume.String("name"));

    private IEnumerable<string> Required(string kind) => MountedVolumes()
        .SelectMany(volume => volume.Fields(kind).Concat(volume.Fields($"projected.sources.{kind}")))
        .Concat(_spec.Fields($"{Containers}.envFrom.{kind}Ref"))
        .Concat(_spec.Fields($"{Containers}.env.valueFrom.{kind}KeyRef"))
        .Where(reference => reference.String("optional") != "true")
        .SelectMany(reference => reference.Strings("name|secretName"));

    private async Task<string?> MissingStorageAsync()
    {
        var claims = workload.Fields("spec.volumeClaimTemplates").ToList();
        var ofTemplates = workload.Strings("spec.volumeClaimTemplates.metadata.name");
        var volumes = _spec.Fields("volumes").ExceptBy(ofTemplates, volume => volume.String("name"));
        foreach (var name in volumes.SelectMany(volume => volume.Strings("persistentVolumeClaim.claimName")))
        {
            var id = new WorkloadId("PersistentVolumeClaim", _space, name);
            if (await FindAsync(id, ApiPath.List<V1PersistentVolumeClaim>(_space)) is not { } claim)
                return $"{id.Kind} '{name}' does not exist";

            claims.Add(claim);
        }

        var classes = _moment.Over("StorageClass", present.StorageClasses);
        if (ClaimLimits.FindBroken(claims, classes) is { } broken)
            return broken;

        claims.RemoveAll(claim => claim.String("status.phase") == "Bound");
        if (claims.Count == 0)
            return null;

        var offered = _moment.Over("PersistentVolume", present.Volumes)
            .Select(volume => volume.String("spec.storageClassName"))
            .Concat(classes.Select(Workload.NameOf))
            .ToList();
        if (offered.Count == 0)
            return "no StorageClass or PersistentVolume serves its PVC. Set addOns.volumes";

        var unknown = claims.SelectMany(claim => claim.Strings("spec.storageClassName")).Except(offered);
        return unknown.Select(name => $"StorageClass '{name}' does not exist").FirstOrDefault();
    }

    private async Task<string?> FindMissingAsync(
        string kind, string space, ApiPath path, IEnumerable<string> names)
    {
        foreach (var name in names.Distinct())
        {
            if (await FindAsync(new(kind, space, name), path) is null)
                return $"{kind} '{name}' does not exist";
        }

        return null;
    }

    private async Task<JsonObject?> FindAsync(WorkloadId id, ApiPath collection) =>
        _moment.Find(id) is { } change
            ? change.Content
            : await api.GetAsync(collection.Below(id.Name), scope.CancellationToken);

    private async Task<Hindrance?> AskAsync(bool isNew)
    {
        const string Name = "masterplan-trial";
        var metadata = PodCheck.TemplateOf(workload).Field("metadata")?.DeepClone() ?? new JsonObject();
        (metadata["name"], metadata["namespace"]) = (Name, _space);
        var pod = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Pod",
            ["metadata"] = metadata,
            ["spec"] = _spec!.DeepClone(),
        };
        foreach (var name in workload.Strings("spec.volumeClaimTemplates.metadata.name"))
        {
            var claim = new JsonObject { ["claimName"] = name };
            var volumes = pod["spec"]!["volumes"] ??= new JsonArray();
            volumes.AsArray().Add(new JsonObject { ["name"] = name, ["persistentVolumeClaim"] = claim });
        }

        var refusal = await AdmissionTrial.RunAsync(scope, api, ApiPath.Of<V1Pod>(_space, Name), pod);
        if (refusal is null || refusal.Cause == RefusalCause.Invalid)
            return null;

        // A policy may treat a controller's pods differently, and old pods may release their quota.
        var isCertain = refusal.Cause == RefusalCause.Forbidden
            || (refusal.Cause == RefusalCause.Quota && isNew
                && !AdmissionTrial.MayBeLifted(scope, _space, refusal));
        return new(refusal.Text.Replace($"pods \"{Name}\"", "the pod", StringComparison.Ordinal), isCertain);
    }
}
