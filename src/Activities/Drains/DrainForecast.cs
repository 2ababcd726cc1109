using System.Text.Json.Serialization;
using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Drain;

/// <summary>What drains do to a workload. The outcome is moves, interrupted or blocks.</summary>
public sealed record WorkloadForecast(string Kind, string Namespace, string Name, string Outcome, string Reason)
{
    public const string Moves = "moves";
    public const string Interrupted = "interrupted";
    public const string Blocks = "blocks";

    /// <summary>Whether it gets an extra replica before a pod is evicted.</summary>
    public bool ExtraReplica { get; init; }

    /// <summary>It moves, and is interrupted if its replicas start slowly.</summary>
    public bool MayHaveGap { get; init; }

    /// <summary>Masterplan itself refuses the eviction, so a dry run of it shows nothing.</summary>
    internal bool IsLastBackend { get; init; }

    [JsonIgnore]
    internal WorkloadId Id => new(Kind, Namespace, Name);

    public override string ToString() => Outcome switch
    {
        Moves when MayHaveGap => $"{Id} moves, perhaps with a gap: {Reason}.",
        Moves => $"{Id} moves without a gap: {Reason}.",
        Interrupted => $"{Id} is interrupted: {Reason}.",
        _ => $"{Id} blocks the drain: {Reason}.",
    };
}

