using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Health;

/// <summary>The pods of a Deployment, StatefulSet or DaemonSet.</summary>
internal sealed record WorkloadPods(string Title, long Wanted, long Available, bool IsBeingDeleted)
{
    public static IReadOnlyList<string> Kinds { get; } = ["Deployment", "StatefulSet", "DaemonSet"];

    /// <summary>Only those of add-ons are read.</summary>
    public IReadOnlyList<UnreadyPod> Unready { get; init; } = [];

    /// <summary>No controller has ever written the status of this Deployment.</summary>
    public bool IsIgnored { get; init; }

    public bool LacksPods => Available < Wanted && !IsBeingDeleted;

    public string Summary => $"{Title} has {Available} of {Wanted} pods available";

    public static WorkloadPods Of(string kind, JsonObject workload)
    {
        var (metadata, status) = (workload["metadata"]!, workload["status"]);
        var (wanted, available) = kind == "DaemonSet"
            ? (status?["desiredNumberScheduled"], status?["numberAvailable"])
            : (workload["spec"]?["replicas"], status?["availableReplicas"]);
        var title = ManifestText.Title(kind, $"{metadata["namespace"]}", $"{metadata["name"]}");
        var isBeingDeleted = metadata["deletionTimestamp"] is not null;
        return new(title, Count(wanted), Count(available), isBeingDeleted);
    }

    private static long Count(JsonNode? node) =>
        long.TryParse(node?.ToString(), CultureInfo.InvariantCulture, out var count) ? count : 0;
}

/// <summary>The obstacle is empty, or a remark in parentheses. A pod that is not scheduled has no node.</summary>
internal sealed record UnreadyPod(string? Node, string Obstacle, TimeSpan For, bool IsOutOfMemory);
