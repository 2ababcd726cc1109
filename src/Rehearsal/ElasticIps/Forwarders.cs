using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Rehearsal.ElasticIps;

internal sealed class Forwarders(
    CloudState state, OperationQueue queue, Pace pace, RehearsalOptions options, ILogger<Forwarders> log) : IDisposable
{
    private readonly Pace _pace = options.ChecksHealthInRealTime ? new(1, pace.Clock) : pace;
    private readonly Lock _gate = new();
    private readonly Dictionary<Guid, Forwarder> _forwarders = [];

    internal void Start()
    {
        if (VirtualProcess.Running is { } process)
        {
            process.Network.Forwards = TargetsOf;
            return;
        }

        queue.Changed += Refresh;
        Refresh();
    }

    /// <summary>On a virtual clock, health checks would never let the rehearsal rest. The network tries each target instead.</summary>
    internal IEnumerable<string> TargetsOf(string address) =>
        from spec in Specs()
        where address == $"{spec.Address}:{spec.Check.Port}"
        from target in spec.Targets
        where target.IsOpen
        select $"{target.Address}:{spec.Check.Port}";

    private void Refresh()
    {
        lock (_gate)
        {
            var specs = Specs().ToDictionary(s => s.Id);
            foreach (var (id, forwarder) in _forwarders.Where(f => !specs.TryGetValue(f.Key, out var s) || !f.Value.Serves(s)).ToList())
            {
                _forwarders.Remove(id);
                forwarder.Dispose();
            }

            foreach (var spec in specs.Values)
                if (Find(spec) is { } forwarder)
                    forwarder.Update(spec);
        }
    }

    public void Dispose()
    {
        queue.Changed -= Refresh;
        lock (_gate)
        {
            foreach (var forwarder in _forwarders.Values)
                forwarder.Dispose();
            _forwarders.Clear();
        }
    }

    private Forwarder? Find(ForwarderSpec spec)
    {
        if (_forwarders.TryGetValue(spec.Id, out var forwarder))
            return forwarder;
        try
        {
            return _forwarders[spec.Id] = Forwarder.Start(spec, _pace, log);
        }
        catch (System.Net.Sockets.SocketException e)
        {
            log.LogError(e, "Elastic IP {Address} cannot listen on port {Port}", spec.Address, spec.Check.Port);
            return null;
        }
    }

    private List<ForwarderSpec> Specs()
    {
        lock (state.Gate)
        {
            return
            [
                .. state.ElasticIps.All.Where(e => e.HealthCheck is not null)
                    .Select(e => new ForwarderSpec(e.Id, e.Address, e.HealthCheck!, [.. Targets(e.Id, e.HealthCheck!.Port)])),
            ];
        }
    }

    private IEnumerable<ForwarderTarget> Targets(Guid elasticIp, int port) => state.Instances.All
        .Where(i => i.State is InstanceStates.Running or InstanceStates.Rebooting && i.ElasticIps.Contains(elasticIp))
        .Select(i => new ForwarderTarget(i.Id, i.Address,
            Admits(i.SecurityGroups.Select(state.SecurityGroups.Find).OfType<SecurityGroupRecord>(), port)));

    /// <summary>Loopback has no outside addresses, so any rule that names a network admits traffic.</summary>
    private static bool Admits(IEnumerable<SecurityGroupRecord> groups, int port) =>
        groups.SelectMany(g => g.Rules).Any(r =>
            r is { FlowDirection: "ingress", Network: not null }
            && (r.Protocol == "all" || (r.Protocol == "tcp" && r.StartPort <= port && port <= r.EndPort)));
}
