using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Masterplan.Services;

/// <summary>A server's process. It ends with this one, however that ends: a shell before it waits for the end of its input.</summary>
internal sealed class ServerProcess : IAsyncDisposable
{
    /// <summary>RabbitMQ takes 8 s on an idle machine, and 42 s were measured beside ten busy processes.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static int _lastPort = Random.Shared.Next(10_000);
    private readonly Process process;

    private ServerProcess(Process process) => this.process = process;

    public bool HasExited => process.HasExited;

    /// <param name="command">The program and its arguments.</param>
    /// <param name="signal">What ends it well; its whole process group is told.</param>
    /// <param name="environment">More environment.</param>
    public static ServerProcess Start(IEnumerable<string> command, string signal, IReadOnlyDictionary<string, string>? environment = null)
    {
        // Servers are started by their full paths, so the short PATH of ./test does not hide them.
        if (Environment.GetEnvironmentVariable("TESTS_WITHOUT_SYSTEM") is not null)
            throw new InvalidOperationException($"'{string.Join(' ', command)}' needs a Debian package. Give the test the trait Needs=system.");

        var start = new ProcessStartInfo("sh", ["-c", $"setsid \"$@\" </dev/null >/dev/null 2>&1 & server=$!; read -r _; kill -{signal} -$server; wait $server 2>/dev/null", "sh", .. command]) { WorkingDirectory = "/", RedirectStandardInput = true };
        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
            start.Environment[name] = value;
        return new(Process.Start(start)!);
    }

    /// <summary>Counts upwards, because the server of an earlier port may not listen yet.</summary>
    public static int FreePort()
    {
        while (true)
            try
            {
                // Linux gives ports from 32768 on to outgoing connections, which could take one before the server does.
                using var listener = new TcpListener(IPAddress.Any, 20_000 + (Interlocked.Increment(ref _lastPort) % 10_000));
                listener.Start();
                return ((IPEndPoint)listener.LocalEndpoint).Port;
            }
            catch (SocketException)
            {
                // Another server has it.
            }
    }

    /// <summary>Waits until the server answers, or fails if it ends before.</summary>
    public async Task UntilAsync(Func<CancellationToken, Task<bool>> answers, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience);
        while (!await answers(limit.Token))
        {
            if (HasExited)
                throw new InvalidOperationException($"'{string.Join(' ', process.StartInfo.ArgumentList.Skip(3))}' ended before it answered.");
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, limit.Token);
        }
    }

    public Task UntilListeningAsync(int port, CancellationToken cancellationToken) => UntilAsync(async token =>
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, port, token);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        process.StandardInput.Close();
        await process.WaitForExitAsync().WaitAsync(Patience, TimeProvider.System);
        process.Dispose();
    }
}
