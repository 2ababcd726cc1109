using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http.Features;

namespace Masterplan.Rehearsal.Virtual;

/// <summary>HTTP between virtual processes. It opens no socket and resolves no name. An address is HOST:PORT, or a socket's path.</summary>
internal sealed class MemoryNetwork
{
    /// <summary>Of each direction. A process can therefore be killed between a request's effect and its answer.</summary>
    internal static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(2);

    private readonly Dictionary<string, MemoryListener> _listeners = new(StringComparer.Ordinal);
    private readonly List<MemoryExchange> _open = [];

    /// <summary>The addresses behind one that forwards connections, in the order in which they are tried.</summary>
    public Func<string, IEnumerable<string>> Forwards { get; set; } = _ => [];

    /// <summary>Answers for addresses at which nothing listens. Without it, they refuse the connection.</summary>
    public Func<string, MemoryListener?> Elsewhere { get; set; } = _ => null;

    /// <summary>Addresses that refuse connections, although something listens there.</summary>
    public HashSet<string> Unreachable { get; } = new(StringComparer.Ordinal);

    /// <summary>Requests whose path begins with one of these are refused. The cloud and the nodes share an address.</summary>
    public HashSet<string> UnreachablePaths { get; } = new(StringComparer.Ordinal);

    /// <summary>Delays a request that was sent. It takes effect afterwards, even if its client has given up.</summary>
    public Func<HttpRequestMessage, Task> InTransit { get; set; } = _ => Task.CompletedTask;

    /// <summary>An answer that a request gets in place of its server's. Null lets the request through.</summary>
    public Func<HttpRequestMessage, HttpResponseMessage?> Substitute { get; set; } = _ => null;

    public bool IsQuiet => _open.Count == 0;

    public static string AddressOf(Uri url) => $"{url.Host}:{url.Port}";

    /// <summary>The handler runs in the caller's virtual process.</summary>
    public MemoryListener Listen(string address, RequestDelegate handler, X509Certificate2? certificate = null) =>
        Serve(address, features => handler(new DefaultHttpContext(features)), certificate);

    public MemoryListener? Find(string address)
    {
        if (Unreachable.Contains(address))
            return null;
        if (_listeners.TryGetValue(address, out var listener))
            return listener;
        return Forwards(address).Select(_listeners.GetValueOrDefault).FirstOrDefault(found => found is not null) ?? Elsewhere(address);
    }

    internal MemoryListener Serve(string address, Func<IFeatureCollection, Task> serve, X509Certificate2? certificate = null)
    {
        var listener = new MemoryListener(this, address, serve, certificate);
        return _listeners.TryAdd(address, listener) ? listener
            : throw new IOException($"'{address}' is in use.", new SocketException((int)SocketError.AddressAlreadyInUse));
    }

    internal bool IsServing(MemoryListener listener) => _open.Exists(exchange => exchange.Listener == listener);

    /// <summary>Requests that have begun continue.</summary>
    internal void Refuse(MemoryListener listener)
    {
        if (_listeners.GetValueOrDefault(listener.Address) == listener)
            _listeners.Remove(listener.Address);
    }

    internal void Close(MemoryListener listener)
    {
        Refuse(listener);
        _open.FindAll(exchange => exchange.Listener == listener).ForEach(exchange => exchange.Abort());
    }

    internal void Disconnect(VirtualProcess process)
    {
        foreach (var listener in _listeners.Values.Where(listener => listener.Owner == process).ToList())
            Close(listener);
        _open.FindAll(exchange => exchange.Client == process || exchange.Listener.Owner == process).ForEach(exchange => exchange.Abort());
    }

    internal void Begin(MemoryExchange exchange) => _open.Add(exchange);

    internal void End(MemoryExchange exchange) => _open.Remove(exchange);
}

internal sealed class MemoryListener : IDisposable
{
    private readonly MemoryNetwork _network;
    private readonly Func<IFeatureCollection, Task> _serve;
    private readonly ExecutionContext _context = ExecutionContext.Capture()!;

    internal MemoryListener(MemoryNetwork network, string address, Func<IFeatureCollection, Task> serve, X509Certificate2? certificate) =>
        (_network, Address, _serve, Certificate) = (network, address, serve, certificate);

    public string Address { get; }

    public bool IsSocketFile => Path.IsPathRooted(Address);

    internal X509Certificate2? Certificate { get; }

    internal VirtualProcess? Owner { get; } = VirtualProcess.Running;

    public void Dispose() => _network.Close(this);

    /// <summary>The server must not inherit the settings and the process of its client.</summary>
    internal Task ServeAsync(IFeatureCollection features)
    {
        var serving = Task.CompletedTask;
        ExecutionContext.Run(_context, _ => serving = _serve(features), null);
        return serving;
    }
}