/// <summary>Decides for the forecast and for the drain itself. So many of the drained nodes are cordoned at once.</summary>
internal sealed class DrainForecast(
    ClusterPlan plan, IReadOnlyList<V1Node> nodes, IReadOnlyCollection<string> drained, int atOnce = 1)
{
    public const string OptOut = "masterplan/extra-replica";

    /// <summary>No request of a user waits for these, so no drain waits for them.</summary>
    private static readonly string[] BackgroundAddOns =
        ["metrics-server", "cluster-autoscaler", "exoscale-csi-controller", "cilium-operator"];

    /// <summary>The field managers of Argo CD and Flux.</summary>
    private static readonly string[] GitOps =
        ["argocd-controller", "argocd-application-controller", "kustomize-controller"];

    public static DrainForecast WithSpares(
        ClusterPlan plan,
        IReadOnlyList<V1Node> nodes,
        IReadOnlyCollection<string> drained,
        IEnumerable<PlannedNode> spares,
        int atOnce)
    {
        var spareNodes = spares.Select(spare => NodeFit.OfSpare(spare, nodes));
        return new(plan, [.. nodes, .. spareNodes], drained, atOnce);
    }

    /// <summary>The worst comes first. A pod without a controller is a loss, and listed here only if it blocks.</summary>
    public IReadOnlyList<WorkloadForecast> Of(IEnumerable<Workload> workloads) =>
    [
        .. workloads
            .Where(workload => workload.Pods.Any(IsDrained))
            .Select(Of)
            .Where(forecast => forecast.Kind != WorkloadId.Pod || forecast.Outcome == WorkloadForecast.Blocks)
            .OrderBy(forecast => forecast.Outcome, StringComparer.Ordinal)
            .ThenBy(forecast => $"{forecast.Namespace}/{forecast.Name}", StringComparer.Ordinal),
    ];

    public WorkloadForecast Of(Workload workload)
    {
        if (workload.Budgets.Count > 1)
        {
            var names = string.Join(" and ", workload.Budgets.Select(budget => $"'{budget.Name}'"));
            return Blocks(workload, $"Kubernetes evicts no pod that has several budgets, here {names}");
        }

        return workload.Budget switch
        {
            { LacksPods: true } budget =>
                Blocks(workload, $"its budget '{budget.Name}' allows no eviction until more pods are ready"),
            { DemandsAll: true } budget => OfBlocked(workload, budget),
            { } budget when budget.KeepsOneOf(workload.Replicas) => OfBudgeted(workload, budget),
            _ => OfUnprotected(workload),
        };
    }

    /// <summary>Why a workload never gets an extra replica. Null if it may.</summary>
    public string? Exemption(Workload workload)
    {
        if (workload.Deployment?["spec"] is not { } spec)
            return $"a {workload.Id.Kind} gets no extra replica";
        if (workload.ExclusiveClaim is { } claim)
            return $"its volume '{claim}' is ReadWriteOnce";
        if ($"{spec["strategy"]?["type"]}" == "Recreate")
            return "its strategy is Recreate";
        if ($"{spec["strategy"]?["rollingUpdate"]?["maxSurge"]}" is "0" or "0%")
            return "its maxSurge is 0";
        if ((bool?)spec["paused"] == true)
            return "it is paused";
        if (workload.Id.Namespace == "kube-system" && BackgroundAddOns.Contains(workload.Id.Name))
            return "this add-on serves no traffic of your applications";

        return AutoscalerExemption(workload) ?? OptOutOf(workload);
    }

    /// <summary>Whether one more pod could start outside the node of each drained pod.</summary>
    public bool HasRoom(Workload workload)
    {
        var taken = new List<string>();
        if (NodeFit.NeedsOwnNode(workload.Pods[0]))
            taken.AddRange(workload.Pods.Select(pod => pod.Spec.NodeName));

        var isPinned = workload.Deployment?["spec"]?["template"]?["spec"]?["nodeName"] is not null;
        return !isPinned && workload.Pods.Where(IsDrained).All(pod => HasPlace(pod, taken));
    }

    private WorkloadForecast OfBlocked(Workload workload, Budget budget)
    {
        var demand = $"its budget '{budget.Name}' allows no eviction";
        if (!budget.AllowsWithOneMore)
            return Blocks(workload, $"{demand}, also with one more replica");
        if (Obstacle(workload) is { } obstacle)
            return Blocks(workload, $"{demand}, and {obstacle}");

        return WithExtraReplica(workload);
    }

    private WorkloadForecast OfBudgeted(Workload workload, Budget budget)
    {
        if (workload.Pods.Where(IsDrained).All(FitsElsewhere))
            return Moves(workload, $"its budget '{budget.Name}' keeps a replica ready");

        return Blocks(workload, $"its budget '{budget.Name}' keeps a replica, and no other node can take its pods");
    }

    private bool FitsElsewhere(V1Pod pod) =>
        nodes.Any(node => node.Name() != pod.Spec.NodeName && NodeFit.Takes(node, pod));

    private WorkloadForecast OfUnprotected(Workload workload)
    {
        if (workload.Id.Kind == "Job")
            return Interrupted(workload, "its evicted pods start again from the beginning");

        var ready = workload.Pods.Where(Workload.IsReady).ToList();
        if (ready.Count == 0)
            return Interrupted(workload, "none of its pods is ready now");
        if (!ready.TrueForAll(IsDrained))
            return Moves(workload, "it has a replica on a node that is not drained");

        var hosts = ready.DistinctBy(pod => pod.Spec.NodeName).Count();
        if (hosts > atOnce)
        {
            var reason = $"its replicas run on {hosts} nodes";
            if (Exemption(workload) is null)
                return Moves(workload, reason);

            return Moves(workload, $"{reason}, and no budget makes the next drain wait for a starting replica") with { MayHaveGap = true };
        }

        if (Obstacle(workload) is not { } obstacle)
            return WithExtraReplica(workload);

        if (workload.Webhook is { } webhook && (ready.Count == 1 || !HasRoom(workload)))
            return Blocks(workload, $"{obstacle}, and {WebhookBackend.Reason(webhook)}") with { IsLastBackend = true };

        var exposure = ready.Count == 1 ? "it has one replica" : "all its replicas are drained together";
        return Interrupted(workload, $"{exposure}, and {obstacle}");
    }

    private string? Obstacle(Workload workload)
    {
        if (Exemption(workload) is { } exemption)
            return exemption;

        return HasRoom(workload) ? null : "no other node can take its pod";
    }

    private static string? AutoscalerExemption(Workload workload) => workload.Autoscalers switch
    {
        { Count: > 1 } => "several autoscalers scale it",
        [var only] when only["metadata"]?["ownerReferences"] is JsonArray and [{ } owner, ..] =>
            $"its autoscaler belongs to {owner["kind"]} '{owner["name"]}'",
        _ => null,
    };

    private string? OptOutOf(Workload workload)
    {
        var deployment = workload.Deployment!;
        var template = deployment["spec"]?["template"];
        var annotations = new[] { deployment["metadata"], template?["metadata"] }
            .Select(metadata => $"{metadata?["annotations"]?[OptOut]}");
        if (annotations.Contains("false", StringComparer.OrdinalIgnoreCase))
            return $"it has the annotation {OptOut}: \"false\"";
        if (!plan.Spec.Maintenance.ExtraReplicas)
            return "maintenance.extraReplicas is false";

        var hosts = workload.Pods.Where(IsDrained).Select(pod => plan.FindNode(pod.Spec.NodeName));
        if (hosts.FirstOrDefault(host => host?.Pool.ExtraReplicas == false) is { } host)
            return $"pool '{host.PoolName}' has extraReplicas: false";

        return null;
    }

    private bool HasPlace(V1Pod pod, List<string> taken)
    {
        var others = nodes
            .Where(node => node.Name() != pod.Spec.NodeName && !taken.Contains(node.Name()))
            .Where(node => NodeFit.Takes(node, pod))
            .Select(node => node.Name())
            .ToList();

        return others.Count >= atOnce || others.Exists(name => !drained.Contains(name));
    }

    private bool IsDrained(V1Pod pod) => pod.Spec?.NodeName is { } node && drained.Contains(node);

    private static WorkloadForecast WithExtraReplica(Workload workload)
    {
        var reason = "an extra replica starts first";
        var managers = FieldOwners.Managers(workload.Deployment!, "replicas");
        if (managers.FirstOrDefault(GitOps.Contains) is { } manager)
            reason += $". The run stops if '{manager}' resets the number";

        return Moves(workload, reason) with { ExtraReplica = true };
    }

    private static WorkloadForecast Moves(Workload workload, string reason) =>
        Forecast(workload, WorkloadForecast.Moves, reason);

    private static WorkloadForecast Interrupted(Workload workload, string reason) =>
        Forecast(workload, WorkloadForecast.Interrupted, reason);

    private static WorkloadForecast Blocks(Workload workload, string reason) =>
        Forecast(workload, WorkloadForecast.Blocks, reason);

    private static WorkloadForecast Forecast(Workload workload, string outcome, string reason) =>
        new(workload.Id.Kind, workload.Id.Namespace, workload.Id.Name, outcome, reason);
}
