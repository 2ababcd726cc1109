using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>The add-ons by name, for other assemblies. A new add-on needs no constant here.</summary>
internal static class AddOnManifests
{
    public const string Access = "access";
    public const string Cilium = "cilium";
    public const string CoreDns = "coredns";
    public const string MetricsServer = "metrics-server";
    public const string Ingress = "ingress";
    public const string Volumes = "volumes";
    public const string NetworkPolicies = "network-policies";

    public const string ClusterAutoscaler = "cluster-autoscaler";

    public const string VolumeDriver = Kubernetes.Workloads.ClaimLimits.Driver;

    public const string Certificate = "certificate";
    public const string Key = "key";
    public const string Authority = "authority";

    public const string ApiKey = "apiKey";
    public const string ApiSecret = "apiSecret";

    public static IReadOnlyList<string> All { get; } = [.. AddOn.All.Select(addOn => addOn.Name)];

    public static IReadOnlyList<JsonObject> Render(
        string name, ClusterPlan plan, IReadOnlyDictionary<string, string>? secrets = null) =>
        IsWanted(name, plan) ? RenderAll(name, plan, secrets) : [];

    public static IReadOnlyList<JsonObject> RenderAll(
        string name, ClusterPlan plan, IReadOnlyDictionary<string, string>? secrets = null) =>
        AddOn.Named(name).Render(plan, secrets);

    public static bool IsWanted(string name, ClusterPlan plan) => AddOn.Named(name).IsWanted(plan.Spec);
}
