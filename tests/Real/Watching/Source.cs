using System.ComponentModel;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Masterplan.Lab.Linux;

namespace Masterplan.Real.Watching;

/// <summary>The place from which requests are sent: outside the cluster, or the network of a pod's process.</summary>
internal sealed record Source(string Name, int? Process = null)
{
    private const string Command = "sleep\086399\0";
    private const int NetworkNamespace = 0x40000000;

    public static Source Outside { get; } = new("outside");

    public bool Exists => Process is not { } process || IsWitness(process);

    public IReadOnlyList<Route> Routes => Process is null ? [Route.Ingress, Route.Api] : Enum.GetValues<Route>();

    /// <summary>The witness's pod on a node. Null while it does not run.</summary>
    public static Source? On(LinuxNode node) =>
        node.Processes().Where(IsWitness).Select(process => new Source(node.Machine.Name, process)).FirstOrDefault();

    /// <summary>A socket stays in the network in which it was created, so a thread enters the pod's network only for that.</summary>
    public async Task<Socket> OpenAsync(SocketType type)
    {
        if (Process is null)
            return new(AddressFamily.InterNetwork, type, ProtocolType.Unspecified);

        using var network = File.OpenHandle($"/proc/{Process}/ns/net");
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
