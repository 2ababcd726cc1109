using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using static Masterplan.Activities.Health.Traffic.TrafficParts;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>Names the node and the part from the pattern of failing paths. A mere consequence of a fault gets no condition.</summary>
internal sealed class TrafficDiagnosis(ClusterPlan plan, TrafficReading reading, PodRestart restart)
{
    private readonly TrafficFaults _describe = new(plan, reading, restart);
    private readonly List<Condition> _faults = [];
    private readonly List<TrafficPath> _failing = WithResult(reading, TrafficPath.Fails);
    private readonly List<TrafficPath> _working = WithResult(reading, TrafficPath.Works);

    public static IEnumerable<Condition> Of(ClusterPlan plan, TrafficReading reading, PodRestart restart) =>
        new TrafficDiagnosis(plan, reading, restart).Judge();

    /// <summary>The sample of real pods has its own controls, and is no part of the pattern.</summary>
    private static List<TrafficPath> WithResult(TrafficReading reading, string result) =>
        [.. reading.Paths.Where(path => path.Result == result && !PodSample.Includes(path))];

    private List<Condition> Judge()
    {
        JudgeNetwork();
        var missed = reading.Paths.Where(path => path.Culprit is not null).GroupBy(CulpritOf);
        _faults.AddRange(missed.Select(paths => _describe.MissedPods(paths.Key, [.. paths])));
        JudgeServices();
        var exhausted = reading.Nodes.Where(node => node.Value.LacksPodAddresses);
        _faults.AddRange(exhausted.Select(node => _describe.NoAddresses(node.Key)));
        _faults.AddRange(Failing(Cni).Select(_describe.NoSandbox));
        _faults.AddRange(Failing(Admission).Select(TrafficFaults.NoAdmission));

        var seen = Unknowns().Concat(Lacking()).Concat(Holding())
            .Where(one => reading.Focus is null || one.Node == reading.Focus);
        return [.. _faults.Concat(seen).DistinctBy(condition => condition.Key)];
    }

    /// <summary>A node's own evidence counts before the pattern, because a path fails at both of its ends.</summary>
    private void JudgeNetwork()
    {
        var open = _failing.FindAll(path => PartOf(path) is NodeToNode or PodNetwork or Mtu);
        var all = open.ToList();
        foreach (var node in reading.Nodes.Keys.Order(StringComparer.Ordinal))
        {
            if (_describe.FromEvidence(node, all.FindAll(path => path.Touches(node))) is not { } fault)
                continue;

            _faults.Add(fault);
            open.RemoveAll(path => path.Touches(node));
        }

        while (Suspect(open) is { } node)
        {
            _faults.Add(_describe.CutOff(node, open.FindAll(path => path.Touches(node))));
            open.RemoveAll(path => path.Touches(node));
        }

        if (open.Count > 0)
            _faults.Add(_describe.CutOff(node: null, open));
    }

    /// <summary>A route or rule that has stopped the packets is better evidence than the other senders' results.</summary>
    private string CulpritOf(TrafficPath path) =>
        Array.Find([path.From, path.To], node => reading.Nodes.GetValueOrDefault(node)?.HasEvidence == true) ?? path.Culprit!;

    /// <summary>The only node that all failures have in common, or else a node that reaches nobody while its peer does.</summary>
    private string? Suspect(List<TrafficPath> open)
    {
        var ends = open.SelectMany(path => new[] { path.From, path.To }).Distinct();
        if (ends.Where(node => open.TrueForAll(path => path.Touches(node))).ToList() is [var common])
            return common;

        // A path that stays on its node needs no second end to blame.
        if (open.Find(path => path.From == path.To) is { } local)
            return local.From;

        var connected = _working.SelectMany(path => new[] { (path.From, path.Kind), (path.To, path.Kind) }).ToHashSet();
        foreach (var path in open)
        {
            var isSourceConnected = connected.Contains((path.From, path.Kind));
            if (isSourceConnected != connected.Contains((path.To, path.Kind)))
                return isSourceConnected ? path.To : path.From;
        }

        return null;
    }

    private void JudgeServices()
    {
        var network = _faults.FindAll(fault => fault.Part != Mtu);
        var cutOff = network.Select(fault => fault.Node).ToHashSet();
        Blame(KubeProxy, path => reading.Nodes.GetValueOrDefault(path.From)?.LacksKubeProxy == true
            || !network.Exists(fault => Explains(fault, path)));

        var servers = _failing.FindAll(path => path.Kind == PathKinds.DnsServer && !cutOff.Contains(path.From));
        if (servers.Count > 0)
            _faults.Add(_describe.DnsServers(servers));

        // The backends of the remaining paths may be on any node.
        if (network.Count > 0)
            return;

        var withoutServices = Failing(KubeProxy).Where(path => path.Kind != PathKinds.Hairpin).Select(path => path.From).ToHashSet();
        if (!_faults.Exists(fault => fault.Part == Mtu))
            Blame(Api, HasServices);
        if (servers.Count == 0)
            Blame(Dns, HasServices);
        Blame(TrafficParts.Ingress, HasServices);

        bool HasServices(TrafficPath path) => !withoutServices.Contains(path.From);
    }

