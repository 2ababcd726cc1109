using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes;

/// <summary>Sends requests through a bastion, with the same TLS checks. A dead bastion never passes for a dead API server.</summary>
internal sealed class BastionRoute(HttpMessageHandler connection, Bastion bastion, IBastions bastions) : DelegatingHandler(connection)
{
    public static BastionRoute Of(SocketsHttpHandler sockets, Bastion bastion, IBastions bastions)
    {
        sockets.ConnectCallback = async (request, token) =>
            await bastions.ConnectAsync(bastion, request.DnsEndPoint.Host, request.DnsEndPoint.Port, token);
        return new(Surroundings.Current.Transport(sockets), bastion, bastions);
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            await bastions.EnterAsync(bastion, cancellationToken);
            return await base.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException wrapped) when (wrapped.InnerException is RouteException fault)
        {
            throw fault;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            await bastions.BlameAsync(bastion);
            throw;
        }
    }
}
