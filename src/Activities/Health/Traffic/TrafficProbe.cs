using System.Collections.Concurrent;
using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>Sends test traffic with one command on each node, and changes nothing.</summary>
internal sealed class TrafficProbe(ClusterScope scope, KubernetesApi api, TrafficTargets targets)
{
    private const int NodesAtOnce = 32;

    /// <summary>Failing tests take four seconds, and much longer on an overloaded node.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(25);

    private readonly ConcurrentDictionary<string, ProbeAnswer> _answers = new(StringComparer.Ordinal);

    public static string Script { get; } = ReadScript();

    private IEnumerable<(TrafficTest Test, TrafficPath Path)> Results =>
        _answers.OrderBy(answer => answer.Key, StringComparer.Ordinal).SelectMany(answer => answer.Value.Paths);

    private bool HasFailures => Results.Any(one => one.Path.Result == TrafficPath.Fails && !PodSample.Includes(one.Path));

    /// <summary>Throws if the API server does not answer. The caller must not hold a connection to a node.</summary>
    public static async Task<TrafficReading> RunAsync(ClusterScope scope, KubernetesApi api, TrafficRequest request)
    {
        var (nodes, focus) = request;
        var tested = nodes.Where(node => focus is null || node.Name() == focus).ToList();
        if (focus is not null && tested.Count == 0)
            return new([ProbePods.PathOf(focus).Unknown("The node is not Ready.")]) { Focus = focus };

        var targets = await TrafficTargets.ReadAsync(scope, api, nodes);
        var probe = new TrafficProbe(scope, api, targets);
        var visits = request.HasVisits ? await Visits.PlanAsync(scope, api, targets, request.Pods) : new();
        var sample = new PodSample(targets, request.Pods is null ? new([], []) : await NetworkPolicies.ReadAsync(scope, api));
        var pings = request.Pods is null ? [] : sample.Choose(request.Pods, Turn.Of(scope.Clock));
        var starts = ProbePods.ReadAsync(scope, api, tested, targets.Probes);
        var sending = focus is null
            ? probe.SendAllAsync(request.HasVisits, [.. visits.Tests, .. pings])
            : probe.FocusAsync(focus);
        await Task.WhenAll(starts, sending);

        // The backend of a webhook may be waiting for the drained node.
        var ofPods = (await starts).Where(path => focus is null || path.Kind != PathKinds.Admission);
        var reading = probe.Read();
        var results = (await probe.ResultsAsync(nodes))
            .Select(result => (result.Test, Path: reading.UnlessBusy(result.Path, probe.WayOf(result.Test))))
            .ToLookup(result => Visits.Includes(result.Path));
        reading = reading with
        {
            Paths = [.. results[false].Select(result => result.Path), .. ofPods],
            Visits = visits.Judge([.. results[true]]),
            Focus = focus,
        };
        return await probe.WithSampleAsync(reading, sample);
    }

    private static string ReadScript()
    {
        using var reader = new StreamReader(typeof(TrafficProbe).Assembly.GetManifestResourceStream("Traffic/probe.sh")!);
        return reader.ReadToEnd();
    }

    private TrafficReading Read() => new([.. Results.Select(result => result.Path)])
    {
        Nodes = _answers.ToDictionary(answer => answer.Key, answer => answer.Value.Network),
    };

    /// <summary>The nodes on which the programs run that answer the test.</summary>
    private IEnumerable<string> WayOf(TrafficTest test) => test.Kind == PathKinds.Api
        ? scope.Plan.Masters.Select(master => master.Name)
        : test.Pods.OfType<V1Pod>().Select(pod => pod.Spec.NodeName);

    /// <summary>If the probe's own pods or CoreDNS fail, the failures of the sample add nothing.</summary>
    private async Task<TrafficReading> WithSampleAsync(TrafficReading reading, PodSample sample)
    {
        var results = Results.Where(result => PodSample.Includes(result.Path)).ToLookup(result => result.Path.Result);
        var working = results[TrafficPath.Works].Select(result => result.Path).DistinctBy(path => (path.From, path.Kind));
        reading = reading with { Paths = [.. reading.Paths, .. working] };
        var isExplained = reading.Paths.Any(path =>
            path is { Result: TrafficPath.Fails, Kind: PathKinds.Node or PathKinds.Pod or PathKinds.DnsServer });
        if (isExplained || !results.Contains(TrafficPath.Fails))
            return reading;

        var second = new TrafficProbe(scope, api, targets);
        await second.SendAsync(sample.SecondRound(results[TrafficPath.Fails].Select(result => result.Test)));
        var lasting = new List<(TrafficTest, TrafficPath)>();
        foreach (var ofPod in second.Results.GroupBy(result => PodSample.TargetOf(result.Test)))
        {
            if (await StillRunsAsync(ofPod.Key))
                lasting.AddRange(ofPod);
        }

        var repeated = second.Read();
        var failures = PodSample.Judge(lasting).Select(path => repeated.UnlessBusy(path));
        return reading with { Paths = [.. reading.Paths, .. failures] };
    }

