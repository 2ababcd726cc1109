using Masterplan.Activities.Etcd;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Health;

/// <summary>A gate's verdict on a reading. A part that cannot be read is a problem too.</summary>
internal sealed class HealthSurvey(ClusterReading reading)
{
    private static readonly string[] Kinds = ["Deployment", "StatefulSet", "DaemonSet"];

    private readonly List<HealthProblem> _problems = [];
    private Dictionary<string, long>? _workloads;

    public static bool IsOutage(Exception exception, CancellationToken cancellationToken) =>
        !cancellationToken.IsCancellationRequested && exception
            is KubernetesException or NodeException or EtcdException or HttpRequestException or IOException or OperationCanceledException
            or TimeoutException or JsonException;

    /// <summary>The caller runs the Jobs of the spec's checks, because they take several attempts.</summary>
    public async Task<HealthReport> TakeAsync(params IReadOnlyList<HealthProblem> ofJobs)
    {
        var built = await reading.BuiltAsync();
        var masters = built
            .Where(node => node.Role == NodeRole.Master)
            .Select(node => node.Name)
            .ToList();

        var api = await reading.FindApiServerAsync();
        if (api is null)
            _problems.Add(HealthProblem.Missing("api", "No API server is ready."));
        else
        {
            await TryAsync("API servers", () => ApiServersAsync(masters));
            await TryAsync("nodes", () => NodesAsync(built));
            await TryAsync("static pods", StaticPodsAsync);
            await TryAsync("workloads", WorkloadsAsync);
        }

        foreach (var cluster in masters.Count > 0 ? EtcdCluster.All : [])
            await TryAsync($"members of {cluster.Id}-etcd", () => EtcdAsync(cluster));

        var ofRequests = await new RequestChecks(reading.Scope, api).RunAsync();
        return new([.. ofRequests, .. ofJobs, .. _problems], _workloads);
    }

    private async Task TryAsync(string part, Func<Task> look)
    {
        try
        {
            await look();
        }
        catch (Exception exception) when (IsOutage(exception, reading.Scope.CancellationToken))
        {
            _problems.Add(HealthProblem.Missing(part, $"The {part} could not be read: {exception.Message.TrimEnd('.')}."));
        }
    }

    private async Task ApiServersAsync(IEnumerable<string> masters)
    {
        foreach (var master in await reading.UnreadyApiServersAsync(masters))
            _problems.Add(new($"api/{master}", $"The API server on '{master}' is not ready."));
    }

    private async Task NodesAsync(IEnumerable<PlannedNode> built)
    {
        var nodes = await reading.NodesAsync();
        foreach (var (name, why) in nodes.Unready(built.Select(node => node.Name)))
            _problems.Add(new($"node/{name}", $"Node '{name}' is not Ready: {why.TrimEnd('.')}."));
    }

    /// <summary>Without a controller manager, the status of workloads would look healthy forever.</summary>
    private async Task StaticPodsAsync()
    {
        await foreach (var pod in reading.UnreadyStaticPodsAsync())
            _problems.Add(pod.Problem);
    }

    private async Task WorkloadsAsync()
    {
        var workloads = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var kind in Kinds)
        {
            await foreach (var pods in reading.WorkloadsAsync(kind))
            {
                workloads[pods.Title] = pods.Available;
                if (pods.Problem is { } problem)
                    _problems.Add(problem);
            }
        }

        _workloads = workloads;
    }

    private async Task EtcdAsync(EtcdCluster cluster)
    {
        var health = (await reading.EtcdAsync(cluster)).Health;
        var key = health.HasQuorum ? $"etcd/{cluster.Id}" : $"quorum/{cluster.Id}";
        if (!health.AllHealthy)
            _problems.Add(new(key, $"{cluster.Id}-etcd: {health.Summary}."));
    }
}
