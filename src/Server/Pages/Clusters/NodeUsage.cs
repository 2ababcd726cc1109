using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Server.Pages.Clusters;

/// <summary>In percent of what the node can allocate to pods, as <c>kubectl top nodes</c> shows it.</summary>
internal sealed record NodeUsage(int Cpu, int Memory)
{
    /// <summary>Null unless both figures are known.</summary>
    public static NodeUsage? Of(JsonNode? usage, IDictionary<string, ResourceQuantity>? allocatable)
    {
        return (Percent("cpu"), Percent("memory")) is ({ } cpu, { } memory) ? new(cpu, memory) : null;

        int? Percent(string resource)
        {
            if (usage?[resource] is not { } used || allocatable is null || !allocatable.TryGetValue(resource, out var all))
                return null;
            return all.ToDecimal() > 0 ? (int)Math.Round(100 * new ResourceQuantity($"{used}").ToDecimal() / all.ToDecimal()) : null;
        }
    }
}

/// <summary>Asks metrics-server only while somebody looks at a cluster's page. The page never waits long for the answer.</summary>
internal sealed class NodeUsages(IServiceProvider services, TimeProvider clock)
{
    /// <summary>metrics-server measures at this pace.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan Usable = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan PatienceOfPage = TimeSpan.FromMilliseconds(300);

    private readonly ConcurrentDictionary<string, Reading> _readings = new(StringComparer.Ordinal);

    /// <summary>By the nodes' names. It is empty without metrics-server.</summary>
    public async Task<IReadOnlyDictionary<string, NodeUsage>> FindAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        var now = clock.GetUtcNow();
        var reading = _readings.GetValueOrDefault(plan.Name);
        if (reading is null || now - reading.At > Fresh)
        {
            var earlier = reading is { Answer.IsCompletedSuccessfully: true } && now - reading.At < Usable ? await reading.Answer : [];
            _readings[plan.Name] = reading = new(now, ReadAsync(plan), earlier);
            Task waiting = reading.Answer.WaitAsync(PatienceOfPage, clock, cancellationToken);
            await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        return reading.Answer.IsCompletedSuccessfully ? await reading.Answer : reading.Earlier;
    }

    private async Task<Dictionary<string, NodeUsage>> ReadAsync(ClusterPlan plan) =>
        (await Observed.ReadAsync(new(services, "", plan, CancellationToken.None), "The usage", Patience, AskAsync)).Value ?? [];

    private static async Task<Dictionary<string, NodeUsage>> AskAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var measured = await api.ItemsAsync("/apis/metrics.k8s.io/v1beta1/nodes", scope.CancellationToken);
        var nodes = measured.Count == 0 ? [] : await api.NodesAsync(scope.CancellationToken);
        var usages =
            from node in nodes
            join metrics in measured on node.Name() equals $"{metrics["metadata"]?["name"]}"
            let usage = NodeUsage.Of(metrics["usage"], node.Status?.Allocatable)
            where usage is not null
            select (node.Name(), usage);
        return usages.ToDictionary();
    }

    private sealed record Reading(DateTimeOffset At, Task<Dictionary<string, NodeUsage>> Answer, Dictionary<string, NodeUsage> Earlier);
}
