using System.Collections.Concurrent;
using k8s.Models;
using Masterplan.Activities.AddOns;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>Sends test traffic with one command on each node, and changes nothing.</summary>
internal sealed class TrafficProbe(ClusterScope scope, KubernetesApi api, TrafficTargets targets)
{
    private const int NodesAtOnce = 32;

    /// <summary>Failing tests take four seconds, and much longer on an overloaded node.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(25);

    private readonly ConcurrentDictionary<string, ProbeAnswer> _answers = new(StringComparer.Ordinal);

    public static string Script { get; } = ReadScript();

    private bool HasFailures => _answers.Values.Any(answer => answer.Paths.Any(one => one.Path.Result == TrafficPath.Fails));

    /// <summary>Throws if the API server does not answer. The caller must not hold a connection to a node.</summary>
    public static async Task<TrafficReading> RunAsync(
        ClusterScope scope, KubernetesApi api, IReadOnlyList<V1Node> nodes, string? focus = null)
    {
        var tested = nodes.Where(node => focus is null || node.Name() == focus).ToList();
        if (focus is not null && tested.Count == 0)
            return new([ProbePods.PathOf(focus).Unknown("The node is not Ready.")]) { Focus = focus };

        var targets = await TrafficTargets.ReadAsync(scope, api, nodes);
        var probe = new TrafficProbe(scope, api, targets);
        var starts = ProbePods.ReadAsync(scope, api, tested, targets.Probes);
        var sending = focus is null
            ? probe.SendAsync(targets.Nodes.SelectMany(targets.TestsOf))
            : probe.FocusAsync(focus);
        await Task.WhenAll(starts, sending);

        // The backend of a webhook may be waiting for the drained node.
        var ofPods = (await starts).Where(path => focus is null || path.Kind != PathKinds.Admission);
        return new([.. await probe.PathsAsync(nodes), .. ofPods])
        {
            Nodes = probe._answers.ToDictionary(answer => answer.Key, answer => answer.Value.Network),
            Focus = focus,
        };
    }

    private static string ReadScript()
    {
        using var reader = new StreamReader(typeof(TrafficProbe).Assembly.GetManifestResourceStream("Traffic/probe.sh")!);
        return reader.ReadToEnd();
    }

    /// <summary>Only after a failure do other nodes run all their tests, to show whose fault it is.</summary>
    private async Task FocusAsync(string focus)
    {
        var own = TestsOf(focus).ToList();
        var pod = targets.PodOn(focus);
        if (targets.Probes.Contains(pod) && await ProbePods.ServiceAsync(scope, api) is { } address)
            own.Add(new(focus, TrafficProbeAddOn.Id, PathKinds.NewEndpoint, address, pod));

        var inbound = targets.NextTo(focus).SelectMany(TestsOf).Where(test => test.To == focus);
        await SendAsync(own.Concat(inbound));
        if (!HasFailures)
            return;

        var others = own.Select(test => test.To).Intersect(targets.Nodes).Concat(targets.Backends).Except([focus]);
        await SendAsync(own.Concat(others.SelectMany(TestsOf)));

        // An add-on may have no pod until the drained node takes pods again.
        IEnumerable<TrafficTest> TestsOf(string node) => targets.TestsOf(node).Where(targets.HasBackend);
    }

    private async Task SendAsync(IEnumerable<TrafficTest> tests)
    {
        using var turns = new SemaphoreSlim(NodesAtOnce);
        await Task.WhenAll(tests.GroupBy(test => test.From).Select(async ofNode =>
        {
            await turns.WaitAsync(scope.CancellationToken);
            try
            {
                _answers[ofNode.Key] = await AskAsync(ofNode.Key, [.. ofNode]);
            }
            finally
            {
                turns.Release();
            }
        }));
    }

    private async Task<ProbeAnswer> AskAsync(string name, List<TrafficTest> tests)
    {
        var pod = targets.PodOn(name);
        string[] command =
        [
            "bash", "-s", TrafficProbeAddOn.Id, targets.AddressOf(name), pod?.Uid() ?? "", pod?.Status.PodIP ?? "",
            $"kubernetes.default.svc.{scope.Plan.Spec.Kubernetes.ClusterDomain}", .. tests.Select(test => test.Argument),
        ];

        using var late = new CancellationTokenSource(Patience, scope.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
        try
        {
            await using var node = await scope.Until(either.Token).OpenAsync(name);
            return new(tests, await node.RunAsync(new(command, Script), either.Token));
        }
        catch (Exception exception) when (exception is MasterplanException or OperationCanceledException)
        {
            scope.CancellationToken.ThrowIfCancellationRequested();
            return new(tests, result: null);
        }
    }

    /// <summary>A failure does not count if one of its pods has ended meanwhile, or if a policy may be its cause.</summary>
    private async Task<IEnumerable<TrafficPath>> PathsAsync(IReadOnlyList<V1Node> nodes)
    {
        var results = _answers.OrderBy(answer => answer.Key, StringComparer.Ordinal).SelectMany(answer => answer.Value.Paths);
        if (!HasFailures && !results.Any(result => result.Path.IsUntestable))
            return results.Select(result => result.Path);

        var remaining = (await TrafficTargets.ReadAsync(scope, api, nodes)).Pods.Select(pod => pod.Uid()).ToHashSet();
        var guarded = await GuardedPodsAsync();
        return results.Select(result => Excuse(result.Path, [.. result.Test.Pods.OfType<V1Pod>()]));

        TrafficPath Excuse(TrafficPath path, List<V1Pod> pods)
        {
            var hasError = path is { Result: TrafficPath.Fails } or { IsUntestable: true, Fault: null };
            if (hasError && pods.Find(pod => !remaining.Contains(pod.Uid())) is { } ended)
                return path.Skipped($"The pod '{ended.Name()}' ended during the test.");
            if (path.Result != TrafficPath.Fails)
                return path;
            if (path.Kind is PathKinds.Dns or PathKinds.Ingress && targets.HasAbsentBackend)
                return path.Skipped("A backend is on a node that does not answer.");

            // No policy keeps a node from its own pods.
            var isLocal = path.Kind is PathKinds.DnsServer or PathKinds.NewEndpoint;
            if (!isLocal && pods.Find(guarded.Contains) is { } selected)
                return path.Skipped($"A network policy applies to the pod '{selected.Name()}'.");
            return path;
        }
    }

    private async Task<HashSet<V1Pod>> GuardedPodsAsync()
    {
        var (spec, token) = (scope.Plan.Spec, scope.CancellationToken);
        var isCilium = !spec.Network.IsFlannel();
        if (isCilium && await ExistsAsync("ciliumclusterwidenetworkpolicies"))
            return [.. targets.Pods];

        var guarded = new HashSet<V1Pod>();
        foreach (var pods in targets.Pods.GroupBy(pod => pod.Namespace()))
        {
            if (isCilium && await ExistsAsync($"namespaces/{pods.Key}/ciliumnetworkpolicies"))
                guarded.UnionWith(pods);

            var policies = await api.ItemsAsync($"/apis/networking.k8s.io/v1/namespaces/{pods.Key}/networkpolicies", token);
            foreach (var selector in policies.Select(policy => policy["spec"]?["podSelector"]))
                guarded.UnionWith(pods.Where(pod => VitalWrites.SelectsLabels(selector, pod.Metadata.Labels)));
        }

        return guarded;

        async Task<bool> ExistsAsync(string kind) => (await api.ItemsAsync($"/apis/cilium.io/v2/{kind}?limit=1", token)).Count > 0;
    }
}
