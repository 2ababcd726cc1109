using System.Collections.Concurrent;
using System.ComponentModel;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Masterplan.Lab.Linux;

namespace Masterplan.Real.Watching;

/// <summary>The place from which requests are sent: outside the cluster, or the network of a pod's process.</summary>
internal sealed class Source(string name, int? process = null)
{
    private const string Command = "sleep\086399\0";
    private const int NetworkNamespace = 0x40000000;

    /// <summary>Longer than a node tracks a connection that has ended.</summary>
    private static readonly TimeSpan PortRest = TimeSpan.FromMinutes(3);

    private readonly ConcurrentDictionary<int, DateTimeOffset> _usedPorts = new();

    public static Source Outside { get; } = new("outside");

    public string Name => name;

    public bool Exists => process is not { } id || IsWitness(id);

    public IReadOnlyList<Route> Routes => process is null ? [Route.Ingress, Route.Api] : Enum.GetValues<Route>();

    /// <summary>The witness's pod on a node. Null while it does not run.</summary>
    public static Source? On(LinuxNode node) =>
        node.Processes().Where(IsWitness).Select(id => new Source(node.Machine.Name, id)).FirstOrDefault();

    /// <summary>
    /// A pod's socket gets a port that has rested. Otherwise, the node could take the request for an earlier one,
    /// and send it to the endpoint that a Service had then.
    /// </summary>
    public async Task<Socket> OpenAsync(SocketType type)
    {
        if (process is null)
            return new(AddressFamily.InterNetwork, type, ProtocolType.Unspecified);

        while (true)
        {
            var socket = await CreateInPodAsync(type);
            socket.Bind(new IPEndPoint(IPAddress.Any, 0));
            var (port, now) = (((IPEndPoint)socket.LocalEndPoint!).Port, TimeProvider.System.GetUtcNow());
            if (now - _usedPorts.GetValueOrDefault(port) > PortRest)
            {
                _usedPorts[port] = now;
                return socket;
            }

            socket.Dispose();
        }
    }

    /// <summary>A socket stays in the network in which it was created, so a thread enters the pod's network only for that.</summary>
    private async Task<Socket> CreateInPodAsync(SocketType type)
    {
        using var network = File.OpenHandle($"/proc/{process}/ns/net");
        var created = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() => created.SetResult(CreateIn(network, type))).Start();

        var descriptor = await created.Task;
        return descriptor < 0 ? throw new Win32Exception(-descriptor) : new(new SafeSocketHandle(descriptor, ownsHandle: true));
    }

    /// <summary>Returns the descriptor, or the negated number of the error.</summary>
    private static int CreateIn(SafeHandle network, SocketType type)
    {
        const int CloseOnExec = 0x80000;
        var descriptor = SetNamespace(network, NetworkNamespace) == 0
            ? CreateSocket((int)AddressFamily.InterNetwork, (int)type | CloseOnExec, 0)
            : -1;
        return descriptor < 0 ? -Marshal.GetLastPInvokeError() : descriptor;
    }

    private static bool IsWitness(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/cmdline") == Command;
        }
        catch (IOException)
        {
            return false;
        }
    }

    [DllImport("libc", EntryPoint = "setns", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetNamespace(SafeHandle file, int kind);

    [DllImport("libc", EntryPoint = "socket", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int CreateSocket(int family, int type, int protocol);
}
