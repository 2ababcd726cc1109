namespace Masterplan.Activities.Kubernetes.AddOns;

public static class AddOnManifests
{
    public const string Access = "access";
    public const string Cilium = "cilium";
    public const string CoreDns = "coredns";
    public const string MetricsServer = "metrics-server";
    public const string Ingress = "ingress";
    public const string Volumes = "volumes";
    public const string NetworkPolicies = "network-policies";

    public const string ClusterAutoscaler = "cluster-autoscaler";

    public const string VolumeDriver = "csi.exoscale.com";

    public const string Certificate = "certificate";
    public const string Key = "key";
    public const string Authority = "authority";

    public const string ApiKey = "apiKey";
    public const string ApiSecret = "apiSecret";

    private static readonly string[] SecretNames = [Certificate, Key, Authority, ApiKey, ApiSecret];

    public static IReadOnlyList<string> All { get; } = [Access, Cilium, CoreDns, MetricsServer, Ingress, Volumes, NetworkPolicies,
        ClusterAutoscaler];

    public static IReadOnlyList<JsonObject> Render(string name, ClusterPlan plan, IReadOnlyDictionary<string, string>? secrets = null) =>
        IsWanted(name, plan) ? RenderAll(name, plan, secrets) : [];

    public static IReadOnlyList<JsonObject> RenderAll(string name, ClusterPlan plan, IReadOnlyDictionary<string, string>? secrets = null) =>
        YamlObjects.Parse(Fill(WithImages(Template(name), plan.Spec), plan, secrets ?? new Dictionary<string, string>()));

    public static bool IsWanted(string name, ClusterPlan plan) => name switch
    {
        Access => true,
        Cilium => !plan.Spec.Network.IsFlannel(),
        CoreDns => plan.Spec.AddOns.CoreDns,
        MetricsServer => plan.Spec.AddOns.MetricsServer,
        Ingress => plan.Spec.AddOns.Ingress == "nginx",
        Volumes => plan.Spec.AddOns.Volumes,
        NetworkPolicies => plan.Spec.AddOns.NetworkPolicies && plan.Spec.Network.IsFlannel(),
        ClusterAutoscaler => plan.Spec.AddOns.Autoscaler.Length > 0,
        _ => throw new ConfigurationException("The manifest", "manifest", $"'{name}' is not one of {string.Join(", ", All)}."),
    };

    private static string Template(string name)
    {
        using var stream = typeof(AddOnManifests).Assembly.GetManifestResourceStream($"AddOns/{name}.yaml")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    private static string WithImages(string template, ClusterSpec spec) => SpecField.AllOf(spec).Where(field => field.IsImage)
        .Aggregate(template, (text, image) => text.Replace($"{{{{{image.Path}}}}}", image.Text, StringComparison.Ordinal));

    private static string Fill(string template, ClusterPlan plan, IReadOnlyDictionary<string, string> secrets) => SecretNames
        .Aggregate(template, (text, name) => text.Replace($"{{{{{name}}}}}",
            Convert.ToBase64String(Encoding.UTF8.GetBytes(secrets.GetValueOrDefault(name, ""))), StringComparison.Ordinal))
        .Replace("{{apiKeyHash}}", Hash(secrets.GetValueOrDefault(ApiKey, "")), StringComparison.Ordinal)
        .Replace("{{autoscalerHash}}",
            Hash($"{plan.Spec.AddOns.Autoscaler}\n{secrets.GetValueOrDefault(Certificate)}\n{secrets.GetValueOrDefault(Authority)}"),
            StringComparison.Ordinal)
        .Replace("{{autoscaler}}", plan.Spec.AddOns.Autoscaler, StringComparison.Ordinal)
        .Replace("{{cluster}}", plan.Name, StringComparison.Ordinal)
        .Replace("{{zone}}", plan.Spec.Zone, StringComparison.Ordinal)
        .Replace("{{podCidr}}", plan.Spec.Network.PodCidr, StringComparison.Ordinal)
        .Replace("{{vxlanPort}}", $"{plan.Spec.Network.VxlanPort}", StringComparison.Ordinal)
        .Replace("{{apiPort}}", $"{plan.Spec.Kubernetes.ApiPort}", StringComparison.Ordinal)
        .Replace("{{dnsAddress}}", ServiceNetwork.DnsAddress(plan.Spec.Kubernetes.ServiceCidr), StringComparison.Ordinal)
        .Replace("{{clusterDomain}}", plan.Spec.Kubernetes.ClusterDomain, StringComparison.Ordinal)
        .Replace("{{replicas}}", Math.Clamp(plan.Workers.Count(TakesPods), 1, 2).ToString(), StringComparison.Ordinal);

    private static bool TakesPods(PlannedNode node) => node.Pool.Taints.All(taint => NodeTaint.Parse(taint)?.Effect == "PreferNoSchedule");

    /// <summary>An annotation with it restarts pods that read their configuration only once.</summary>
    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..16];
}
