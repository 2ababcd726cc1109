namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Ends a request that gets no answer, with an error that names the server.</summary>
internal sealed class AnswerDeadline(string subject, HttpMessageHandler connection, TimeProvider clock) : DelegatingHandler(connection)
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>The client's own timeout covers the content of an answer, unless the caller reads it as a stream.</summary>
    public static HttpClient Client(string subject, HttpMessageHandler connection, TimeProvider clock) =>
        new(new AnswerDeadline(subject, connection, clock)) { Timeout = 1.5 * Limit };

    public static HttpClient Client(string subject, HttpMessageHandler sockets) =>
        Client(subject, Surroundings.Current.Transport(sockets), Surroundings.Current.Clock);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Limit, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return await base.SendAsync(request, either.Token);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            var fault = limit.IsCancellationRequested ? $"did not answer within {Limit.TotalSeconds:0} s" : "accepted no connection";
            throw new HttpRequestException($"{subject} at '{request.RequestUri?.Authority}' {fault}.", exception);
        }
    }
}
