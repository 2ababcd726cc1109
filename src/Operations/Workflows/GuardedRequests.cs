using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Operations.Workflows;

/// <summary>Holds users' own activities to the host's rules for addresses. No retry helps against a refusal.</summary>
internal sealed class GuardedRequests(OutboundConnections rules, HttpMessageHandler connection) : DelegatingHandler(connection)
{
    public static GuardedRequests Create(RuntimeOptions options)
    {
        var rules = new OutboundConnections(options.AllowPrivateAddresses);
        var sockets = rules.CreateHandler();

        // Some redirects turn a POST into a GET, which would count as a success.
        sockets.AllowAutoRedirect = false;
        return new(rules, Surroundings.Current.Transport(sockets));
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            rules.Check(request.RequestUri!);
            return await base.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException fault) when (fault.InnerException is ForbiddenAddressException refusal)
        {
            throw refusal;
        }
    }
}
