using System.Runtime.ExceptionServices;
using k8s.Models;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Lifecycle;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Health;

/// <summary>
/// One reading of a cluster. The status, the gates and the repairs all derive their verdicts from it.
/// Each reads only the parts that it needs. A part that cannot be read throws.
/// </summary>
internal sealed class ClusterReading(ClusterScope scope)
{
    private const int PageSize = 200;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    private readonly Lazy<Task<KubernetesApi?>> _api = new(scope.FindApiServerAsync);

    public ClusterScope Scope => scope;

    /// <summary>Whether the fault is one of the cluster or of the way to it. A later reading may succeed.</summary>
    public static bool IsNoAnswer(Exception exception) =>
        exception is MasterplanException or OperationCanceledException || Transience.IsTransient(exception);

    /// <summary>All parts of a reading ask the same server. Null if none is ready.</summary>
    public async Task<KubernetesApi?> FindApiServerAsync()
    {
        try
        {
            return await _api.Value;
        }
        catch (KubernetesException)
        {
            // The cluster has no certificates yet.
            return null;
        }
    }

    public async Task<KubernetesApi> ApiServerAsync() =>
        await _api.Value ?? throw new KubernetesException(scope.NoneIsReady(), isTransient: true);

    /// <summary>The nodes of the spec that have been configured.</summary>
    public async Task<IReadOnlyList<PlannedNode>> BuiltAsync() => [.. await NodeSurvey.BuiltAsync(scope)];

    public async Task<IReadOnlyList<V1Node>> NodesAsync()
    {
        var api = await ApiServerAsync();
        return [.. await api.NodesAsync(scope.CancellationToken)];
    }

    /// <summary>One small request, unless the first master does not answer. Null if none does.</summary>
    public async Task<bool?> AreAllNodesReadyAsync()
    {
        var (clients, plan) = (scope.Service<IKubernetesClients>(), scope.Plan);
        foreach (var (_, address) in (await scope.HeldAsync()).AddressesOf(plan.Masters))
        {
            using var late = new CancellationTokenSource(Patience, scope.Clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
            try
            {
                var api = clients.At(plan.Name, address, plan.Spec.Kubernetes.ApiPort);
                var ready = await api.ReadyNodeNamesAsync(either.Token);
                return plan.AllNodes.All(node => ready.Contains(node.Name));
            }
            catch (Exception exception) when (HealthSurvey.IsOutage(exception, scope.CancellationToken))
            {
                // The next master may answer.
            }
        }

        return null;
    }

    /// <summary>All instances of the cluster's zone.</summary>
    public Task<IReadOnlyList<Instance>> InstancesAsync() =>
        scope.Cloud.Instances.ListAsync(cancellationToken: scope.CancellationToken);

    /// <summary>Those of these masters whose API server is not ready.</summary>
    public async Task<IReadOnlyList<string>> UnreadyApiServersAsync(IEnumerable<string> masters)
    {
        var unready = new List<string>();
        foreach (var master in masters)
        {
            var api = await scope.ApiServerAsync(master);
            if (!await api.IsReadyAsync(scope.CancellationToken))
                unready.Add(master);
        }

        return unready;
    }

    /// <summary>Without components, all of them.</summary>
    public async IAsyncEnumerable<UnreadyPod> UnreadyStaticPodsAsync(params string[] components)
    {
        var selector = components.Length == 0 ? null : $"component in ({string.Join(',', components)})";
        await foreach (var pod in ListAsync("/api/v1/namespaces/kube-system/pods", selector))
        {
            if (UnreadyPod.OfStatic(pod) is { } unready)
                yield return unready;
        }
    }

    public async IAsyncEnumerable<WorkloadPods> WorkloadsAsync(string kind)
    {
        await foreach (var workload in ListAsync($"/apis/apps/v1/{kind.ToLowerInvariant()}s", selector: null))
            yield return WorkloadPods.Of(kind, workload);
    }

    /// <summary>The view of the first master that has a quorum, or else of the first that answers.</summary>
    public async Task<EtcdReading> EtcdAsync(EtcdCluster cluster)
    {
        var held = await scope.HeldAsync();
        EtcdReading? best = null;
        Exception silence = new EtcdException("No master has an instance.", isTransient: true);
        foreach (var (master, _) in held.AddressesOf(scope.Plan.Masters))
        {
            try
            {
                await using var node = await scope.OpenAsync(master);
                var etcd = new EtcdCtl(node, cluster, held.MasterAddresses(scope.Plan));
                var reading = EtcdReading.Of(scope.Plan, master, await etcd.ObserveAsync(scope.CancellationToken));
                if (reading.Health.HasQuorum)
                    return reading;

                best ??= reading;
            }
            catch (Exception exception) when (IsNoAnswer(exception))
            {
                silence = exception;
            }
        }

        if (best is null)
            ExceptionDispatchInfo.Throw(silence);

        return best;
    }

    /// <summary>In pages, so that a large cluster needs little memory.</summary>
    private async IAsyncEnumerable<JsonObject> ListAsync(string path, string? selector)
    {
        var api = await ApiServerAsync();
        var filter = selector is null ? "" : $"&labelSelector={Uri.EscapeDataString(selector)}";
        var next = "";
        do
        {
            var rest = next.Length == 0 ? "" : $"&continue={Uri.EscapeDataString(next)}";
            var page = await api.GetAsync($"{path}?limit={PageSize}{filter}{rest}", scope.CancellationToken)
                ?? throw new KubernetesException($"The API server does not serve '{path}'.", isTransient: true);
            foreach (var item in (page["items"] as JsonArray ?? []).OfType<JsonObject>())
                yield return item;

            next = $"{page["metadata"]?["continue"]}";
        }
        while (next.Length > 0);
    }
}

/// <summary>One etcd cluster, as the asked master sees it.</summary>
internal sealed record EtcdReading(string AskedMaster, IReadOnlyList<EtcdMember> Members, EtcdHealth Health)
{
    /// <summary>A member's data differs from that of the others, so etcd refuses all changes.</summary>
    public bool IsCorrupt { get; private init; }

    public static EtcdReading Of(ClusterPlan plan, string master, EtcdObservation seen)
    {
        var masters = plan.Masters.Count;
        var health = EtcdVerdict.Judge(seen, masters);

        // Without a quorum, etcd lists no members, so even a living one has no status.
        var isUnlisted = masters > 1 && seen.Members.All(member => member.Status is null);
        var summary = isUnlisted
            ? $"0 of {masters} members are healthy; without a quorum, none can be asked"
            : health.Summary.Replace(" NAME`", $" {plan.Name}`", StringComparison.Ordinal);

        return new(master, seen.Members, health with { Summary = summary })
        {
            IsCorrupt = seen.Alarms.Any(alarm => alarm.Contains("alarm:CORRUPT", StringComparison.Ordinal)),
        };
    }
}

internal sealed record UnreadyPod(string Name, string Node, string Component)
{
    public HealthProblem Problem => new($"pod/{Name}", $"The static pod '{Name}' is not ready.");

    /// <summary>Null if the pod is ready, or is no static pod.</summary>
    public static UnreadyPod? OfStatic(JsonObject pod)
    {
        var metadata = pod["metadata"]!;
        var conditions = pod["status"]?["conditions"] as JsonArray ?? [];
        var isReady = conditions.Any(one => $"{one?["type"]}" == "Ready" && $"{one?["status"]}" == "True");
        if (isReady || metadata["annotations"]?["kubernetes.io/config.mirror"] is null)
            return null;

        return new($"{metadata["name"]}", $"{pod["spec"]?["nodeName"]}", $"{metadata["labels"]?["component"]}");
    }
}
