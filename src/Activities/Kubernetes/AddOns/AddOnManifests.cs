using System.Text.RegularExpressions;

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

    internal const string IngressToken = "ingressToken";

    private static readonly Regex Placeholder = new(@"\{\{([A-Za-z.]+)\}\}");

    public static IReadOnlyList<string> All { get; } = [Access, Cilium, CoreDns, MetricsServer, Ingress, Volumes, NetworkPolicies,
        ClusterAutoscaler];

    public static IReadOnlyList<JsonObject> Render(string name, ClusterPlan plan, IReadOnlyDictionary<string, string>? secrets = null) =>
        IsWanted(name, plan) ? RenderAll(name, plan, secrets) : [];

    public static IReadOnlyList<JsonObject> RenderAll(string name, ClusterPlan plan, IReadOnlyDictionary<string, string>? secrets = null)
    {
        var known = secrets ?? new Dictionary<string, string>();
        var templates = YamlObjects.Parse(Template(name));
        var objects = templates.Select(template => Fill(template, placeholder => ValueOf(placeholder, plan, known))!.AsObject()).ToList();
        if (name == Ingress && plan.Spec.GuardsIngress())
            IngressGuard.AddTo(objects, known.GetValueOrDefault(IngressToken, ""));
        if (name == CoreDns && plan.Spec.ImportsDnsZones())
            CoreDnsImports.AddTo(objects);
        return objects;
    }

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

    /// <summary>The template is parsed first, so no value can add a field or an object. A value's own braces are never expanded.</summary>
    private static JsonNode? Fill(JsonNode? node, Func<string, JsonValue> valueOf) => node switch
    {
        JsonObject fields => new JsonObject(fields.Select(field => KeyValuePair.Create(field.Key, Fill(field.Value, valueOf)))),
        JsonArray items => new JsonArray([.. items.Select(item => Fill(item, valueOf))]),
        JsonValue value when value.TryGetValue(out string? text) => Fill(text, valueOf),
        _ => node?.DeepClone(),
    };

    /// <summary>A string that is only a placeholder takes the type of its value.</summary>
    private static JsonValue Fill(string text, Func<string, JsonValue> valueOf) =>
        Placeholder.Match(text) is { Success: true } whole && whole.Length == text.Length
            ? valueOf(whole.Groups[1].Value)
            : JsonValue.Create(Placeholder.Replace(text, match => valueOf(match.Groups[1].Value).ToString()));

    private static JsonValue ValueOf(string placeholder, ClusterPlan plan, IReadOnlyDictionary<string, string> secrets) =>
        placeholder == "replicas"
            ? JsonValue.Create<long>(Math.Clamp(plan.Workers.Count(TakesPods), 1, 2))!
            : JsonValue.Create(TextOf(placeholder, plan.Spec, secrets));

    /// <summary>A value inside an embedded file or a container's argument is encoded for that place.</summary>
    private static string TextOf(string placeholder, ClusterSpec spec, IReadOnlyDictionary<string, string> secrets) => placeholder switch
    {
        Certificate or Key or Authority or ApiKey or ApiSecret =>
            Convert.ToBase64String(Encoding.UTF8.GetBytes(secrets.GetValueOrDefault(placeholder, ""))),
        "apiKeyHash" => Hash(secrets.GetValueOrDefault(ApiKey, "")),
        "autoscalerHash" =>
            Hash($"{spec.AddOns.Autoscaler}\n{secrets.GetValueOrDefault(Certificate)}\n{secrets.GetValueOrDefault(Authority)}"),
        "quotedAutoscaler" => YamlText.DoubleQuoted(spec.AddOns.Autoscaler),
        "cluster" => Argument(spec.Name),
        "zone" => Argument(spec.Zone),
        "podCidr" => spec.Network.PodCidr,
        "vxlanPort" => $"{spec.Network.VxlanPort}",
        "apiPort" => $"{spec.Kubernetes.ApiPort}",
        "dnsAddress" => ServiceNetwork.DnsAddress(spec.Kubernetes.ServiceCidr),
        "clusterDomain" => ConfigText.Word(spec.Kubernetes.ClusterDomain, "Corefile"),
        _ => SpecField.AllOf(spec).Single(field => field.IsImage && field.Path == placeholder).Text,
    };

    /// <summary>The kubelet would replace $(NAME) with the container's variable, which may hold a secret.</summary>
    private static string Argument(string value) => value.Replace("$", "$$", StringComparison.Ordinal);

    private static bool TakesPods(PlannedNode node) => node.Pool.Taints.All(taint => NodeTaint.Parse(taint)?.Effect == "PreferNoSchedule");

    /// <summary>An annotation with it restarts pods that read their configuration only once.</summary>
    internal static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..16];
}
