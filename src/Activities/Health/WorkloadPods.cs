namespace Masterplan.Activities.Health;

/// <summary>The pods of a Deployment, StatefulSet or DaemonSet.</summary>
internal sealed record WorkloadPods(string Title, long Wanted, long Available, bool IsBeingDeleted)
{
    public required JsonObject Workload { get; init; }

    public HealthProblem? Problem => Available < Wanted && !IsBeingDeleted
        ? new(Title, $"{Title} has {Available} of {Wanted} pods available.") { Available = Available }
        : null;

    public static WorkloadPods Of(string kind, JsonObject workload)
    {
        var (metadata, status) = (workload["metadata"]!, workload["status"]);
        var (wanted, available) = kind == "DaemonSet"
            ? (status?["desiredNumberScheduled"], status?["numberAvailable"])
            : (workload["spec"]?["replicas"], status?["availableReplicas"]);
        var title = ManifestText.Title(kind, $"{metadata["namespace"]}", $"{metadata["name"]}");
        var isBeingDeleted = metadata["deletionTimestamp"] is not null;
        return new(title, Count(wanted), Count(available), isBeingDeleted) { Workload = workload };
    }

    private static long Count(JsonNode? node) =>
        long.TryParse(node?.ToString(), CultureInfo.InvariantCulture, out var count) ? count : 0;
}
