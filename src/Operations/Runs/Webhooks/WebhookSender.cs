using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Operations.Runs.Webhooks;

internal sealed class WebhookSender : IWebhookSender, IDisposable
{
    private static readonly string Version = typeof(WebhookSender).Assembly.GetName().Version!.ToString(3);
    private readonly OutboundConnections _connections;
    private readonly HttpClient _client;

    public WebhookSender(RuntimeOptions options)
    {
        _connections = new OutboundConnections(options.AllowPrivateAddresses);
        var handler = _connections.CreateHandler();
        // Some redirects turn a POST into a GET, which would count as a success.
        handler.AllowAutoRedirect = false;
        _client = new HttpClient(Surroundings.Current.Transport(handler)) { Timeout = Timeout.InfiniteTimeSpan };
    }

    public async Task SendAsync(Uri url, string key, string body, CancellationToken cancellationToken)
    {
        _connections.Check(url);
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        using var request = new HttpRequestMessage(HttpMethod.Post, url) { Content = content };
        request.Headers.Add("Idempotency-Key", key);
        request.Headers.UserAgent.Add(new("Masterplan", Version));
        using var answer = await AnswerAsync(request, cancellationToken);
        if (!answer.IsSuccessStatusCode)
            throw new HttpRequestException($"The webhook at '{url.Host}' answered {(int)answer.StatusCode} {answer.ReasonPhrase}; "
                + "it is to answer 2xx. See its log, then retry the step.", null, answer.StatusCode);
    }

    public void Dispose() => _client.Dispose();

    private async Task<HttpResponseMessage> AnswerAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        }
        catch (HttpRequestException exception) when (exception.InnerException is ForbiddenAddressException forbidden)
        {
            throw forbidden;
        }
        catch (HttpRequestException exception)
        {
            throw new HttpRequestException(
                $"The webhook at '{request.RequestUri!.Host}' could not be reached: {exception.Message}.", exception);
        }
    }
}

internal sealed class WebhookAddress(RuntimeOptions options)
{
    private const string Path = "webhook";
    private const int Longest = 2_000;

    public IReadOnlyList<ConfigurationFault> Faults(string text)
    {
        if (text.Length == 0)
            return [];
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https") || text.Length > Longest)
            return [new(Path, $"'{(text.Length > 100 ? text[..100] + "…" : text)}' is not an http or https address of at "
                + $"most {Longest:N0} characters, as https://example.org/hooks/clusters.")];
        var faults = new List<ConfigurationFault>();
        if (url.UserInfo.Length > 0)
            faults.Add(
                new(Path, $"The address at '{url.Host}' holds a user or a password, which the run would store. Leave them out."));
        try
        {
            new OutboundConnections(options.AllowPrivateAddresses).Check(url);
        }
        catch (ForbiddenAddressException forbidden)
        {
            faults.Add(new(Path, forbidden.Message));
        }

        return faults;
    }
}
