using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>
/// It is not certain if an earlier step, whose changes the plan cannot see, may remove the cause.
/// </summary>
internal sealed record Hindrance(string Text, bool IsCertain = true)
{
    /// <summary>Only a certain one, which the run waits for, is an obstacle.</summary>
    public void Report(ClusterScope scope, bool isAwaited = true)
    {
        var text = $"{Text.TrimEnd('.')}.";
        if (!IsCertain || FutureCluster.Now(scope).Unknown.Contains(ClusterMoment.Anywhere))
            scope.Warn($"{text} That may change during the run.");
        else if (isAwaited)
            scope.Obstruct(text);
        else
            scope.Warn(text);
    }
}

/// <summary>Finds out in a preview whether the new pods of a workload would start.</summary>
internal sealed class PodCheck(ClusterScope scope, KubernetesApi api, JsonObject workload, JsonObject? live)
{
    private readonly ClusterMoment _moment = FutureCluster.Now(scope).Settled();
    private readonly WorkloadId _id = FutureCluster.IdOf(workload);
    private readonly JsonNode? _template = TemplateOf(workload);

    private bool HasNewTemplate => !ObjectDrift.IsAsDesired(_template, TemplateOf(live))
        || !ObjectDrift.IsAsDesired(TemplateOf(live), _template);

    private int Replicas => workload.Integer("spec.replicas") ?? 1;

    public static JsonNode? TemplateOf(JsonObject? item) =>
        (item.String("apiVersion"), item.String("kind")) switch
        {
            ("v1", "Pod") => item,
            ("batch/v1", "CronJob") => item.Field("spec.jobTemplate.spec.template"),
            ("apps/v1" or "batch/v1", _) => item.Field("spec.template"),
            _ => null,
        };

    public async Task<Hindrance?> FindAsync()
    {
        if (!NeedsPods() || PlacedPod.FromTemplate(_id, _template) is not { } template)
            return null;

        var present = await FutureCluster.PresentAsync(scope, api);
        var placement = new Placement(present);
        var others = _moment.Objects.RemoveAll(change => change.Id == _id);
        placement.Enter(_moment with { Objects = others });

        var first = new PlacedPod(_id, template)
        {
            PinnedTo = _template.Strings("spec.nodeName").FirstOrDefault(),
            Attachments = placement.Attachments.Of(template),
        };
        var hasRoom = placement.PlacesFor(first).Any() || placement.GrowthFor(first) is not null;
        var besideOld = hasRoom ? Misfit.None : placement.MisfitOf(first);

        placement.Enter(_moment with { Objects = others.Add(new(_id, workload)) });
        var pods = placement.Of(_id);
        if (_id.HasRollout() && pods.Count == 0)
            return null;

        var misfit = _id.HasRollout() ? pods.Max(pod => pod.Misfit) : besideOld;
        var needs = new PodNeeds(scope, api, workload, present);
        var found = await needs.RefusalAsync(isNew: live is null)
            ?? Unscheduled(misfit, "")
            ?? Unscheduled(
                KeepsOldPods() ? besideOld : Misfit.None, ", and maxUnavailable lets no old pod go first")
            ?? await needs.MissingAsync();
        return found is null ? null : found with { Text = $"{_id} cannot start all its pods: {found.Text}" };
    }

    private bool NeedsPods()
    {
        if (live is null)
            return true;
        if (!_id.HasRollout())
            return _id.Kind == "CronJob";

        var isHeld = workload.String("spec.paused") == "true"
            || workload.String("spec.updateStrategy.type") == "OnDelete"
            || workload.Integer("spec.updateStrategy.rollingUpdate.partition") > 0;
        var wanted = live.Integer("status.desiredNumberScheduled") ?? Replicas;
        var available = live.Integer("status.availableReplicas|numberAvailable") ?? 0;
        var updated = live.Integer("status.updatedReplicas|updatedNumberScheduled") ?? 0;
        return available < wanted || (!isHeld && (HasNewTemplate || updated < wanted));
    }

    /// <summary>A percentage is rounded down, so the default keeps all of three replicas.</summary>
    private bool KeepsOldPods()
    {
        var strategy = workload.Field("spec.strategy");
        var most = strategy.Strings("rollingUpdate.maxUnavailable").FirstOrDefault("25%");
        var number = int.TryParse(most.TrimEnd('%'), CultureInfo.InvariantCulture, out var parsed)
            ? parsed
            : 1;
        var unavailable = most.EndsWith('%') ? Replicas * number / 100 : number;

        return _id.Kind == WorkloadId.Deployment
            && HasNewTemplate
            && live.Integer("status.availableReplicas") == Replicas
            && live.Integer("status.replicas") == Replicas
            && strategy.String("type") != "Recreate"
            && strategy.String("rollingUpdate.maxSurge") is not ("0" or "0%")
            && unavailable == 0;
    }

    private Hindrance? Unscheduled(Misfit misfit, string addition)
    {
        var hasOwnScheduler = _template.String("spec.schedulerName") is not ("" or "default-scheduler");
        if (misfit is Misfit.None or Misfit.PodSecurity || hasOwnScheduler)
            return null;

        var isCertain = misfit switch
        {
            Misfit.Device or Misfit.Affinity => false,
            Misfit.Selector or Misfit.Taint => !_moment.Changes("Node") && !MayNeedAgent(),
            _ => _moment.Knows(_id.Namespace),
        };
        return new(PodFilter.Describe(misfit) + addition, isCertain);
    }

    /// <summary>Software such as node-feature-discovery labels nodes under its own domain.</summary>
    private bool MayNeedAgent()
    {
        var selector = _template.Field("spec.nodeSelector") as JsonObject ?? [];
        var keys = _template
            .Field("spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution")
            .Strings("nodeSelectorTerms.matchExpressions.key")
            .Concat(selector.Select(label => label.Key));
        var mayGetLabels = !_moment.Unknown.IsEmpty || _moment.New.Count > 0 || _moment.Changes("DaemonSet");
        return mayGetLabels && keys.Any(key => key.Split('/') is [not ("kubernetes.io" or "masterplan"), _]);
    }
}
