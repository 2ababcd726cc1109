using System.Net.Sockets;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Connections;

internal static class PortProbe
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    public static async Task<PortState> RunAsync(
        string address, int port, CancellationToken cancellationToken)
    {
        using var client = new TcpClient();
        try
        {
            var connecting = client.ConnectAsync(address, port, cancellationToken).AsTask();
            await connecting.WaitAsync(Patience, Surroundings.Current.Clock, cancellationToken);
            return PortState.Open;
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            return exception is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
                ? PortState.Refused
                : PortState.Silent;
        }
    }
}
