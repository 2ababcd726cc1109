using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes;

/// <summary>Nodes that are away, each with the reason, and nodes that wait for a reboot.</summary>
internal sealed record NodeSurvey(IReadOnlyDictionary<string, string> Away, IReadOnlyCollection<string> NeedReboot)
{
    private static readonly JsonProperty<int?> LooksProperty = new("Looks");
    private const int Looks = 3;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>Nodes that are still being built do not count.</summary>
    public static async Task<IReadOnlyList<PlannedNode>> BuiltAsync(ClusterScope scope)
    {
        var rows = await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken);
        var built = rows
            .Where(row => row.ConfiguredAt is not null)
            .Select(row => row.Name)
            .ToHashSet(StringComparer.Ordinal);

        return [.. scope.Plan.AllNodes.Where(node => built.Contains(node.Name))];
    }

    public static async Task<NodeSurvey> TakeAsync(ClusterScope scope, IEnumerable<PlannedNode> nodes)
    {
        var away = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        var needReboot = new ConcurrentBag<string>();

        var options = new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = scope.CancellationToken };
        await Parallel.ForEachAsync(nodes, options, async (planned, cancellationToken) =>
        {
            try
            {
                await using var node = await scope.OpenAsync(planned.Name);
                var flags = await node.InspectAsync([NodePaths.RebootRequired], cancellationToken);
                if (flags.Count > 0)
                    needReboot.Add(planned.Name);
            }
            catch (NodeException exception) when (exception.IsTransient)
            {
                away[planned.Name] = exception.Message;
            }
        });

        return new(away, needReboot);
    }

    /// <summary>Done if no node is away, or if the step has looked often enough.</summary>
    public Progress LookAgain(ClusterScope scope)
    {
        var looks = scope.Context.Get(LooksProperty) ?? 1;
        if (Away.Count == 0 || looks >= Looks)
            return Progress.Done;

        scope.Context.Set(LooksProperty, looks + 1);
        var names = string.Join(", ", Away.Keys.Order(StringComparer.Ordinal));
        return scope.Wait(() => Progress.NotYet($"Nodes that are away: {names}", Pause));
    }

    public bool IsMasterAway(ClusterPlan plan) => plan.Masters.Any(master => Away.ContainsKey(master.Name));

    public void ReportAway(ClusterScope scope)
    {
        foreach (var (node, why) in Away.OrderBy(pair => pair.Key, StringComparer.Ordinal))
            SkippedNodes.Report(scope, [node], $"Node '{node}' is away and was skipped: {why}");
    }
}
