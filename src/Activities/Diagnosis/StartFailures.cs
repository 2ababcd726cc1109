using System.Text.RegularExpressions;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Lifecycle;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Runbooks;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Diagnosis;

/// <summary>
/// Reads the logs of units and static pods that do not run, on the nodes for which a step waits.
/// </summary>
internal sealed class StartFailures(ClusterRegistry registry) : IWaitDiagnosis
{
    private const int MostNodes = 3;
    private const int MostLogs = 3;
    private const string Lines = "40";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly Regex Word = new("[a-z0-9-]+");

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

    private static bool IsDiagnosed(ActivityExecutionContext context) => context.Activity
        is ConfigureNode or PushManifest or InstallAddOns or JoinEtcd
        or WaitForNode or WaitForEtcdQuorum or WaitForApiServer or WaitForControlPlane or WaitForNodesReady
        or DrainAndUpgradeNode or RebootNode or RelaxWebhooks or UpgradePreflight
        or BeginNodeTurn or WaitForNodeReturn;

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
            if (scope.Context.Activity is WaitForNode)
                return await UnitsAsync(scope, node, [NodeArtifacts.UnpackUnit]);

            var desired = await scope.ConfigurationAsync(name);
            var units = await UnitsAsync(scope, node, [.. desired.Units.Select(unit => unit.Name)]);
            var pods = await PodsAsync(scope, node, [.. desired.StaticPods, .. await RelaysAsync(scope, node, desired)]);
            List<string> found = [.. units, .. pods];
            if (found.Count == 0 && scope.Context.Activity is WaitForNodesReady or WaitForNodeReturn)
                found.Add(await JournalAsync(scope, node, NodeUnits.Kubelet, hasEnded: false));

            return [.. found.Where(text => text.Length > 0).Distinct()];
        }
        catch (NodeException)
        {
            return [];
        }
    }

    private static async Task<StaticPod[]> RelaysAsync(ClusterScope scope, INode node, NodeConfiguration desired)
    {
        if (desired.Haproxy?.Relay is not { } relay)
            return [];
        var found = await node.InspectAsync([relay.Manifest.Path], scope.CancellationToken);
        return found.Count > 0 ? [relay] : [];
    }

    private static async Task<IReadOnlyList<string>> UnitsAsync(
        ClusterScope scope, INode node, IReadOnlyList<string> units)
    {
        var result = await node.AskAsync(new(["systemctl", "is-active", .. units]), scope.CancellationToken);
        var states = result.Output.Split('\n');

        var found = new List<string>();
        foreach (var (unit, state) in units.Zip(states))
        {
            if (state != "active")
                found.Add(await JournalAsync(scope, node, unit, hasEnded: state == "failed"));
        }

        return found.FindAll(text => text.Length > 0);
    }

    private static async Task<string> JournalAsync(ClusterScope scope, INode node, string unit, bool hasEnded)
    {
        var command = new NodeCommand("journalctl", "-u", unit, "-n", Lines, "-o", "cat");
        var journal = await node.RunAsync(command, scope.CancellationToken);
        return ErrorLines.Describe(unit, node.Name, journal.Output, hasEnded);
    }

    /// <summary>
    /// If a pod has no container, the kubelet knows why.
    /// An API server can run for minutes without becoming ready.
    /// </summary>
    private static async Task<IReadOnlyList<string>> PodsAsync(
        ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods)
    {
        var list = new NodeCommand(
            "crictl", "ps", "-a", "--label", "io.kubernetes.pod.namespace=kube-system", "-o", "json");
        var listing = await node.RunAsync(list, scope.CancellationToken);
        if (!listing.Succeeded)
            return [];

        var containers = JsonNode.Parse(listing.Output)?["containers"]?.AsArray() ?? [];
        var found = new List<string>();
        foreach (var pod in pods)
        {
            // crictl lists the newest container first.
            var container = containers.FirstOrDefault(one => $"{one?["metadata"]?["name"]}" == pod.Name);
            if (container is null)
            {
                found.Add(await JournalAsync(scope, node, NodeUnits.Kubelet, hasEnded: false));
                continue;
            }

            var hasEnded = $"{container["state"]}" != "CONTAINER_RUNNING";
            if (!hasEnded && !await IsUnreadyApiServerAsync(scope, node, pod))
                continue;

            var readLog = new NodeCommand("crictl", "logs", "--tail", Lines, $"{container["id"]}");
            var log = await node.RunAsync(readLog, scope.CancellationToken);
            found.Add(ErrorLines.Describe(pod.Name, node.Name, $"{log.Output}\n{log.Error}", hasEnded));
        }

        return found.FindAll(text => text.Length > 0);
    }

    private static async Task<bool> IsUnreadyApiServerAsync(ClusterScope scope, INode node, StaticPod pod)
    {
        if (pod.Name != StaticPods.ApiServer)
            return false;

        var api = await scope.ApiServerAsync(node.Name);
        return !await api.IsReadyAsync(scope.CancellationToken);
    }
}
