using System.Net.Sockets;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using CloudEndpoint = Masterplan.Activities.Composition.CloudEndpoint;

namespace Masterplan.Rehearsal.Nodes.Client;

/// <summary>A rehearsal plays every bastion, and never contacts the real one. It checks neither the host key nor the account.</summary>
internal sealed class RehearsalBastions(CloudEndpoint cloud) : IBastions, IDisposable
{
    private readonly HttpClient _http = new(Surroundings.Current.Transport(new SocketsHttpHandler { AllowAutoRedirect = false }));

    /// <summary>A simulation stops a bastion by making this path unreachable.</summary>
    public static string PathOf(string address) => $"/rehearsal/bastions/{address}/login";

    public async Task CheckAsync(Bastion bastion, CancellationToken cancellationToken)
    {
        try
        {
            await _http.GetStringAsync(new Uri(cloud.Address!, PathOf(bastion.Address)), cancellationToken);
        }
        catch (HttpRequestException refusal)
        {
            throw bastion.Silence("Connection refused", refusal);
        }
    }

    public Task EnterAsync(Bastion bastion, CancellationToken cancellationToken) => CheckAsync(bastion, cancellationToken);

    public async Task<Stream> ConnectAsync(Bastion bastion, string host, int port, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(host, port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public void Dispose() => _http.Dispose();
}
