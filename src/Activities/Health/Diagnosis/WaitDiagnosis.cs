using System.Text.RegularExpressions;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Lifecycle;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Runbooks;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Diagnosis;

/// <summary>
/// Reads the logs of units and static pods that do not run, and the ports of etcd, on the nodes for which a step waits.
/// For a step that waits for Kubernetes objects, it reads their pods and events.
/// </summary>
internal sealed class WaitDiagnosis(ClusterRegistry registry) : IWaitDiagnosis
{
    private const int MostNodes = 3;
    private const int MostLogs = 3;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly Regex Word = new("[a-z0-9-]+");
    private static readonly Regex NeedsEtcd = new("etcd|API server");

    public async Task<string> ReadAsync(
        ActivityExecutionContext context, string waiting, CancellationToken cancellationToken)
    {
        if (!IsDiagnosed(context))
            return "";

        using var late = new CancellationTokenSource(Patience, context.GetRequiredService<TimeProvider>());
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        var found = new List<string>();
        try
        {
            var cluster = ((NamedClusterActivity)context.Activity).ClusterOf(context);
            var scope = new ClusterScope(
                context, await registry.PlanAsync(cluster, either.Token), either.Token);
            if (context.Activity is ObjectSelection selection)
                return await selection.ExplainAsync(scope);

            foreach (var node in Suspects(scope.Plan, waiting).Take(MostNodes))
            {
                if (found.Count < MostLogs)
                    found.AddRange(await ReadNodeAsync(scope, node));
            }
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            // The step's own message is still true without the logs.
        }

        return string.Join(' ', found.Take(MostLogs));
    }

    public async Task<string> ReadPortsAsync(
        ActivityExecutionContext context, string waiting, CancellationToken cancellationToken)
    {
        var ports = await FindPortsAsync(context, waiting, cancellationToken);
        var unnamed = ports.Where(port => !waiting.Contains(port.Subject, StringComparison.Ordinal));
        return string.Join(' ', unnamed.Select(port => port.Text));
    }

    public async Task<bool> HasBusyPortAsync(ActivityExecutionContext context, string waiting, CancellationToken cancellationToken) =>
        (await FindPortsAsync(context, waiting, cancellationToken)).Count > 0;

    private async Task<List<BusyEtcdPort>> FindPortsAsync(
        ActivityExecutionContext context, string waiting, CancellationToken cancellationToken)
    {
        if (context.Activity is not NamedClusterActivity step || !NeedsEtcd.IsMatch(waiting))
            return [];

        try
        {
            var plan = await registry.PlanAsync(step.ClusterOf(context), cancellationToken);
            var scope = new ClusterScope(context, plan, cancellationToken);
            var known = (await scope.NodesAsync()).Where(row => row.HostKey is not null).Select(row => row.Name);
            var masters = plan.Masters.Select(master => master.Name).Intersect(known).Intersect(Suspects(plan, waiting));
            var found = await Task.WhenAll(masters.Select(master => BusyEtcdPort.ReadAsync(scope, master)));
            return [.. found.SelectMany(ports => ports)];
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            return [];
        }
    }

    private static bool IsDiagnosed(ActivityExecutionContext context) => context.Activity
        is ConfigureNode or PushManifest or InstallAddOns or JoinEtcd
        or WaitForNode or WaitForEtcdQuorum or WaitForApiServer or WaitForControlPlane or WaitForNodesReady
        or DrainAndUpgradeNode or RebootNode or RelaxWebhooks or UpgradePreflight
        or BeginNodeTurn or WaitForNodeReturn or WaitForCondition or DeleteObjects;

    /// <summary>The nodes that the wait names. Without a name, the control plane is missing.</summary>
    private static IEnumerable<string> Suspects(ClusterPlan plan, string waiting)
    {
        var words = Word.Matches(waiting).Select(word => word.Value);
        var named = words.Intersect(plan.AllNodes.Select(node => node.Name)).ToList();
        return named.Count > 0 ? named : plan.Masters.Select(master => master.Name);
    }

    private static async Task<IReadOnlyList<string>> ReadNodeAsync(ClusterScope scope, string name)
    {
        var memory = await scope.Registry.NodeAsync(scope.Cluster, name, scope.CancellationToken);
        if (memory.HostKey is null)
            return [];

        try
        {
            await using var node = await scope.OpenAsync(name);
            var parts = new StartingParts(scope, node) { IsOfAnyManifest = true };
            var (units, pods) = await ExpectedAsync(scope, node);
            var conditions = await parts.OfUnitsAsync(units);
            foreach (var pod in pods)
                conditions.Add(await parts.OfPodAsync(pod, mayBeStarting: false));

            var found = new List<string>();
            foreach (var problem in conditions.Where(condition => !condition.IsTrue))
                found.Add(await parts.ErrorsAsync(problem, pods));
            if (found.TrueForAll(string.IsNullOrEmpty) && scope.Context.Activity is WaitForNodesReady or WaitForNodeReturn)
                found.Add(await parts.ErrorsAsync(StartingParts.Starting(NodeUnits.Kubelet, ""), pods));

            return [.. found.Where(text => text.Length > 0).Distinct()];
        }
        catch (NodeException)
        {
            return [];
        }
    }

    private static async Task<(List<string> Units, List<StaticPod> Pods)> ExpectedAsync(ClusterScope scope, INode node)
    {
        if (scope.Context.Activity is WaitForNode)
            return ([NodeArtifacts.UnpackUnit], []);

        var desired = await scope.ConfigurationAsync(node.Name);
        var pods = desired.StaticPods.ToList();
        if (desired.Haproxy?.Relay is { } relay
            && await node.InspectAsync([relay.Manifest.Path], scope.CancellationToken) is { Count: > 0 })
            pods.Add(relay);

        return ([.. desired.Units.Select(unit => unit.Name)], pods);
    }
}
