using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>The connection of a plan. It refuses each request that may change something.</summary>
internal sealed class ReadOnlyRequests(HttpMessageHandler connection) : DelegatingHandler(connection)
{
    /// <summary>For a server that has further requests without an effect.</summary>
    public Func<Uri, bool> IsHarmless { get; init; } = _ => false;

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var address = request.RequestUri!;
        if (request.Method.Method is "GET" or "HEAD" or "OPTIONS" || IsHarmless(address))
            return base.SendAsync(request, cancellationToken);

        // A path or query of a user's own service may contain a secret.
        throw new ChangeInPlanException($"{request.Method} at '{address.Authority}'");
    }
}
