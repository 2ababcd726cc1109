using System.Net;
using System.Net.Sockets;

namespace Masterplan.Real.Harness;

/// <summary>A company's proxy, which refuses tunnels to the port of an API server. The lab needs no other tunnel.</summary>
internal sealed class RefusingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public RefusingProxy()
    {
        _listener.Start();
        _ = RefuseAsync();
    }

    public string Address => $"http://{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    /// <summary>Ends with the listener.</summary>
    private async Task RefuseAsync()
    {
        while (true)
        {
            using var client = await _listener.AcceptSocketAsync();
            await client.ReceiveAsync(new byte[4096]);
            await client.SendAsync("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
        }
    }
}
