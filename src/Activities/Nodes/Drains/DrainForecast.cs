using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>Decides for the forecast and for the drain itself. So many of the drained nodes are cordoned at once.</summary>
internal sealed class DrainForecast(ClusterPlan plan, IReadOnlyCollection<string> drained, int atOnce = 1)
{
    public const string OptOut = "masterplan/extra-replica";

    /// <summary>No request of a user waits for these, so no drain waits for them.</summary>
    private static readonly string[] BackgroundAddOns =
        ["metrics-server", "cluster-autoscaler", "exoscale-csi-controller", "cilium-operator"];

    /// <summary>The field managers of Argo CD and Flux.</summary>
    private static readonly string[] GitOps =
        ["argocd-controller", "argocd-application-controller", "kustomize-controller"];

    /// <summary>
    /// The worst comes first. A pod without a controller is a loss, and listed here only if it blocks.
    /// </summary>
    public static IReadOnlyList<WorkloadForecast> Of(
        PresentCluster present,
        IReadOnlyList<Workload> workloads,
        IReadOnlyList<PlannedDrain> drains,
        ClusterMoment end,
        int atOnce)
    {
        var replay = new DrainReplay(present, workloads, atOnce);
        var fates = replay.Play(drains, end);
        var drained = drains.Select(drain => drain.Node).OfType<string>().ToHashSet();
        var rules = new DrainForecast(drains[0].Moment.Plan, drained, atOnce);
        var starting =
            from workload in workloads
            where drained.Count > 0 && !fates.ContainsKey(workload.Id) && replay.StartsMeanwhile(workload)
            select Interrupted(workload, "none of its pods is ready now, and a drain may follow its start");
        return
        [
            .. workloads
                .Where(workload => fates.ContainsKey(workload.Id))
                .Select(workload => rules.Of(workload, fates[workload.Id]))
                .Concat(starting)
                .Where(one => one.Kind != WorkloadId.Pod
                    || one.Outcome == WorkloadForecast.Blocks
                    || one.Loss is not null)
                .OrderBy(forecast => forecast.Outcome, StringComparer.Ordinal)
                .ThenBy(forecast => $"{forecast.Namespace}/{forecast.Name}", StringComparer.Ordinal),
        ];
    }

    /// <summary>Each node is drained in its turn, and returns.</summary>
    public static IReadOnlyList<WorkloadForecast> OfUpgrade(
        ClusterPlan plan,
        PresentCluster present,
        IReadOnlyList<Workload> workloads,
        IReadOnlyList<PlannedNode> spares,
        IReadOnlyList<string> cutOff)
    {
        var leaving = spares.Select(spare => spare.Name).ToList();
        var drains = plan.AllNodes.Select(node => DrainOf(node.Name, cutOff.Except([node.Name])))
            .Concat(leaving.Select(spare => DrainOf(spare, leaving.Union(cutOff))));
        return Of(present, workloads, [.. drains], new(plan), plan.Spec.Maintenance.MaxUnavailable);

        PlannedDrain DrainOf(string node, IEnumerable<string> cordoned) =>
            new(node, new(plan) { New = spares, Cordons = cordoned.ToDictionary(name => name, _ => true) });
    }

    public static bool IsInBackground(WorkloadId id) =>
        id.Namespace == "kube-system" && BackgroundAddOns.Contains(id.Name);

    /// <summary>Why a workload never gets a surge pod. Null if it may.</summary>
    public string? Exemption(Workload workload)
    {
        if (workload.Deployment?["spec"] is not { } spec)
            return $"a {workload.Id.Kind} gets no surge pod";
        if (workload.ExclusiveClaim is { } claim)
            return $"its volume '{claim}' is ReadWriteOnce";
        if ($"{spec["strategy"]?["type"]}" == "Recreate")
            return "its strategy is Recreate";
        if ($"{spec["strategy"]?["rollingUpdate"]?["maxSurge"]}" is "0" or "0%")
            return "its maxSurge is 0";
        if ((bool?)spec["paused"] == true)
            return "it is paused";
        if (IsInBackground(workload.Id))
            return "this add-on serves no traffic of your applications";

        return AutoscalerExemption(workload) ?? OptOutOf(workload);
    }

    /// <summary>The forecast has the causes.</summary>
    public static IEnumerable<string> WebhookObstacles(IEnumerable<WorkloadForecast> forecasts) =>
        from forecast in forecasts
        where forecast.IsLastBackend
        select $"{forecast.Id} cannot move without stopping its webhook. {WebhookBackend.Remedy}.";

    private WorkloadForecast Of(Workload workload, Fate fate)
    {
        var forecast = DuringDrains(workload, fate);
        if (LossOf(workload, fate) is not { } loss)
            return forecast;
        if (forecast.Outcome != WorkloadForecast.Blocks)
            forecast = Interrupted(workload, $"it {loss}") with { ExtraReplica = forecast.ExtraReplica };

        return forecast with { Loss = $"{workload.Id} {loss}." };
    }

