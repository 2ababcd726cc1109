namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>The connections of users' own activities to their services.</summary>
internal sealed class OwnConnections(HttpMessageHandler connection) : IDisposable
{
    public HttpClient CreateClient(ClusterScope scope)
    {
        var client = new HttpClient(scope.Preview is null ? connection : new ReadOnlyRequests(connection), disposeHandler: false);
        scope.CancellationToken.Register(client.Dispose);
        return client;
    }

    public void Dispose() => connection.Dispose();
}
