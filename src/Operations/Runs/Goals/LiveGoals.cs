using k8s.Models;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Goals;

/// <summary>The goals that operations share. None covers a node that another run is changing.</summary>
internal static class LiveGoals
{
    private const int MachinesAtOnce = 64;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public static Goal Joined(Func<ClusterPlan, IEnumerable<PlannedNode>> expected) => Live(async (_, cluster) =>
    {
        var nodes = await NodesAsync(cluster);
        var quiet = await QuietAsync(cluster, expected(cluster.Plan));
        return quiet.Except(nodes.Keys).FirstOrDefault() is { } missing
            ? $"node '{missing}' has not joined cluster '{cluster.Cluster}'"
            : null;
    });

    /// <summary>For the nodes that are Ready.</summary>
    public static Goal Kubelet(string version) => Live(async (_, cluster) =>
    {
        var nodes = await NodesAsync(cluster);
        var behind = nodes.Values
            .IntersectBy(await QuietAsync(cluster, cluster.Plan.AllNodes), node => node.Name())
            .FirstOrDefault(node => node.IsReady() && node.KubeletVersion() != version);
        return behind is null ? null : $"node '{behind.Name()}' runs {behind.KubeletVersion()} instead of {version}";
    });

    /// <summary>The ledger counts too, because somebody may have overwritten the machine's labels.</summary>
    public static Goal Replaced(string node) => Live(async (scope, cluster) =>
    {
        var isNew = (await MachinesAsync(cluster))
            .Where(one => one.Machine.Name == node)
            .Any(one => one.Entry.Run == scope.Run || LabelOf(one.Machine, Labels.Run) == scope.Run);
        return isNew ? null : $"node '{node}' has no new machine";
    });

    /// <summary>The cloud has no machine of this role that the spec has given up.</summary>
    public static Goal Shrunk(NodeRole role) => Live(async (_, cluster) =>
    {
        var left = (await MachinesAsync(cluster))
            .Select(one => one.Machine)
            .Where(machine => LabelOf(machine, Labels.Role) == ClusterPlan.Word(role))
            .FirstOrDefault(machine => cluster.Plan.FindNode(machine.Name) is null);
        return left is null ? null : $"the cloud still has the instance '{left.Name}'";
    });

    /// <summary>For the nodes that were built before the run, and that it has not skipped.</summary>
    public static Goal OnEach(
        Func<ClusterPlan, IEnumerable<PlannedNode>> nodes,
        Func<INode, CancellationToken, Task<string?>> missed) => Live(async (scope, cluster) =>
    {
        var rows = await cluster.NodesAsync();
        var tree = await RunDetail.ReadTreeAsync(scope.Get<IRunHistory>(), scope.Run, scope.CancellationToken);
        var asked = (await QuietAsync(cluster, nodes(cluster.Plan)))
            .Intersect(rows.Where(row => row.ConfiguredAt < scope.Began).Select(row => row.Name))
            .Except(tree.Journal.SelectMany(entry => SkippedNodes.Read(entry.Payload)));

        var answers = new List<Observed<string>>();
        foreach (var batch in asked.Chunk(MachinesAtOnce))
            answers.AddRange(await Task.WhenAll(batch.Select(AskAsync)));

        return answers.OrderBy(answer => answer.Value is null).Select(Known).FirstOrDefault(text => text.Length > 0);

        Task<Observed<string>> AskAsync(string name) =>
            Observed.ReadAsync(cluster, $"The machine of '{name}'", Patience, async own =>
            {
                await using var node = await own.OpenAsync(name);
                return await missed(node, own.CancellationToken) ?? "";
            });
    });

    private static Goal Live(Func<OperationScope, ClusterScope, Task<string?>> missed) =>
        new(async scope => await missed(scope, await scope.OfClusterAsync())) { IsLive = true };

    private static T Known<T>(Observed<T> part) where T : class => part.Value ?? throw new NotYetException(part.Reason);

    private static async Task<IReadOnlyDictionary<string, V1Node>> NodesAsync(ClusterScope cluster)
    {
        var snapshot = await new ClusterObserver(cluster).TakeAsync(SnapshotParts.Nodes);
        return Known(snapshot.Nodes);
    }

    private static async Task<IEnumerable<(Instance Machine, LedgerEntry Entry)>> MachinesAsync(ClusterScope cluster)
    {
        var snapshot = await new ClusterObserver(cluster).TakeAsync(SnapshotParts.Cloud);
        return
            from machine in Known(snapshot.Instances)
            join entry in snapshot.Held on $"{machine.Id}" equals entry.ResourceId
            where entry.Kind == ResourceKinds.Instance && !machine.IsLeaving
            select (machine, entry);
    }

    private static async Task<IEnumerable<string>> QuietAsync(ClusterScope cluster, IEnumerable<PlannedNode> nodes)
    {
        var work = await cluster.Service<ActiveRuns>().ReadAsync(cluster.Cluster, cluster.CancellationToken);
        var others = work.Runs.Where(run => run.Id != cluster.Run).ToList();
        return nodes.Select(node => node.Name).Where(node => !others.Exists(run => run.IsAt(node)));
    }

    private static string? LabelOf(Instance machine, string label) => machine.Labels?.GetValueOrDefault(label);
}
