namespace Masterplan.Rehearsal.Nodes.Processes;

internal sealed class Network
{
    private readonly ConcurrentDictionary<string, SimulatedMachine> _machines = new(StringComparer.Ordinal);

    public Signal Changed { get; } = new();

    /// <summary>Whether security groups let the first instance reach the second, with this protocol and port.</summary>
    internal Func<Guid, Guid, string, int, bool> Admits { get; set; } = (_, _, _, _) => true;

    /// <summary>The ADDRESS:PORT of each instance behind that of an elastic IP.</summary>
    internal Func<string, IEnumerable<string>> Forwards { get; set; } = _ => [];

    public void Join(SimulatedMachine machine)
    {
        foreach (var address in machine.Addresses)
            _machines[address] = machine;
    }

    public void Leave(SimulatedMachine machine)
    {
        foreach (var address in machine.Addresses)
            Leave(machine, address);
    }

    public void Leave(SimulatedMachine machine, string address)
    {
        _machines.TryRemove(new KeyValuePair<string, SimulatedMachine>(address, machine));
        Changed.Raise();
    }

    public SimulatedMachine? At(string address) => _machines.GetValueOrDefault(address);

    public T? Connect<T>(SimulatedMachine from, string host, int port)
        where T : class
    {
        var machine = host is "127.0.0.1" or "localhost" or "::1" or "[::1]" || host == from.Name ? from : At(host);
        if (machine is not { IsUp: true } || machine.Ports.ListenerAt(host, port) is not { } listener)
            return null;
        return listener.Service switch
        {
            T service => service,
            Pods.HaproxyProgram proxy => proxy.Config.Backends(port).Select(b => Connect<T>(machine, b.Host, b.Port))
                .FirstOrDefault(s => s is not null),
            _ => null,
        };
    }
}

/// <summary>A port stays taken until its process has ended.</summary>
internal sealed class PortTable(Signal changed)
{
    private readonly Lock _gate = new();
    private readonly List<Listener> _listeners = [];

    public IReadOnlyList<Listener> All
    {
        get
        {
            lock (_gate)
                return [.. _listeners.OrderBy(l => l.Port)];
        }
    }

    public Listener Bind(string host, int port, string process, int pid, object? service = null)
    {
        lock (_gate)
        {
            // haproxy binds with SO_REUSEPORT.
            var rivals = _listeners.Where(l => (l.Service, service) is not (Pods.HaproxyProgram, Pods.HaproxyProgram));
            if (rivals.Any(l => l.Port == port && (l.Host == host || IsAny(l.Host) || IsAny(host))))
                throw new RefusalException($"listen tcp {host}:{port}: bind: address already in use");
            var listener = new Listener(this, host, port, process, pid, service);
            _listeners.Add(listener);
            changed.Raise();
            return listener;
        }
    }

    public Listener? ListenerAt(string host, int port)
    {
        lock (_gate)
            return _listeners.Find(l => l.Port == port && (IsAny(l.Host) || l.Host == host || host == "localhost"));
    }

    public void Clear()
    {
        lock (_gate)
            _listeners.Clear();

        changed.Raise();
    }

    private static bool IsAny(string host) => host is "0.0.0.0" or "::" or "[::]" or "*" or "";

    private void Release(Listener listener)
    {
        lock (_gate)
            _listeners.Remove(listener);

        changed.Raise();
    }

    public sealed record Listener(PortTable Table, string Host, int Port, string Process, int Pid, object? Service) : IDisposable
    {
        public void Dispose() => Table.Release(this);
    }
}

internal sealed class Signal
{
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes at the next <see cref="Raise"/>. Take it before checking a condition, so that no change is missed.</summary>
    public Task Next => Volatile.Read(ref _next).Task;

    public void Raise() =>
        Interlocked.Exchange(ref _next, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).TrySetResult();
}
