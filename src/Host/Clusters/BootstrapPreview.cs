using Masterplan.Activities.Pki;

namespace Masterplan.Host.Clusters;

/// <summary>The cloud resources that a bootstrap would create, and its longest chain of waits.</summary>
internal sealed record BootstrapPreview(string Cluster, string Zone, string Version, int Masters, int Workers, IReadOnlyList<string> Create,
    IReadOnlyList<BootstrapPreview.Link> Chain)
{
    /// <summary>The members that differ from the stored spec.</summary>
    public IReadOnlyList<string> Changes { get; init; } = [];

    /// <summary>What is allowed, but may not be intended.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Fields for which the cluster keeps its value, although a new cluster would get another.</summary>
    public IReadOnlyList<NewerDefault> NewerDefaults { get; init; } = [];

    /// <summary>In CHF by list prices, without VAT. Null if a price is unknown.</summary>
    public decimal? CostPerMonth { get; init; }

    public double WaitChainSeconds => Chain.Sum(link => link.Seconds);

    internal sealed record Link(string What, double Seconds);
}

internal sealed class BootstrapPreviews(IServiceProvider services, ResourceLedger ledger, ClusterObservations observations,
    IKubernetesClients kubernetes)
{
    private const string Incomparable =
        "The stored spec cannot be read, so changes cannot be shown. Check that this is the cluster's spec.";

    public async Task<BootstrapPreview> ReadAsync(string cluster, string spec, bool adoptsDefaults, CancellationToken cancellationToken)
    {
        var input = RunInput.Of(cluster, (ClusterWorkflows.Spec, spec), (ClusterWorkflows.AdoptDefaults, adoptsDefaults));
        var checks = new ClusterChecks(services, input, cancellationToken);
        await checks.SameCloudAsync();
        var plan = await checks.BootstrapAsync();
        var known = await services.GetRequiredService<ClusterRegistry>().FindAsync(cluster, cancellationToken);
        var current = known?.ReadSpec().LastKnown;
        var next = SpecRevision.Revise(known, cluster, new(spec) { AdoptsDefaults = adoptsDefaults });
        var after = new StoredSpec(cluster, next.Yaml, next.Resolved, plan.Spec.Kubernetes.Version);
        var problems = new[] { after.Problem, known is not null && current is null ? Incomparable : null }.OfType<string>();
        var replaced = current is null ? []
            : await ChangedWorkers.FindAsync(services.GetRequiredService<IClouds>(), ledger, plan, cancellationToken);
        var policies = current is { AddOns.NetworkPolicies: false } && plan.Spec.AddOns.NetworkPolicies
            ? await PoliciesAsync(plan, cancellationToken) : [];
        var held = (await ledger.ListAsync(cluster, cancellationToken)).Where(entry => entry.IsMade)
            .Select(entry => (entry.Kind, entry.Name));
        var missing = plan.Resources.Except(held).Select(resource => $"{resource.Kind} {resource.Name}").ToList();
        return new(plan.Name, plan.Spec.Zone, known?.Version ?? plan.Spec.Kubernetes.Version, plan.Masters.Count, plan.Workers.Count,
            missing, missing.Count == 0 ? [] : Chain(plan))
        {
            CostPerMonth = ClusterCost.PerMonth(plan), NewerDefaults = after.NewerDefaults(),
            Warnings = [.. problems, .. after.Warnings(), .. UpdateWarnings(current, plan.Spec), .. Warnings(plan, replaced, policies)],
            Changes = current is null ? [] : SpecChanges.Between(current, plan.Spec),
        };
    }

    private IEnumerable<string> UpdateWarnings(ClusterSpec? current, ClusterSpec wanted)
    {
        if (current is null)
            yield break;
        // Only the release that stored format 0 issued no certificate for metrics-server.
        var certificates = services.GetRequiredService<ClusterSecrets>().Certificates(wanted.Name, CertificateHolders.People);
        if (certificates.Count > 0 && !certificates.ContainsKey(CertificateProfiles.MetricsServer))
            yield return "The first release of Masterplan configured this cluster. A bootstrap keeps its versions, but rewrites files and "
                + "add-ons with stricter settings. It restarts etcd and the control plane, one master at a time, and every kubelet.";
        if (SpecChanges.OfSettings(current, wanted) is { Count: > 0 } effects)
            yield return $"settingsVersion {wanted.SettingsVersion} restarts the control plane, one master at a time, and the kubelets. "
                + $"Ingress connections may be closed once. Afterwards: {string.Join(' ', effects)}";
        if (OfLaunch(current) != OfLaunch(wanted))
            yield return "Only new nodes get the new versions of infra-etcd, flannel, the CNI plugins and the operating system's image. "
                + "Existing nodes keep theirs until they are replaced.";

        static (string, string, string, string, string) OfLaunch(ClusterSpec spec) => (spec.Etcd.Version, spec.Network.FlannelVersion,
            spec.Network.CniPluginsVersion, spec.Network.FlannelCniPluginVersion, spec.OperatingSystem.Version);
    }

    private static IEnumerable<string> Warnings(ClusterPlan plan, IReadOnlyList<string> replaced, IReadOnlyList<string> policies)
    {
        if (replaced.Count > 0)
            yield return $"These workers are drained and replaced one at a time, with everything on their "
                + $"disks: {string.Join(", ", replaced)}.";
        if (policies.Count > 0)
            yield return $"These network policies begin to apply: {string.Join(", ", policies)}.";
        if (!plan.Spec.Access.ApiCidrs.Contains("0.0.0.0/0"))
            yield return "access.apiCidrs: On Exoscale a port behind a managed elastic IP must be open to all. With this list, the API "
                + "server may not answer at the elastic IP.";
    }

    /// <summary>Durations as measured on Exoscale.</summary>
    private static IReadOnlyList<BootstrapPreview.Link> Chain(ClusterPlan plan) =>
    [
        new("cloud resources side by side, the OS template longest", 90),
        new("all instances at once", 30),
        new("boot until SSH answers", 40),
        new("masters together: images, etcd, election", 17),
        new("API servers", 8),
        .. plan.Workers.Count == 0 ? Array.Empty<BootstrapPreview.Link>()
            : [new("workers together: images, Ready", 20), new("add-ons", 17)],
    ];

    private async Task<IReadOnlyList<string>> PoliciesAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        var seen = await observations.LookAsync(plan, await ledger.ListAsync(plan.Name, cancellationToken), cancellationToken);
        if (seen.ApiServer is null)
            return ["unknown, as no API server answers"];
        var found = await kubernetes.At(plan.Name, new Uri(seen.ApiServer).Host, plan.Spec.Kubernetes.ApiPort)
            .GetAsync("/apis/networking.k8s.io/v1/networkpolicies", cancellationToken);
        return [.. (found?["items"] as JsonArray ?? [])
            .Select(policy => $"{policy!["metadata"]!["namespace"]}/{policy["metadata"]!["name"]}")];
    }
}
