using Polly;
using Polly.Timeout;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Ends a request that gets no answer, with an error that names the server.</summary>
internal sealed class AnswerDeadline(string subject, HttpMessageHandler connection, TimeProvider clock) : DelegatingHandler(connection)
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly ResiliencePipeline _limit = new ResiliencePipelineBuilder { TimeProvider = clock }.AddTimeout(Limit).Build();

    /// <summary>The client's own timeout covers the content of an answer, unless the caller reads it as a stream.</summary>
    public static HttpClient Client(string subject, HttpMessageHandler connection, TimeProvider clock) =>
        new(new AnswerDeadline(subject, connection, clock)) { Timeout = 1.5 * Limit };

    public static HttpClient Client(string subject, HttpMessageHandler sockets) =>
        Client(subject, Surroundings.Current.Transport(sockets), Surroundings.Current.Clock);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await _limit.ExecuteAsync(async token => await base.SendAsync(request, token), cancellationToken);
        }
        catch (TimeoutRejectedException exception)
        {
            throw Silence($"did not answer within {Limit.TotalSeconds:0} s", exception);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw Silence("accepted no connection", exception);
        }

        HttpRequestException Silence(string fault, Exception cause) =>
            new($"{subject} at '{request.RequestUri?.Authority}' {fault}.", cause);
    }
}
