using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes", "Waits until the named nodes, or all nodes of the plan, are Ready.",
    DisplayName = "Wait for nodes ready")]
public sealed class WaitForNodesReady : ClusterActivity, IUnplanned
{
    private static readonly StepProperty<bool> NeedsAllProperty = new("NeedsAll");

    [Input(DisplayName = "Nodes", Description = "The nodes' names; empty waits for all that the plan has.")]
    public Input<List<string>> Nodes { get; set; } = new(new List<string>());

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var named = scope.NodesNamed(Nodes);
        var wanted = named.Count > 0 ? named : [.. scope.Plan.AllNodes.Select(node => node.Name)];
        var restarted = await RestartedKubelets.FindAsync(scope);
        var nodes = await (await scope.AnyApiServerAsync()).NodesAsync(scope.CancellationToken);
        if (named.Count == 0 && nodes.Unready(wanted).Count > 0 && await GoesNodeByNodeAsync(scope))
            return Progress.Done;
        foreach (var missing in wanted.Except(nodes.Select(node => node.Name())))
            await RegisterAgainAsync(scope, missing);
        var unready = nodes.Unready(wanted);
        return unready is [var (name, why), ..]
            ? Progress.NotReady(name, $"{wanted.Count - unready.Count} of {wanted.Count} nodes are Ready; '{name}': {why}")
            : await RestartedKubelets.WaitAsync(scope, wanted.Intersect(restarted));
    }

    /// <summary>A rollback or a repair has seen its own node Ready. The others may be the ones that it is to bring back.</summary>
    private static async Task<bool> GoesNodeByNodeAsync(ClusterScope scope)
    {
        if (scope.Context.Get(NeedsAllProperty))
            return false;
        if (await scope.FootprintAsync() is { IsRecovery: true, Reach: Reach.Disruptive })
            return true;

        // The footprint never changes, and reading it loads every active run.
        scope.Context.Set(NeedsAllProperty, true);
        return false;
    }

    /// <summary>A kubelet registers only when it starts. One that this run has started needs only time.</summary>
    internal static async Task RegisterAgainAsync(ClusterScope scope, string name)
    {
        var restart = Change.Of(Verbs.Restart, Subjects.Unit, NodeUnits.Kubelet, name);
        if (await scope.Service<ChangeLog>().TimesAsync(scope.Run, restart, scope.CancellationToken) > 0
            || (await scope.NodeAsync(name)).ConfiguredAt is null)
            return;

        // A node may also be missing because its machine is, and then no restart must be planned or recorded.
        await using var node = await scope.OpenAsync(name);
        await node.InspectAsync([NodePaths.KubeletConfig], scope.CancellationToken);
        await scope.RestartAsync(node, [NodeUnits.Kubelet]);
    }
}

internal static class NodeFacts
{
    public static bool IsReady(this V1Node node) => Ready(node)?.Status == "True";

    /// <summary>Under pressure, a kubelet evicts pods.</summary>
    internal static IReadOnlyList<string> Pressures(this V1Node? node) =>
    [
        .. from condition in node?.Status?.Conditions ?? []
           where condition.Status == "True" && condition.Type.EndsWith("Pressure", StringComparison.Ordinal)
           select condition.Type,
    ];

    public static string WhyNotReady(this V1Node node) =>
        Ready(node) is { } ready ? $"{ready.Reason}: {ready.Message}" : "the kubelet has not reported yet";

    public static string KubeletVersion(this V1Node node) => node.Status?.NodeInfo?.KubeletVersion ?? "";

    public static bool IsCordoned(this V1Node node) => node.Spec?.Unschedulable == true;

    public static IReadOnlyList<(string Name, string Why)> Unready(this IReadOnlyList<V1Node> nodes, IEnumerable<string> names) =>
    [
        .. from name in names
           let node = nodes.FirstOrDefault(node => node.Metadata.Name == name)
           where node?.IsReady() != true
           select (name, node is null ? "it has not registered yet" : node.WhyNotReady()),
    ];

    private static V1NodeCondition? Ready(V1Node node) => node.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready");
}
