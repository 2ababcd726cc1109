using Masterplan.Activities.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Lifecycle;

namespace Masterplan.Activities.Health;

/// <summary>Looks at the control plane, etcd, the nodes and the workloads. A part that cannot be read is a problem too.</summary>
internal sealed class HealthSurvey(ClusterScope scope)
{
    private const int PageSize = 200;
    private static readonly string[] Kinds = ["Deployment", "StatefulSet", "DaemonSet"];

    private readonly List<HealthProblem> _problems = [];
    private Dictionary<string, long>? _workloads;

    public static bool IsOutage(Exception exception, CancellationToken cancellationToken) =>
        !cancellationToken.IsCancellationRequested && exception
            is KubernetesException or NodeException or EtcdException or HttpRequestException or IOException or OperationCanceledException
            or TimeoutException or JsonException;

    /// <summary>With the spec's requests, but without its Jobs.</summary>
    public async Task<HealthReport> TakeAllAsync()
    {
        var api = await scope.FindApiServerAsync();
        var report = await TakeAsync(api);
        return report with { Problems = [.. await new RequestChecks(scope, api).RunAsync(), .. report.Problems] };
    }

    public async Task<HealthReport> TakeAsync(KubernetesApi? api)
    {
        var built = await NodeSurvey.BuiltAsync(scope);
        if (api is null)
            _problems.Add(HealthProblem.Missing("api", "No API server is ready."));
        else
        {
            await TryAsync("API servers", () => ApiServersAsync(built));
            await TryAsync("nodes", () => NodesAsync(api, built));
            await TryAsync("static pods", () => StaticPodsAsync(api));
            await TryAsync("workloads", () => WorkloadsAsync(api));
        }

        foreach (var cluster in built.Any(node => node.Role == NodeRole.Master) ? EtcdCluster.All : [])
            await TryAsync($"members of {cluster.Id}-etcd", () => EtcdAsync(cluster));
        return new(_problems, _workloads);
    }

    private async Task TryAsync(string part, Func<Task> look)
    {
        try
        {
            await look();
        }
        catch (Exception exception) when (IsOutage(exception, scope.CancellationToken))
        {
            _problems.Add(HealthProblem.Missing(part, $"The {part} could not be read: {exception.Message.TrimEnd('.')}."));
        }
    }

    private async Task ApiServersAsync(IEnumerable<PlannedNode> built)
    {
        foreach (var master in built.Where(node => node.Role == NodeRole.Master))
        {
            if (!await (await scope.ApiServerAsync(master.Name)).IsReadyAsync(scope.CancellationToken))
                _problems.Add(new($"api/{master.Name}", $"The API server on '{master.Name}' is not ready."));
        }
    }

    private async Task NodesAsync(KubernetesApi api, IEnumerable<PlannedNode> built)
    {
        var nodes = await api.NodesAsync(scope.CancellationToken);
        foreach (var (name, why) in nodes.Unready(built.Select(node => node.Name)))
            _problems.Add(new($"node/{name}", $"Node '{name}' is not Ready: {why.TrimEnd('.')}."));
    }

    /// <summary>Without a controller manager, the status of workloads would look healthy forever.</summary>
    private async Task StaticPodsAsync(KubernetesApi api)
    {
        await foreach (var pod in ListAsync(api, "/api/v1/namespaces/kube-system/pods"))
        {
            if (HealthProblem.OfStaticPod(pod) is { } problem)
                _problems.Add(problem);
        }
    }

    private async Task WorkloadsAsync(KubernetesApi api)
    {
        var workloads = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var kind in Kinds)
        {
            await foreach (var item in ListAsync(api, $"/apis/apps/v1/{kind.ToLowerInvariant()}s"))
            {
                var pods = WorkloadPods.Of(kind, item);
                workloads[pods.Title] = pods.Available;
                if (pods.Problem is { } problem)
                    _problems.Add(problem);
            }
        }

        _workloads = workloads;
    }

    private async Task EtcdAsync(EtcdCluster cluster)
    {
        var health = await EtcdObserver.ObserveAsync(scope, cluster);
        var key = health.HasQuorum ? $"etcd/{cluster.Id}" : $"quorum/{cluster.Id}";
        if (!health.AllHealthy)
            _problems.Add(new(key, $"{cluster.Id}-etcd: {health.Summary}."));
    }

    /// <summary>In pages, so that a large cluster needs little memory.</summary>
    private async IAsyncEnumerable<JsonObject> ListAsync(KubernetesApi api, string path)
    {
        var next = "";
        do
        {
            var rest = next.Length == 0 ? "" : $"&continue={Uri.EscapeDataString(next)}";
            var page = await api.GetAsync($"{path}?limit={PageSize}{rest}", scope.CancellationToken)
                ?? throw new KubernetesException($"The API server does not serve '{path}'.", isTransient: true);
            foreach (var item in (page["items"] as JsonArray ?? []).OfType<JsonObject>())
                yield return item;
            next = $"{page["metadata"]?["continue"]}";
        }
        while (next.Length > 0);
    }
}
