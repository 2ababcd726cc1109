using Masterplan.Activities.Kubernetes.AddOns;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes", "Applies an add-on's objects to the API server, or "
    + "changes static pods on a node. A new pod starts only when the old one and its ports are gone.", DisplayName = "Push manifest")]
public sealed class PushManifest : ClusterActivity
{
    private static readonly (string Group, string Kind)[] KindsOfUsers =
    [
        ("/api/v1", "secrets"), ("/api/v1", "configmaps"), ("/api/v1", "persistentvolumeclaims"), ("/api/v1", "services"),
        ("/apis/apps/v1", "deployments"), ("/apis/apps/v1", "statefulsets"), ("/apis/apps/v1", "daemonsets"),
    ];

    [Required]
    [Input(DisplayName = "Manifest", Description = "The name of an add-on "
        + "or static pod, as in coredns or kube-apiserver. Static pods separated by commas change at the same time.")]
    public Input<string> Manifest { get; set; } = default!;

    [Input(DisplayName = "Node", Description = "The node of a static pod; empty pushes an add-on to the API server.")]
    public Input<string> Node { get; set; } = new("");

    [Input(DisplayName = "Version", Description = "The Kubernetes version of a static pod; empty keeps the node's.")]
    public Input<string> TargetVersion { get; set; } = new("");

