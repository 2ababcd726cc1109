using System.IO.Hashing;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Cloud.Resources;

internal sealed class OperationResource(CloudState state) : IResource
{
    public IEnumerable<Route> Routes =>
        [new("GET operation/*", call => OperationShape.Of(state.Operations.Find(call.Id) ?? throw Refusal.NotFound("Operation")))];
}

internal sealed class ZoneResource(RehearsalAddresses addresses) : IResource
{
    public IEnumerable<Route> Routes =>
    [
        new("GET zone", call => Json.Of(("zones", Json.Array(Listed(call).Select(n => Json.Of(
            ("id", StableId.Of(n)), ("name", n), ("api-endpoint", n == Zones.First ? addresses.Endpoint : addresses.EndpointOf(n)),
            ("sos-endpoint", $"https://sos-{n}.exo.io"))))))),
    ];

    private static IEnumerable<string> Listed(Call call) => Zones.All.Where(zone => call.IsSigned || zone != Zones.Restricted);
}

internal sealed class InstanceTypeResource : IResource
{
    public IEnumerable<Route> Routes =>
    [
        new("GET instance-type", _ => Json.Of(("instance-types", Json.Array(InstanceTypeSpec.All.Select(Shape))))),
        new("GET instance-type/*", call => Shape(InstanceTypeSpec.Find(call.Id) ?? throw Refusal.NotFound("Instance type"))),
    ];

    private static JsonObject Shape(InstanceTypeSpec type) => Json.Of(
        ("id", type.Id),
        ("family", type.Family),
        ("size", type.Size),
        ("cpus", type.Cpus),
        ("memory", type.Memory),
        ("gpus", type.Family == "gpu3" ? 1 : null),
        ("authorized", type.IsAuthorized),
        ("zones", Json.Array(Zones.All.Select(n => (JsonNode)n))));
}

internal sealed record InstanceTypeSpec(string Family, string Size, int Cpus, double Gib)
{
    internal Guid Id { get; } = StableId.Of($"instance-type {Family}.{Size}");

    internal long Memory => (long)(Gib * (1L << 30));

    internal bool IsAuthorized => Family != "gpu3";

    /// <summary>The sizes listed in ch-gva-2 in August 2026.</summary>
    internal static IReadOnlyList<InstanceTypeSpec> All { get; } =
    [
        new("standard", "micro", 1, 0.5), new("standard", "tiny", 1, 1), new("standard", "small", 2, 2), new("standard", "medium", 2, 4),
        new("standard", "large", 4, 8), new("standard", "extra-large", 4, 16), new("standard", "huge", 8, 32),
        new("standard", "mega", 12, 64), new("standard", "titan", 16, 128), new("standard", "jumbo", 24, 225),
        new("standard", "colossus", 40, 320), new("cpu", "extra-large", 8, 16), new("cpu", "huge", 16, 32), new("cpu", "mega", 32, 64),
        new("cpu", "titan", 40, 128), new("cpu", "colossus", 80, 320), new("memory", "extra-large", 2, 16), new("memory", "huge", 4, 32),
        new("memory", "mega", 8, 64), new("memory", "titan", 12, 128), new("storage", "extra-large", 4, 16), new("storage", "huge", 8, 32),
        new("storage", "mega", 12, 64), new("storage", "titan", 16, 128), new("storage", "jumbo", 24, 225),
        new("gpu3", "small", 12, 56),
    ];

    internal static InstanceTypeSpec? Find(Guid id) => All.FirstOrDefault(t => t.Id == id);
}

/// <summary>Gives built-in resources the same ids in every rehearsal.</summary>
internal static class StableId
{
    internal static Guid Of(string name) => new(XxHash128.Hash(Encoding.UTF8.GetBytes(name)));
}

/// <summary>
/// The fault <c>quota</c> allows four instances, and one elastic IP or those in use.
/// Answering with a conflict is an assumption.
/// </summary>
internal sealed class QuotaLimits(CloudState state, FaultPlan faults, RehearsalOptions options)
{
    internal const string Instances = "instance";
    internal const string ElasticIps = "elastic-ip";
    internal const string Templates = "template";
    internal const string Volumes = "block-storage-volume";
    internal const string VolumeGib = "block-storage";

    internal static IReadOnlyList<string> Kinds { get; } =
        [Instances, ElasticIps, Templates, "network-load-balancer", "private-network", "snapshot", "iam-key", "sks-cluster",
            Volumes, VolumeGib, "gpu"];

    internal long Usage(string kind) => kind switch
    {
        Instances => state.Instances.Count,
        ElasticIps => state.ElasticIps.Count,
        Templates => state.Templates.All.Count(t => t.Visibility == TemplateResource.Private),
        Volumes => state.Volumes.Count,
        VolumeGib => state.Volumes.All.Sum(volume => (long)volume.Size),
        "iam-key" => state.ApiKeys.Count,
        _ => 0,
    };

    internal long Limit(string kind) => kind switch
    {
        Instances => faults.IsOn(FaultNames.Quota) ? 4 : RehearsalAddresses.MaxNodes,
        Volumes when faults.IsOn(FaultNames.StorageQuota) => Usage(Volumes),
        Volumes => 1000,
        VolumeGib => 20_000,
        "gpu" => 0,
        _ when options.HasLargeQuotas => 100,
        ElasticIps when faults.IsOn(FaultNames.Quota) => Math.Max(1, Usage(ElasticIps)),
        ElasticIps => 5,
        Templates => 100,
        _ => 15,
    };

    internal void Demand(string kind, long amount = 1)
    {
        if (Usage(kind) + amount > Limit(kind))
            throw Refusal.Conflict($"Quota exceeded for resource '{kind}': {Usage(kind)} of {Limit(kind)} in use");
    }
}

internal sealed class QuotaResource(QuotaLimits limits) : IResource
{
    public IEnumerable<Route> Routes =>
    [
        new("GET quota", _ => Json.Of(("quotas", Json.Array(QuotaLimits.Kinds.Select(k => Json.Of(
            ("resource", k), ("usage", limits.Usage(k)), ("limit", limits.Limit(k))))))), "list-quotas"),
    ];
}
