using System.IO.Pipelines;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Masterplan.Operations.Setup;

/// <summary>Answers requests of this process without a network, which would take longer to start than most commands run.</summary>
internal sealed class OwnServer : IServer, IHttpRequestBodyDetectionFeature
{
    private Func<IFeatureCollection, Task> _answerAsync = _ => throw new InvalidOperationException("The host has not started.");

    public IFeatureCollection Features { get; } = new FeatureCollection();

    public bool CanHaveBody => true;

    public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull
    {
        _answerAsync = async features =>
        {
            var context = application.CreateContext(features);
            await application.ProcessRequestAsync(context);
            application.DisposeContext(context, null);
        };
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var (address, content, body, answer) = (request.RequestUri!, request.Content ?? new ByteArrayContent([]), new Pipe(),
            new HttpResponseFeature());
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(new HttpRequestFeature
        {
            Method = request.Method.Method,
            Path = Uri.UnescapeDataString(address.AbsolutePath),
            QueryString = address.Query,
            Headers = new HeaderDictionary(
                content.Headers.Concat(request.Headers).ToDictionary(header => header.Key, header => new StringValues([.. header.Value]))),
            Body = await content.ReadAsStreamAsync(cancellationToken),
        });
        features.Set<IHttpRequestBodyDetectionFeature>(this);
        features.Set<IHttpRequestLifetimeFeature>(new HttpRequestLifetimeFeature { RequestAborted = cancellationToken });
        features.Set<IHttpResponseFeature>(answer);
        features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(body.Writer.AsStream(leaveOpen: true)));
        features.Set(this);
        _ = AnswerAsync(features, body.Writer);

        // The headers are complete with the first byte, or with the end of the answer.
        var first = await body.Reader.ReadAsync(CancellationToken.None);
        body.Reader.AdvanceTo(first.Buffer.Start);
        var response = new HttpResponseMessage((HttpStatusCode)answer.StatusCode) { Content = new StreamContent(body.Reader.AsStream()) };
        foreach (var (name, values) in answer.Headers)
        {
            if (!response.Headers.TryAddWithoutValidation(name, values.AsEnumerable()))
                response.Content.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
        }

        return response;
    }

    public void Dispose()
    {
    }

    /// <summary>The pipe pauses the answer until it is read, so a large one needs little memory. Its reader gets any exception.</summary>
    private async Task AnswerAsync(IFeatureCollection features, PipeWriter body)
    {
        try
        {
            await _answerAsync(features);
            await body.CompleteAsync();
        }
        catch (Exception exception)
        {
            await body.CompleteAsync(exception);
        }
    }
}