    private async Task<bool> StillRunsAsync(V1Pod pod)
    {
        var path = ApiPath.List<V1Pod>(pod.Namespace()).WithFields($"metadata.name={pod.Name()}");
        var found = await api.ExtractAsync(path, PodList.Of, scope.CancellationToken);
        return found.Exists(live => live.Uid() == pod.Uid() && live.Status.PodIP == pod.Status.PodIP && PodSample.HasNetwork(live));
    }

    private async Task SendAllAsync(bool isWholeMatrix, List<TrafficTest> others)
    {
        var service = isWholeMatrix && targets.Probes.Count > 0 ? await ProbePods.ServiceAsync(scope, api) : null;
        var matrix = new NetworkMatrix(scope.Plan, targets) { ProbeService = service };
        var own = targets.Nodes.SelectMany(node => isWholeMatrix ? matrix.AllTestsOf(node) : matrix.GateTestsOf(node));
        await SendAsync(own.Concat(others));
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
        IEnumerable<TrafficTest> TestsOf(string node) => new NetworkMatrix(scope.Plan, targets).GateTestsOf(node).Where(targets.HasBackend);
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
    private async Task<List<(TrafficTest Test, TrafficPath Path)>> ResultsAsync(IReadOnlyList<V1Node> nodes)
    {
        var results = Results.Where(result => !PodSample.Includes(result.Path)).ToList();
        if (!HasFailures && !results.Exists(result => result.Path.IsUntestable))
            return results;

        var remaining = (await TrafficTargets.ReadAsync(scope, api, nodes)).Pods.Select(pod => pod.Uid()).ToHashSet();
        var policies = await NetworkPolicies.ReadAsync(scope, api);
        var working = results.Where(one => one.Path.Result == TrafficPath.Works).Select(one => one.Test);
        return results.ConvertAll(result => (result.Test, Excuse(result.Test, result.Path)));

        TrafficPath Excuse(TrafficTest test, TrafficPath path)
        {
            var hasError = path is { Result: TrafficPath.Fails } or { IsUntestable: true, Fault: null };
            var ended = test.Pods.OfType<V1Pod>().FirstOrDefault(pod => !remaining.Contains(pod.Uid()));
            if (hasError && ended is not null)
                return path.Skipped($"The pod '{ended.Name()}' ended during the test.");

            // The ingress controller gives these answers without asking a backend.
            if (path.Result != TrafficPath.Fails || path.Detail is "status 403" or "status 404")
                return path;

            var destination = NetworkMatrix.Find(path.Kind)?.To;
            var usesService = destination is Destination.DnsService or Destination.IngressPort || Visits.Includes(path);
            if (usesService && targets.HasAbsentBackend)
                return path.Skipped("A backend is on a node that does not answer.");
            if (path.Kind is PathKinds.Ingress or UsageKinds.Route && targets.AwaitsIngress(test.From, scope.Clock.GetUnshiftedNow()))
                return path.Skipped("Its ingress controller is starting.");

            return policies.FindCause(test, working) is { } policy
                ? path.Skipped($"The test fails, but the network policy '{policy}' may forbid it.")
                : path;
        }
    }
}

/// <param name="Nodes">The Ready nodes that answer over SSH.</param>
/// <param name="Focus">The only node to test. Null for all.</param>
internal sealed record TrafficRequest(IReadOnlyList<V1Node> Nodes, string? Focus)
{
    public bool HasVisits { get; init; }

    /// <summary>All pods of the cluster, of which a sample is pinged. Null for no sample.</summary>
    public IReadOnlyList<V1Pod>? Pods { get; init; }
}

internal static class Turn
{
    /// <summary>With a prime, readings at a regular interval do not return to the same few samples.</summary>
    private const int Cycle = 9973;

    /// <summary>A number that chooses another sample at each reading.</summary>
    public static int Of(TimeProvider clock) => (int)(clock.GetUtcNow().ToUnixTimeMilliseconds() % Cycle);
}