    protected override Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var manifest = scope.Context.Get(Manifest) ?? "";
        var node = scope.Context.Get(Node) ?? "";
        return node.Length > 0 ? ToNodeAsync(scope, manifest, node) : ToApiAsync(scope, manifest);
    }

    private async Task<Progress> ToNodeAsync(ClusterScope scope, string manifest, string name)
    {
        var version = scope.Context.Get(TargetVersion) is { Length: > 0 } text ? KubernetesVersion.Parse(text) : (KubernetesVersion?)null;
        var known = (await scope.ConfigurationAsync(name, version)).StaticPods;
        var pods = manifest.Split(',', StringSplitOptions.TrimEntries)
            .Select(wanted => known.FirstOrDefault(pod => pod.Name == wanted)
                ?? throw new ConfigurationException("The manifest", "manifest", $"Node '{name}' runs no static pod '{wanted}'."))
            .ToList();
        await using var node = await scope.OpenAsync(name);
        return await LastApiServer.ObstacleAsync(scope, node, pods)
            ?? await StaticPodChange.AdvanceAsync(scope, node, pods)
            ?? Progress.Done;
    }

    internal static async Task<Progress> ToApiAsync(ClusterScope scope, string manifest)
    {
        var api = await scope.AnyApiServerAsync();
        if (!AddOnManifests.IsWanted(manifest, scope.Plan))
            return await RemoveAsync(scope, api, manifest);
        // The driver comes with the key that a bootstrap creates. A renewal of certificates installs nothing.
        if (manifest == AddOnManifests.Volumes && scope.Secrets.FindVolumeKey(scope.Cluster) is null)
            return Progress.Done;
        var hasNewKinds = false;
        foreach (var expected in AddOnManifests.Render(manifest, scope.Plan, Secrets(scope, manifest)))
        {
            var isKind = expected["kind"]!.GetValue<string>() == "CustomResourceDefinition";
            if (hasNewKinds && !isKind && scope.Preview is null)
                return Progress.NotYet("The API servers do not serve the new kinds of objects yet");
            var path = ObjectPath.Of(expected);
            var live = await api.GetAsync(path, scope.CancellationToken);
            TunedFields.Keep(expected, live);
            if (ObjectDrift.IsAsDesired(expected, live))
                continue;
            var fields = live is null ? null : ObjectDrift.Differences(expected, live).ToList();
            await scope.ChangeAsync([new(ChangeKind.Api, $"Applying {path}") { Fields = fields }],
                () => api.ApplyAsync(path, expected, scope.CancellationToken));
            hasNewKinds |= isKind;
        }

        return Progress.Done;
    }

    private static Dictionary<string, string> Secrets(ClusterScope scope, string manifest)
    {
        var serving = CertificateOf(scope, manifest);
        var volumes = scope.Secrets.FindVolumeKey(scope.Cluster);
        var authority = manifest == AddOnManifests.ClusterAutoscaler ? scope.Secrets.ServerAuthority()
            : scope.Secrets.Authority(scope.Cluster, CertificateAuthorityName.Kubernetes);
        return new()
        {
            [AddOnManifests.Certificate] = serving?.Certificate ?? "",
            [AddOnManifests.Key] = serving?.PrivateKey ?? "",
            [AddOnManifests.Authority] = authority.Certificate,
            [AddOnManifests.ApiKey] = volumes?.Key ?? "",
            [AddOnManifests.ApiSecret] = volumes?.Secret ?? "",
            [AddOnManifests.IngressToken] = scope.Plan.Spec.GuardsIngress() ? scope.Secrets.IngressToken(scope.Cluster) : "",
        };
    }

    /// <summary>A run that an earlier release began may have issued its certificates before the add-on needed one.</summary>
    private static IssuedCertificate? CertificateOf(ClusterScope scope, string manifest)
    {
        var held = scope.Secrets.Certificates(scope.Cluster, CertificateHolders.People);
        if (held.TryGetValue(manifest, out var certificate))
            return certificate;
        if (CertificateProfiles.ForCluster(scope.Plan).FirstOrDefault(profile => profile.Id == manifest) is not { } missing)
            return null;
        var authority = scope.Secrets.Authority(scope.Cluster, missing.Authority);
        certificate = scope.Service<CertificateFactory>().CreateLeaf(missing, authority);
        scope.Secrets.SaveCertificates(scope.Cluster, CertificateHolders.People, held.Append(new(manifest, certificate)).ToDictionary());
        return certificate;
    }

    /// <summary>An add-on that Masterplan did not install stays.</summary>
    private static async Task<Progress> RemoveAsync(ClusterScope scope, KubernetesApi api, string manifest)
    {
        // Objects are deleted in reverse, so the first one shows whether the add-on exists.
        var paths = AddOnManifests.RenderAll(manifest, scope.Plan).Select(ObjectPath.Of).ToList();
        if (!IsOurs(await api.GetAsync(paths[0], scope.CancellationToken)))
            return Progress.Done;
        if (manifest == AddOnManifests.Volumes)
            await CheckUnusedAsync(scope, api);
        foreach (var path in paths.AsEnumerable().Reverse())
            if (await api.GetAsync(path, scope.CancellationToken) is { } live && IsOurs(live) && !await HoldsOthersAsync(scope, api, live))
                await scope.ChangeAsync([new(ChangeKind.Api, $"Deleting {path}")], () => api.DeleteAsync(path, scope.CancellationToken),
                    isMade => isMade);
        return Progress.Done;
    }

    /// <summary>The deletion of a namespace would take a user's objects along.</summary>
    private static async Task<bool> HoldsOthersAsync(ClusterScope scope, KubernetesApi api, JsonObject live)
    {
        if ((string?)live["kind"] != "Namespace")
            return false;
        var (space, others) = ($"{live["metadata"]!["name"]}", new List<string>());
        foreach (var (group, kind) in KindsOfUsers)
        {
            var items = await api.ItemsAsync($"{group}/namespaces/{space}/{kind}", scope.CancellationToken);
            others.AddRange(items.Where(item => !IsOurs(item.AsObject())).Select(item => $"{kind}/{item["metadata"]!["name"]}"));
        }

        others.Remove("configmaps/kube-root-ca.crt");
        if (others.Count > 0)
            scope.Warn($"The namespace '{space}' stays, because it holds other objects: {string.Join(", ", others)}.");
        return others.Count > 0;
    }

    /// <summary>Without the driver, nobody could use or delete existing volumes.</summary>
    private static async Task CheckUnusedAsync(ClusterScope scope, KubernetesApi api)
    {
        List<string> used =
        [
            .. await NamesAsync("/api/v1/persistentvolumes",
                item => item["spec"]?["csi"]?["driver"]?.ToString() == AddOnManifests.VolumeDriver),
            .. await NamesAsync("/apis/snapshot.storage.k8s.io/v1/volumesnapshotcontents", _ => true),
        ];
        if (used.Count > 0)
            throw new ConfigurationException($"The volumes of cluster '{scope.Cluster}'", "addOns.volumes", $"They cannot be switched off "
                + $"while some exist: {string.Join(", ", used)}. Delete their claims and snapshots, then retry the step.");

        async Task<IEnumerable<string>> NamesAsync(string path, Func<JsonNode, bool> isUsed) =>
            (await api.ItemsAsync(path, scope.CancellationToken)).Where(isUsed).Select(item => $"{item["metadata"]!["name"]}");
    }

    /// <summary>Objects without fields have no manager, so add-ons label theirs.</summary>
    private static bool IsOurs(JsonObject? live) =>
        (live?["metadata"]?["managedFields"] as JsonArray ?? [])
            .Any(entry => entry?["manager"]?.ToString() == KubernetesApi.FieldManager && entry["operation"]?.ToString() == "Apply");
}
