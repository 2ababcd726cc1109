using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>
/// Kubernetes resets replicas to 1 when their only field manager stops applying them. People leave the field out for an autoscaler,
/// so the number stays (kubernetes.io/docs/reference/using-api/server-side-apply, "Transferring ownership").
/// </summary>
internal static class KeptReplicas
{
    private const string Field = "replicas";

    /// <summary>Null if applying the object cannot reset its replicas.</summary>
    public static int? Endangered(JsonObject? desired, FoundObject found, string manager)
    {
        if (!IsScaled(found.Key) || found.Live is not { } live || (desired?["spec"] as JsonObject)?[Field] is not null)
            return null;

        var replicas = (int?)live["spec"]![Field];
        return replicas != 1 && FieldOwners.Managers(live, Field).Contains(manager) ? replicas : null;
    }

    public static bool IsScaled(ObjectKey key) => key is { Group: "apps", Kind: "Deployment" or "StatefulSet" or "ReplicaSet" };

    /// <summary>The manager keeps the field until somebody else scales the workload.</summary>
    public static void Carry(JsonObject desired, FoundObject found, string manager)
    {
        if (Endangered(desired, found, manager) is { } replicas && desired["spec"] is JsonObject spec)
            spec[Field] = replicas;
    }

    /// <summary>Helm applies a chart as it is, so a second manager holds the number.</summary>
    public static Task HoldAsync(ClusterScope scope, ClusterObjects objects, FoundObject found, int replicas)
    {
        var claim = new JsonObject
        {
            ["apiVersion"] = "apps/v1",
            ["kind"] = found.Key.Kind,
            ["metadata"] = new JsonObject { ["name"] = found.Key.Name },
            ["spec"] = new JsonObject { [Field] = replicas },
        };
        return objects.Api.ApplyAsAsync("masterplan-handover", found.Path, claim, isDryRun: false, scope.CancellationToken);
    }
}
