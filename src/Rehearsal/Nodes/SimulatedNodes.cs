using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Machines;
using Masterplan.Rehearsal.Nodes.Client;
using Masterplan.Rehearsal.Nodes.Commands;
using Microsoft.AspNetCore.Routing;

namespace Masterplan.Rehearsal.Nodes;

internal sealed class SimulatedNodes(
    string stateFolder, Pace pace, LatencyLog latencies, FaultPlan faults, RehearsalAddresses? cloud = null)
    : IMachines, IAsyncDisposable
{
    private readonly ConcurrentDictionary<Guid, SimulatedMachine> _machines = new();

    public World World { get; } = new(stateFolder, pace, latencies, faults) { Cloud = cloud };

    public void MapRoutes(IEndpointRouteBuilder routes) => MapRoutes(routes, filter: null);

    internal void MapRoutes(IEndpointRouteBuilder routes, SshFilter? filter)
    {
        new NodeAccess(At, faults) { Filter = filter }.Map(routes);
        routes.MapPost("/rehearsal/os-update", () => Update());
    }

    /// <summary>Makes all running nodes wait for a reboot, as Flatcar's update-engine does after an update.</summary>
    private IReadOnlyList<string> Update()
    {
        var running = _machines.Values.Where(machine => machine.IsUp).OrderBy(machine => machine.Name, StringComparer.Ordinal).ToList();
        return [.. running.Where(machine => new FlatcarUpdates(machine.Disk).Announce()).Select(machine => machine.Name)];
    }

    public SimulatedMachine? At(string address) => World.Network.At(address);

    public SimulatedMachine? Find(Guid id) => _machines.GetValueOrDefault(id);

    /// <summary>API servers that ran before serve again when this ends, unless they still lack something after a while.</summary>
    public async Task RestoreAsync(IReadOnlyCollection<Machine> running, CancellationToken cancellationToken)
    {
        var restored = running.Select(m => _machines.GetOrAdd(m.Id, _ => new SimulatedMachine(World, m))).ToList();
        foreach (var machine in restored.Where(m => m.State.Phase == MachineState.Phases.Off))
            machine.PowerOn(isDead: false);

        // Until its containers are back, a sound cluster would look broken.
        var containers = restored
            .Where(m => m.IsUp)
            .SelectMany(m => m.State.Look(s => s.Containers.Keys.Select(key => (Machine: m, Name: key.Split('/')[^1])).ToList()))
            .ToList();
        restored.ForEach(m => m.Resume());
        await Task.WhenAny(Task.WhenAll(containers.Select(c => c.Machine.Containers.WhenReady(c.Name))),
            Task.Delay(TimeSpan.FromSeconds(3), World.Pace.Clock, cancellationToken));
    }

    public Task CreateAsync(Machine machine, CancellationToken cancellationToken)
    {
        var known = true;
        var simulated = _machines.GetOrAdd(machine.Id, _ =>
        {
            known = false;
            return new SimulatedMachine(World, machine);
        });
        if (!known && simulated.State.Phase == MachineState.Phases.Off)
            simulated.PowerOn(CannotBoot(machine) || IsStruckDead(machine));
        return Task.CompletedTask;
    }

    public Task StartAsync(Machine machine, CancellationToken cancellationToken)
    {
        var simulated = _machines.GetOrAdd(machine.Id, _ => new SimulatedMachine(World, machine));
        if (simulated.State.Phase is MachineState.Phases.Off)
            simulated.PowerOn(CannotBoot(machine));
        return Task.CompletedTask;
    }

    /// <summary>
    /// The next start builds a stopped machine again, from its disk and the cloud's record.
    /// </summary>
    internal Task UnloadAsync(Guid id) =>
        _machines.TryRemove(id, out var machine) ? machine.Abandon() : Task.CompletedTask;

    public Task StopAsync(Guid id, CancellationToken cancellationToken) => Find(id)?.ShutDown() ?? Task.CompletedTask;

    public async Task RebootAsync(Guid id, CancellationToken cancellationToken)
    {
        if (Find(id) is { } machine && machine.State.Phase != MachineState.Phases.Dead)
            await machine.Reboot();
    }

    public Task AttachAsync(Guid id, string privateAddress, bool isAttached, CancellationToken cancellationToken)
    {
        Find(id)?.Attach(privateAddress, isAttached);
        return Task.CompletedTask;
    }

    public Task CopyVolumeAsync(Guid source, Guid copy, CancellationToken cancellationToken)
    {
        new VolumeFiles(World).Copy(source, copy);
        return Task.CompletedTask;
    }

    public async Task DeleteAsync(Guid id, CancellationToken cancellationToken)
    {
        if (_machines.TryRemove(id, out var machine))
            await machine.Destroy();
        else if (Directory.Exists(SimulatedMachine.FolderOf(World, id)))
            Directory.Delete(SimulatedMachine.FolderOf(World, id), recursive: true);
    }

    /// <summary>Machines keep their state, and nothing writes to their disks any more.</summary>
    public async ValueTask DisposeAsync() => await Task.WhenAll(_machines.Values.Select(machine => machine.Abandon()));

    private bool CannotBoot(Machine machine) => machine.IsUefi && faults.IsOn(FaultNames.LegacyBoot);

    private bool IsStruckDead(Machine machine)
    {
        // A silent first instance is kept. The fault legacy-boot rehearses that.
        if (_machines.Count == 1)
            return false;
        var mark = Path.Combine(World.StateFolder, "dead-node");
        if (!faults.IsOn(FaultNames.DeadNode) || File.Exists(mark) || !faults.Strikes(FaultNames.DeadNode, "instance", 0.4, atMost: 1))
            return false;
        File.WriteAllText(mark, machine.Id.ToString());
        return true;
    }
}
