namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>The connections of users' own activities to their services.</summary>
internal sealed class OwnConnections(HttpMessageHandler sockets) : IDisposable
{
    /// <summary>Gives the response that a rehearsal has for a step, if any.</summary>
    public Func<ActivityExecutionContext, Task<HttpResponseMessage?>> MockOf { get; init; } =
        _ => Task.FromResult<HttpResponseMessage?>(null);

    public HttpClient CreateClient(ClusterScope scope)
    {
        var connection = new Mocked(sockets, () => MockOf(scope.Context));
        var client = new HttpClient(scope.Preview is null ? connection : new ReadOnlyRequests(connection), disposeHandler: false);
        scope.CancellationToken.Register(client.Dispose);
        return client;
    }

    public void Dispose() => sockets.Dispose();

    private sealed class Mocked(HttpMessageHandler sockets, Func<Task<HttpResponseMessage?>> mock) : DelegatingHandler(sockets)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            await mock() ?? await base.SendAsync(request, cancellationToken);
    }
}
