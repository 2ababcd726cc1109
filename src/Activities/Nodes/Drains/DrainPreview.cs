using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>The drains of a previewed run. What they do to a workload is known only when all are listed.</summary>
internal sealed class DrainPreview
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, IReadOnlyList<V1Pod>> _leaving = new(StringComparer.Ordinal);
    private readonly HashSet<string> _cordoned = new(StringComparer.Ordinal);
    private readonly List<PlannedDrain> _drains = [];
    private bool _mayAllFail = true;
    private ClusterScope? _first;
    private Task<IReadOnlyDictionary<string, CutOff>>? _cutOff;

    /// <summary>How many nodes are away together.</summary>
    public int AtOnce { get; set; } = 1;

    public static DrainPreview Of(ClusterScope scope) => scope.Assumed<DrainPreview>()!;

    public async Task AddAsync(ClusterScope scope, string name)
    {
        if (await scope.FindApiServerAsync() is not { } api)
        {
            scope.Foresee(Loss.Unknown("The pods could not be listed, so more may be lost: No API server is ready."));
            return;
        }

        await AvoidCutOffAsync(scope, api, name);
        var node = await api.NodeAsync(name, scope.CancellationToken);
        if (node is not null || scope.IsAssumed(name))
            await CordonAsync(scope, api, node ?? new() { Metadata = new() { Name = name } });

        var pods = await api.PodsOnAsync(name, scope.CancellationToken);
        foreach (var loss in DrainPlan.LossItems(pods))
            scope.Foresee(loss);

        await scope.ListAsync([.. DrainPlan.Leaving(pods).Select(pod => NodeDrain.Eviction(pod, name))]);
        lock (_lock)
        {
            _first ??= scope;
            _mayAllFail &= scope.MayFail();
            _drains.Add(new(name, FutureCluster.Now(scope)));
            if (node is not null)
                _leaving[name] = DrainPlan.Leaving(pods);
        }
    }

    /// <summary>
    /// Nodes get the labels and taints of the plan. A new NoExecute taint evicts pods without a drain.
    /// </summary>
    public void AddMarks(ClusterScope scope, IReadOnlyDictionary<string, V1Node> present)
    {
        FutureCluster.Of(scope)!.Labelled = scope.Plan;
        var added =
            from planned in scope.Plan.AllNodes
            where present.ContainsKey(planned.Name)
            from taint in planned.Pool.Taints.Select(NodeTaint.Parse)
            where taint?.Effect == "NoExecute"
            let known = present[planned.Name].Spec?.Taints ?? []
            where !known.Any(one => new NodeTaint(one.Key, one.Value ?? "", one.Effect) == taint)
            select taint;
        if (!added.Any())
            return;

        lock (_lock)
        {
            _first ??= scope;
            _drains.Add(new(null, FutureCluster.Now(scope)));
        }
    }

    /// <summary>Leaves the drains so far out of the forecast.</summary>
    public void Forget()
    {
        lock (_lock)
        {
            _leaving.Clear();
            _drains.Clear();
        }
    }

    public bool Drains(string node)
    {
        lock (_lock)
            return _leaving.ContainsKey(node);
    }

    public bool HasCordoned(string node)
    {
        lock (_lock)
            return _cordoned.Contains(node);
    }

    /// <summary>
    /// Also lists the surge pods, the pods that do not return, and those that stop the run.
    /// </summary>
    public async Task<IReadOnlyList<WorkloadForecast>> ForecastAsync()
    {
        if (_first is not { } scope || _drains.Count == 0 || await scope.FindApiServerAsync() is not { } api)
            return [];

        var present = await FutureCluster.PresentAsync(scope, api);
        foreach (var (worker, cutOff) in _cutOff is null ? [] : (await _cutOff).ToList())
        {
            var meanwhile = IsRepaired(scope, worker, cutOff)
                ? _drains.TakeWhile(drain => drain.Node != worker)
                : _drains.Where(drain => drain.Node != worker);
            foreach (var drain in meanwhile)
                drain.Moment.Cordons[worker] = true;
        }

        var found = await Workload.ReadAllAsync(api, present, _drains[^1].Moment, scope.CancellationToken);
        var workloads = DrainForecast.Of(present, found, _drains, FutureCluster.Now(scope), AtOnce);
        var raised = workloads.Where(workload => workload.ExtraReplica).Select(workload => workload.Id).ToList();
        foreach (var workload in raised)
            await scope.ListAsync(ExtraReplicas.Adding(workload), ExtraReplicas.Removing(workload));

        var leaving = _leaving.Values.SelectMany(pods => pods).ToLookup(WorkloadId.Of);
        var operated = found.Where(one => one.HasOperator).Select(one => one.Id).ToHashSet();
        foreach (var workload in workloads)
            await ReportAsync(scope, api, workload, leaving[workload.Id], operated.Contains(workload.Id));

        await ReportDaemonSetsAsync(scope, api, present);
        return workloads;
    }

    public static string Staying(V1Pod pod, string refusal) =>
        $"Pod '{pod.Namespace()}/{pod.Name()}' may not leave '{pod.Spec.NodeName}': {refusal}";

    /// <summary>The eviction of a pod with two budgets fails instead of being refused.</summary>
    public static async Task<string?> RefusalAsync(KubernetesApi api, V1Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            return await api.EvictAsync(pod, dryRun: true, cancellationToken);
        }
        catch (KubernetesException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>A reboot or a new machine usually repairs a worker that is cut off. An upgrade repairs only kube-proxy.</summary>
    private static bool IsRepaired(ClusterScope scope, string worker, CutOff cutOff) =>
        scope.GetsNewMachine(worker) || scope.PlannedChanges.Any(change => change.Data switch
        {
            { Verb: Verbs.Reboot } => change.Data.Name == worker,
            { Verb: Verbs.Restart, Name: StaticPods.KubeProxy } => change.Data.Node == worker && cutOff.IsOnlyOfKubeProxy,
            _ => false,
        });

    /// <summary>No drain evicts their pods, but their last node may go.</summary>
    private static async Task ReportDaemonSetsAsync(
        ClusterScope scope, KubernetesApi api, PresentCluster present)
    {
        const string Kind = "DaemonSet";
        var end = FutureCluster.Now(scope).Settled();
        var nodes = new FutureNodes(present, end).List();
        var sets = end.Over(Kind, await api.ItemsAsync(ApiPath.List<V1DaemonSet>(), scope.CancellationToken));
        foreach (var set in sets.Where(set => !set.IsAppliedByUs()))
        {
            var id = FutureCluster.IdOf(set) with { Kind = Kind };
            if (PlacedPod.FromTemplate(id, set.Field("spec.template")) is not { } template)
                continue;

            var runsNow = present.Nodes.Any(node => NodeFit.RunsDaemon(node, template));
            if (runsNow && !nodes.Exists(node => NodeFit.RunsDaemon(node, template)))
                scope.Foresee(new(LossKind.Workload, $"{id}/nodes", $"{id} matches no node after the run."));
        }
    }

    private async Task ReportAsync(
        ClusterScope scope, KubernetesApi api, WorkloadForecast workload, IEnumerable<V1Pod> pods, bool hasOperator)
    {
        var (preview, moment) = (scope.Preview!, _drains[^1].Moment);
        var mayChange = moment.Unknown.Contains(workload.Namespace);
        if (workload.Loss is { } loss)
        {
            var text = mayChange ? $"{loss} A changed chart may prevent that." : loss;
            preview.Losses.Enqueue(new(LossKind.Workload, $"{workload.Id}/{workload.Outcome}", text) { IsOfDrain = true });
        }

        var findings = DrainForecast.WebhookObstacles([workload]).ToList();
        foreach (var pod in workload.ExtraReplica || moment.Changes(Budget.Kind) ? [] : pods)
        {
            if (await RefusalAsync(api, pod, scope.CancellationToken) is { } refusal)
                findings.Add(Staying(pod, refusal));
        }

        if (workload.StopsRun && findings.Count == 0)
            findings.Add($"{workload}");

        var stops = workload.StopsRun && !mayChange && !hasOperator && !_mayAllFail;
        findings.ForEach((stops ? preview.Obstacles : preview.Warnings).Enqueue);
    }

    private async Task AvoidCutOffAsync(ClusterScope scope, KubernetesApi api, string drained)
    {
        lock (_lock)
            _cutOff ??= scope.Service<IGate>().FindCutOffAsync(scope);

        var others = (await _cutOff).Where(worker => worker.Key != drained);
        foreach (var (worker, cutOff) in others.Where(worker => !scope.Preview!.Warnings.Contains(worker.Value.Warning)))
        {
            scope.Warn(cutOff.Warning);
            if (await api.NodeAsync(worker, scope.CancellationToken) is { } node && !node.IsCordoned())
                await scope.ListAsync(Cordon.Adding(worker), Cordon.Removing(worker));
        }
    }

    private async Task CordonAsync(ClusterScope scope, KubernetesApi api, V1Node node)
    {
        await Cordon.AddAsync(scope, api, node);
        lock (_lock)
        {
            if (!node.IsCordoned())
                _cordoned.Add(node.Name());
        }
    }
}