    /// <summary>The Service of the API servers needs no pod network, but may lead to any master.</summary>
    private bool Explains(Condition fault, TrafficPath service)
    {
        if (fault.Part == PodNetwork)
            return fault.Node == service.From && service.Kind is PathKinds.NewEndpoint or PathKinds.Hairpin;
        return fault.Node == service.From || plan.Workers.All(worker => worker.Name != fault.Node);
    }

    /// <summary>A path that works from no node is a fault of the cluster, unless a node has evidence of its own.</summary>
    private void Blame(string part, Func<TrafficPath, bool> counts)
    {
        // If a node fails the path that most programs take, its other paths add nothing.
        var hasWideFault = Failing(part).Any(path => path.Kind == PathKinds.Dns && counts(path));
        foreach (var path in Failing(part).Where(counts).Where(path => !hasWideFault || path.Kind == PathKinds.Dns))
        {
            var isLocal = part == KubeProxy
                || reading.Nodes.GetValueOrDefault(path.From)?.DroppingRules.Count > 0
                || _working.Exists(other => other.Kind == path.Kind);
            _faults.Add(_describe.NoService(isLocal ? path.From : null, path));
        }
    }

    private IEnumerable<TrafficPath> Failing(string part) => _failing.Where(path => PartOf(path) == part);

    /// <summary>One reason gives one finding, however many parts of the node it leaves untested.</summary>
    private IEnumerable<Condition> Unknowns() =>
        from path in reading.Paths
        where path is { IsUnknown: true, Fault: null }
        group SubjectOf(path) with { IsUntestable = path.IsUntestable, SlowNode = path.SlowNode } by ReasonOf(path) into alike
        let first = alike.First().Key
        from subject in alike
        select subject.Unknown(alike.Key) with { ExplainedBy = subject.Key == first ? null : first };

    /// <summary>The finding is that of the program.</summary>
    private IEnumerable<Condition> Lacking() =>
        from path in reading.Paths
        where path.Fault is not null
        select SubjectOf(path).Unknown(ReasonOf(path)).Lacks(path.Fault!);

    private static string ReasonOf(TrafficPath path) => path switch
    {
        { From: "" } => path.Detail,
        { IsUntestable: true } => $"Traffic from '{path.From}' could not be tested. {path.Detail}",
        _ => $"Traffic from '{path.From}' was not tested. {path.Detail}",
    };

    private IEnumerable<Condition> Holding()
    {
        var proofs = _working.FindAll(path => path.Kind != PathKinds.DnsServer);
        var ofCluster = proofs.Select(PartOf).Except([KubeProxy, Cni]).Select(part => Subject(part, node: null));
        var tables = reading.Nodes.Where(node => node.Value.MostConnections > 0 && !node.Value.IsConntrackFull())
            .Select(node => Subject(Conntrack, node.Key))
            .OrderBy(subject => subject.Key, StringComparer.Ordinal);
        return proofs.Select(SubjectOf).Concat(ofCluster).Concat(tables).Select(subject => subject.Holds());
    }
}

internal static class TrafficParts
{
    public const string NodeToNode = "node-network";
    public const string PodNetwork = "pod-network";
    public const string Mtu = "mtu";
    public const string KubeProxy = "kube-proxy";
    public const string Dns = "dns";
    public const string Api = "api";
    public const string Ingress = "ingress";
    public const string Conntrack = "conntrack";
    public const string SourcePorts = "source-ports";
    public const string Admission = "admission";
    public const string Cni = "cni";

    public static string PartOf(TrafficPath path) => NetworkMatrix.Find(path.Kind)?.Part ?? path.Kind switch
    {
        PathKinds.RealPod or PathKinds.OwnPod or PathKinds.EachDns => PodNetwork,
        PathKinds.NewEndpoint => KubeProxy,
        PathKinds.NewPod => Cni,
        _ => Admission,
    };

    public static Condition Subject(string part, string? node) =>
        new(node is null ? $"traffic/{part}" : $"traffic/{part}/{node}", part, node);

    public static Condition SubjectOf(TrafficPath path) => Subject(PartOf(path), path.From.Length > 0 ? path.From : null);
}
