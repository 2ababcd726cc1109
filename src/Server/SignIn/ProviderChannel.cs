using System.Net.Http.Headers;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Microsoft.AspNetCore.WebUtilities;

namespace Masterplan.Server.SignIn;

/// <summary>Carries every request to the identity provider. It logs Masterplan in, and turns failures into their causes.</summary>
internal sealed class ProviderChannel(IdentityProvider provider, ProviderFaults faults, TimeProvider clock)
    : DelegatingHandler(Surroundings.Current.Transport(new SocketsHttpHandler { UseCookies = false, PooledConnectionLifetime = Reuse }))
{
    private const string SecretField = "client_secret";
    private const int LargestAnswer = 4 * 1024 * 1024;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Reuse = TimeSpan.FromSeconds(30);

    private volatile bool _usesBasic;

    /// <summary>For a provider whose metadata leaves no other way.</summary>
    public void UseBasic() => _usesBasic = true;

    public HttpClient CreateClient() => new(this, disposeHandler: false)
    {
        Timeout = Timeout.InfiniteTimeSpan,
        DefaultRequestHeaders = { UserAgent = { new("Masterplan", null) } },
    };

    /// <summary>Returns any answer, and records nothing. Throws a <see cref="TimeoutException"/> for a silent provider.</summary>
    public async Task<HttpResponseMessage> AskAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            var response = await base.SendAsync(request, either.Token);
            await response.Content.LoadIntoBufferAsync(LargestAnswer, either.Token);
            return response;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"{request.RequestUri!.AbsolutePath} was silent for {Patience.TotalSeconds:0} s");
        }
    }

    public static bool IsFailure(HttpResponseMessage response) => response.StatusCode >= HttpStatusCode.InternalServerError;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var endpoint = request.RequestUri!;
        try
        {
            var isForm = request.Method == HttpMethod.Post;
            var response = isForm ? await PostAsync(request, cancellationToken) : await AskAsync(request, cancellationToken);
            var refusal = response.IsSuccessStatusCode ? null : await RefusalOfAsync(response);
            if (response.StatusCode == HttpStatusCode.TooManyRequests)
                throw faults.ReportLimit(endpoint, response);
            if (IsFailure(response))
                throw faults.Report(endpoint, ProviderFault.Failing, $"{endpoint.AbsolutePath} answers {refusal!.Message}");
            if (isForm && await RefusesClientAsync(response))
                throw faults.Report(endpoint, ProviderFault.RefusesClient, refusal!.Message);

            faults.Clear(endpoint);
            return isForm && refusal is not null ? throw refusal : response;
        }
        catch (TimeoutException silence)
        {
            throw faults.Report(endpoint, ProviderFault.Silent, silence.Message);
        }
        catch (HttpRequestException exception)
        {
            throw faults.Report(endpoint, exception);
        }
    }

    private static async Task<ProviderRefusalException> RefusalOfAsync(HttpResponseMessage response)
    {
        var status = $"{(int)response.StatusCode} {response.ReasonPhrase}".Trim();
        try
        {
            var body = JsonNode.Parse(await response.Content.ReadAsByteArrayAsync()) as JsonObject;
            return new(body?["error"]?.ToString() ?? status, body?["error_description"]?.ToString());
        }
        catch (Exception exception) when (exception is JsonException or ArgumentException or InvalidOperationException)
        {
            return new(status, null);
        }
    }

    private static async Task<bool> RefusesClientAsync(HttpResponseMessage response) => response.StatusCode == HttpStatusCode.Unauthorized
        || (!response.IsSuccessStatusCode && (await RefusalOfAsync(response)).IsAboutClient);

    /// <summary>Authelia and Okta take the secret only in the way that is registered for the client, and offer several.</summary>
    private async Task<HttpResponseMessage> PostAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var form = await request.Content!.ReadAsStringAsync(cancellationToken);
        var usesBasic = _usesBasic;
        var response = await PostAsync(request, form, usesBasic, cancellationToken);
        if (provider.ClientSecret is null || !await RefusesClientAsync(response))
            return response;

        var other = await PostAsync(request, form, !usesBasic, cancellationToken);
        if (await RefusesClientAsync(other))
            return await BothRefusalsAsync(response, other);

        response.Dispose();
        _usesBasic = !usesBasic;
        return other;
    }

    /// <summary>One way is refused for the secret, and the other perhaps only as the wrong way.</summary>
    private static async Task<HttpResponseMessage> BothRefusalsAsync(params HttpResponseMessage[] responses)
    {
        var reasons = await Task.WhenAll(responses.Select(RefusalOfAsync));
        var error = string.Join("; ", reasons.Select(reason => reason.Message).Distinct());
        return new(HttpStatusCode.Unauthorized) { Content = new StringContent(new JsonObject { ["error"] = error }.ToJsonString()) };
    }

    private async Task<HttpResponseMessage> PostAsync(HttpRequestMessage model, string form, bool usesBasic, CancellationToken token)
    {
        var fields = QueryHelpers.ParseQuery(form).ToDictionary(field => field.Key, field => field.Value.ToString());
        using var request = new HttpRequestMessage(HttpMethod.Post, model.RequestUri);
        foreach (var (name, values) in model.Headers)
            request.Headers.TryAddWithoutValidation(name, values);

        fields.Remove(SecretField);
        if (provider.ClientSecret is { } secret)
        {
            if (usesBasic)
                request.Headers.Authorization = BasicOf(secret);
            else
                fields[SecretField] = secret;
        }

        request.Content = new FormUrlEncodedContent(fields);
        return await AskAsync(request, token);
    }

    /// <summary>RFC 6749, 2.3.1 encodes both parts.</summary>
    private AuthenticationHeaderValue BasicOf(string secret) => new("Basic",
        Convert.ToBase64String(Encoding.ASCII.GetBytes($"{Uri.EscapeDataString(provider.ClientId)}:{Uri.EscapeDataString(secret)}")));
}