    private static string? LossOf(Workload workload, Fate fate)
    {
        var mayFail = workload is { Id.Kind: "Job", Budget: not { DemandsAll: true } };
        if (mayFail && JobFailure.CauseOf(workload.Controller, fate.Evictions) is { } cause)
            return $"fails for good unless it finishes first, because {cause}";
        if (workload.Id.Kind == WorkloadId.Pod && fate.IsEvictedByTaint)
            return "is deleted by a new NoExecute taint, and nothing starts it again";
        if (fate.Stranded is not [var first, ..])
            return null;

        var why = PodFilter.Describe(first.Misfit);
        if (fate.Running == 0)
            return $"has no running pod after the run, because {why}";

        // The replicas of an add-on follow the number of workers.
        if (workload.Controller.IsAppliedByUs())
            return null;

        return $"lacks {fate.Stranded.Count} of its pods after the run, because {why}";
    }

    private WorkloadForecast DuringDrains(Workload workload, Fate fate)
    {
        if (fate.IsEvictedByTaint)
            return Interrupted(workload, "a new NoExecute taint evicts all its pods at once");
        if (!fate.IsDrained)
            return Moves(workload, "it has a replica on a node without the new NoExecute taint");
        if (workload.Budgets.Count > 1)
        {
            var names = string.Join(" and ", workload.Budgets.Select(budget => $"'{budget.Name}'"));
            var reason = $"Kubernetes evicts no pod that has several budgets, here {names}";
            return Blocks(workload, reason) with { StopsRun = fate.LosesReadyPod };
        }

        return workload.Budget switch
        {
            null => OfUnprotected(workload, fate),
            var budget when !fate.LosesReadyPod && workload.Pods.Where(IsDrained).All(budget.Releases) =>
                OfUnprotected(workload, fate),
            { DemandsAll: true, LacksPods: false } budget when fate.LacksRoom || fate.Stuck is null =>
                OfBlocked(workload, budget, fate),
            var budget when fate.Stuck is { } why =>
                Blocks(workload, $"its budget '{budget.Name}' waits for a missing pod, but {why}"),
            { LacksPods: true } budget => Forecast(
                workload,
                WorkloadForecast.Blocks,
                $"its budget '{budget.Name}' allows no eviction until more pods are ready"),
            var budget when budget.KeepsOneOf(workload.Replicas) =>
                Moves(workload, $"its budget '{budget.Name}' keeps a replica ready"),
            _ => OfUnprotected(workload, fate),
        };
    }

    private WorkloadForecast OfBlocked(Workload workload, Budget budget, Fate fate)
    {
        var demand = $"its budget '{budget.Name}' allows no eviction";
        if (workload.Id.Kind == "Job")
            return Forecast(workload, WorkloadForecast.Blocks, $"{demand} until it has finished");
        if (!budget.AllowsWithOneMore)
            return Blocks(workload, $"{demand}, also with one more replica");
        if (Obstacle(workload, fate) is { } obstacle)
            return Blocks(workload, $"{demand}, and {obstacle}");

        return WithExtraReplica(workload);
    }

    private WorkloadForecast OfUnprotected(Workload workload, Fate fate)
    {
        if (workload.Id.Kind == "Job")
            return Interrupted(workload, "its evicted pods start again from the beginning");

        var ready = workload.Pods.Where(Workload.IsReady).ToList();
        if (ready.Count == 0)
            return Interrupted(workload, "none of its pods is ready now");
        if (!ready.TrueForAll(IsDrained) && !fate.IsAlone)
            return Moves(workload, "it has a replica on a node that is not drained");

        var hosts = ready.DistinctBy(pod => pod.Spec.NodeName).Count();
        var obstacle = Obstacle(workload, fate);
        if (hosts > atOnce && (obstacle is null || !fate.IsAlone))
        {
            var reason = $"its replicas run on {hosts} nodes";
            if (Exemption(workload) is null)
                return Moves(workload, reason);

            return Moves(workload, $"{reason}, and no budget keeps one of them ready") with { MayHaveGap = true };
        }

        if (obstacle is null)
            return WithExtraReplica(workload);

        if (workload.Webhook is { } webhook && (ready.Count == 1 || fate.LacksRoom))
            return Blocks(workload, $"{obstacle}, and {WebhookBackend.Reason(webhook)}") with { IsLastBackend = true };

        var exposure = ready.Count == 1
            ? "it has one replica"
            : "all its running replicas are drained together";
        return Interrupted(workload, $"{exposure}, and {obstacle}");
    }

    private string? Obstacle(Workload workload, Fate fate)
    {
        if (Exemption(workload) is { } exemption)
            return exemption;

        return fate.LacksRoom ? "no other node can take its pod" : null;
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

    private bool IsDrained(V1Pod pod) => pod.Spec?.NodeName is { } node && drained.Contains(node);

    private static WorkloadForecast WithExtraReplica(Workload workload)
    {
        var reason = "a surge pod starts first";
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
        Forecast(workload, WorkloadForecast.Blocks, reason) with { StopsRun = true };

    private static WorkloadForecast Forecast(Workload workload, string outcome, string reason) =>
        new(workload.Id.Kind, workload.Id.Namespace, workload.Id.Name, outcome, reason);
}
