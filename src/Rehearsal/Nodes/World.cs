using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Nodes.Etcd;
using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.Rehearsal.Nodes;

internal sealed class World
{
    public World(string stateFolder, Pace pace, LatencyLog latencies, FaultPlan faults)
    {
        StateFolder = stateFolder;
        Pace = pace;
        Latencies = latencies;
        Faults = faults;
        Etcds = new EtcdNetwork(this);
        Network = new Network();
    }

    /// <summary>A user's command has run to its end on a machine. The text is its script, with its values.</summary>
    public event Action<SimulatedMachine, string>? CommandEnded;

    public string StateFolder { get; }

    public RehearsalAddresses? Cloud { get; init; }

    public Pace Pace { get; }

    public LatencyLog Latencies { get; }

    public FaultPlan Faults { get; }

    public EtcdNetwork Etcds { get; }

    public Network Network { get; }

    /// <summary>Of the kubelet, as v1.36.6, or of Flatcar. Pods on a node with such a version reach no other node.</summary>
    public HashSet<string> VersionsThatCutOffPods { get; } = new(StringComparer.Ordinal);

    public DateTimeOffset Now => Pace.Clock.GetUtcNow();

    internal void ReportCommand(SimulatedMachine machine, string script) => CommandEnded?.Invoke(machine, script);

    public Task Impose(string subject, string step, TimeSpan simulated, CancellationToken cancellationToken)
    {
        if (simulated <= TimeSpan.Zero)
            return Task.CompletedTask;
        Latencies.Record(subject, step, simulated);
        return Pace.Wait(simulated, cancellationToken);
    }

    public async Task<bool> Await(Task signal, TimeSpan atMost, CancellationToken cancellationToken)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var first = await Task.WhenAny(signal, Pace.Wait(atMost, enough.Token));
        await enough.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
        return first == signal;
    }
}
