using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Drain;

/// <summary>The drains of a previewed run. What they do to a workload is known only when all are listed.</summary>
internal sealed class DrainPreview
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, IReadOnlyList<V1Pod>> _leaving = new(StringComparer.Ordinal);
    private readonly HashSet<string> _cordoned = new(StringComparer.Ordinal);
    private ClusterScope? _first;
    private Task<IReadOnlyDictionary<string, string>>? _cutOff;

    /// <summary>The spare workers that take pods meanwhile.</summary>
    public IReadOnlyList<PlannedNode> Spares { get; set; } = [];

    /// <summary>How many nodes are away together.</summary>
    public int AtOnce { get; set; } = 1;

    public static DrainPreview Of(ClusterScope scope) => scope.Preview!.Part<DrainPreview>();

    public async Task AddAsync(ClusterScope scope, string name)
    {
        if (await scope.FindApiServerAsync() is not { } api)
        {
            scope.Preview!.Losses.Enqueue("The pods could not be listed, so more may be lost: No API server is ready.");
            return;
        }

        await AvoidCutOffAsync(scope, name);
        var node = await api.NodeAsync(name, scope.CancellationToken);
        if (node is not null || scope.IsAssumed(name))
            await CordonAsync(scope, api, node ?? new() { Metadata = new() { Name = name } });

        var pods = await api.PodsOnAsync(name, scope.CancellationToken);
        foreach (var loss in DrainPlan.Losses(pods))
            scope.Preview!.Losses.Enqueue(loss);

        await scope.ListAsync([.. DrainPlan.Leaving(pods).Select(pod => NodeDrain.Eviction(pod, name))]);
        lock (_lock)
        {
            _first ??= scope;
            if (node is not null)
                _leaving[name] = DrainPlan.Leaving(pods);
        }
    }

    /// <summary>Leaves the drains so far out of the forecast.</summary>
    public void Forget()
    {
        lock (_lock)
            _leaving.Clear();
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

    /// <summary>Also lists the extra replicas, and warns of pods that may not leave.</summary>
    public async Task<IReadOnlyList<WorkloadForecast>> ForecastAsync()
    {
        if (_first is not { } scope || _leaving.Count == 0 || await scope.FindApiServerAsync() is not { } api)
            return [];

        var token = scope.CancellationToken;
        var nodes = await api.NodesAsync(token);
        var cutOff = await _cutOff!;
        foreach (var node in nodes.Where(node => cutOff.ContainsKey(node.Name())))
            (node.Spec ??= new()).Unschedulable = true;

        var forecast = DrainForecast.WithSpares(scope.Plan, nodes, _leaving.Keys, Spares, AtOnce);
        var workloads = forecast.Of(await Workload.ReadAllAsync(api, token));
        foreach (var obstacle in WebhookBackend.Obstacles(workloads))
            scope.Warn(obstacle);

        var raised = workloads.Where(workload => workload.ExtraReplica).Select(workload => workload.Id).ToList();
        foreach (var workload in raised)
            await scope.ListAsync(ExtraReplicas.Adding(workload), ExtraReplicas.Removing(workload));

        foreach (var (node, pods) in _leaving)
        {
            foreach (var pod in pods.Where(pod => !raised.Contains(WorkloadId.Of(pod))))
            {
                if (await RefusalAsync(api, pod, token) is { } refusal)
                    scope.Warn($"The drain of '{node}' waits while pod '{pod.Name()}' may not leave: {refusal}");
            }
        }

        return workloads;
    }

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

    private async Task AvoidCutOffAsync(ClusterScope scope, string drained)
    {
        lock (_lock)
            _cutOff ??= scope.Service<IGate>().FindCutOffAsync(scope);

        var others = (await _cutOff).Where(worker => worker.Key != drained);
        foreach (var (worker, warning) in others.Where(worker => !scope.Preview!.Warnings.Contains(worker.Value)))
        {
            scope.Warn(warning);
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
