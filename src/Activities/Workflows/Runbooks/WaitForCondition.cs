using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Runbooks;

[Activity("Masterplan", "Actions",
    "Waits until Kubernetes objects exist, and all of them meet a condition.",
    DisplayName = "Wait for condition")]
[FlowNode(Met, NotMet, IMayFail.Port, StepVerdict.Done)]
public sealed class WaitForCondition : ObjectSelection, IPreviewed, IGivesVerdict
{
    private const string Met = "Met";
    private const string NotMet = "Not met";

    [Required]
    [Input(DisplayName = "Condition", Order = -4,
        Description = "Such as Ready, DiskPressure=False or .status.phase=Bound. "
            + "'rollout' waits as kubectl rollout status does, and 'delete' until no object matches.")]
    public Input<string> Condition { get; set; } = default!;

    StepVerdict IGivesVerdict.Verdict => new(Met, NotMet) { AcceptedBy = [nameof(MayFail)] };

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var condition = new StepValues(scope.Context, scope.Cluster).GetName(Condition, "Condition");
        var found = await SelectAsync(scope, await scope.AnyApiServerAsync());
        await scope.KeepLockAsync();
        if (condition == "delete")
            return found.Count == 0 ? Progress.Done : Progress.NotYet(new Cause.PodsNotReady(), $"{found[0].Key} still exists");
        if (found.Count == 0)
            return Progress.NotYet(new Cause.PodsNotReady(), $"No object of the kind '{scope.Context.Get(Kind)}' matches");

        foreach (var one in found)
        {
            if (ObstacleOf(one.Live!, condition) is { } obstacle)
                return Progress.NotYet(new Cause.PodsNotReady(), $"{one.Key} {obstacle}");
        }

        return Progress.Done;
    }

    private protected override bool IsAwaited(ClusterScope scope, JsonObject live)
    {
        var condition = new StepValues(scope.Context, scope.Cluster).GetName(Condition, "Condition");
        return condition == "delete" || ObstacleOf(live, condition) is not null;
    }

    /// <summary>If the last attempt has failed, nothing is known about the condition.</summary>
    protected override async Task<Progress> ExpireAsync(
        ActivityExecutionContext context,
        string last,
        TimeSpan deadline,
        Exception? cause,
        CancellationToken cancellationToken)
    {
        try
        {
            return await base.ExpireAsync(context, last, deadline, cause, cancellationToken);
        }
        catch (NotInTimeException late) when (cause?.InnerException is null)
        {
            return Progress.No(new(NotMet, late.Message) { Fault = late, Warns = true });
        }
    }

    /// <summary>Knows only the wait for a named workload that an earlier step applies.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var applied =
            FutureCluster.Now(scope).Objects.FindAll(one => PodCheck.TemplateOf(one.Content) is not null);
        if (applied.Count == 0)
            return;

        var values = new StepValues(scope.Context, scope.Cluster);
        var condition = values.GetName(Condition, "Condition").ToLowerInvariant();
        var space = values.GetName(Namespace, "Namespace") is { Length: > 0 } named ? named : "default";
        var name = values.GetName(ObjectName, "Object name");
        var awaited = applied.FindLast(one => (one.Id.Namespace, one.Id.Name) == (space, name));
        if (awaited is null || condition is not ("rollout" or "complete"))
            return;

        var api = await scope.AnyApiServerAsync();
        var kind = await ObjectKind.FindAsync(api, values.GetName(Kind, "Kind"), scope.CancellationToken);
        if (kind.Kind != awaited.Id.Kind)
            return;

        var objects = new ClusterObjects(scope, api) { Hide = values.Hide };
        await objects.Checks.CheckPodsAsync(
            ObjectKey.Of(awaited.Content!, space), ApplyObjects.Owner, isAwaited: true);
    }

    /// <summary>Null if the object meets the condition. It quotes only the status, because another field could be a secret.</summary>
    internal static string? ObstacleOf(JsonObject live, string condition)
    {
        var kind = $"{live["kind"]}";
        if (condition == "rollout" && kind is not ("Deployment" or "StatefulSet" or "DaemonSet"))
            throw new StepInputException($"A {kind} has no rollout.");
        if (condition == "rollout")
            return Rollouts.Obstacle(kind, live);

        var parts = condition.Split('=', 2, StringSplitOptions.TrimEntries);
        var wanted = parts.ElementAtOrDefault(1) ?? "True";
        var status = live["status"] as JsonObject;
        if (IsOutdated(status))
            return "has not been seen by its controller since its last change";

        if (parts[0] is ['.', .. var path])
        {
            var value = path.Split('.').Aggregate((JsonNode?)live, (node, name) => (node as JsonObject)?[name]);
            var isShown = path.StartsWith("status.", StringComparison.Ordinal) && value is JsonValue;
            var difference = isShown ? $"has {parts[0]}={value}, not {wanted}" : $"does not have {condition}";
            return Is(value, wanted) ? null : difference;
        }

        var conditions = (status?["conditions"] as JsonArray ?? []).OfType<JsonObject>();
        var found = conditions.FirstOrDefault(one => Is(one["type"], parts[0]) && !IsOutdated(one));
        if (found is null)
            return $"has no condition {parts[0]}";

        var state = $"has {parts[0]}={found["status"]}. {found["reason"]}".TrimEnd(' ', '.');
        return Is(found["status"], wanted) ? null : state;

        bool IsOutdated(JsonObject? report) =>
            report?["observedGeneration"] is { } seen && !Is(seen, $"{live["metadata"]?["generation"]}");
    }

    private static bool Is(JsonNode? value, string wanted) =>
        wanted.Equals($"{value}", StringComparison.OrdinalIgnoreCase);
}
