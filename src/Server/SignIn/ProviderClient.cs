using Masterplan.Operations.Access;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Masterplan.Server.SignIn;

/// <summary>
/// Reads the provider's metadata, keys and userinfo, and watches it. The library's own manager would refuse the first token of a new key,
/// and hide an outage.
/// </summary>
internal sealed class ProviderClient(IdentityProvider provider, ProviderChannel channel, ProviderFaults faults, TimeProvider clock)
    : BackgroundService, IConfigurationManager<OpenIdConnectConfiguration>
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(20);

    /// <summary>Anybody can cause a reading, so after a burst of ten they are a second apart.</summary>
    private static readonly TimeSpan Gap = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Burst = 10 * Gap;

    private static readonly JsonWebTokenHandler Handler = new();

    private readonly HttpClient _http = channel.CreateClient();
    private readonly Lock _gate = new();
    private readonly long _created = clock.GetTimestamp();
    private TimeSpan _nextReading = -Burst;
    private Task<OpenIdConnectConfiguration>? _reading;
    private volatile OpenIdConnectConfiguration? _known;

    public IEnumerable<SecurityKey> Keys => _known?.SigningKeys ?? [];

    public Task<OpenIdConnectConfiguration> GetConfigurationAsync(CancellationToken cancel) =>
        _known is { } known ? Task.FromResult(known) : ReadAsync(cancel);

    /// <summary>The library asks after it has refused a token. By then, <see cref="LearnKeyOfAsync"/> has read the keys.</summary>
    public void RequestRefresh()
    {
    }

    /// <summary>Asks the provider now. Callers share one reading.</summary>
    public Task<OpenIdConnectConfiguration> ReadAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_reading is not { IsCompleted: false })
            {
                var now = clock.GetElapsedTime(_created);
                _nextReading = TimeSpan.FromTicks(Math.Max(_nextReading.Ticks, (now - Burst).Ticks)) + Gap;
                _reading = ReadAfterAsync(_nextReading - now);
            }

            return _reading.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Reads the keys again unless one of them has signed the token.</summary>
    public async Task LearnKeyOfAsync(string? token, CancellationToken cancellationToken)
    {
        var isNew = _known is null || (await CheckSignatureAsync(token)).Exception is SecurityTokenInvalidSignatureException;
        if (isNew)
            await ReadAsync(cancellationToken);
    }

    /// <summary>Null unless the provider has signed the token. Only for a token that has come straight from the provider.</summary>
    public async Task<ProviderClaims?> ClaimsOfAsync(string source, string? token) =>
        (await CheckSignatureAsync(token)).IsValid ? ProviderClaims.OfToken(source, token!) : null;

    /// <summary>Null if the provider has no such endpoint, or refuses the token.</summary>
    public async Task<ProviderClaims?> UserInfoAsync(string? token, CancellationToken cancellationToken)
    {
        const string Source = "userinfo";
        if (token is null || AddressOf(_known?.UserInfoEndpoint) is not { } endpoint)
            return null;

        using var request = new HttpRequestMessage(HttpMethod.Get, endpoint) { Headers = { Authorization = new("Bearer", token) } };
        using var response = await _http.SendAsync(request, cancellationToken);
        if (!response.IsSuccessStatusCode)
            return null;

        var text = (await response.Content.ReadAsStringAsync(cancellationToken)).Trim();
        return text.StartsWith('{') ? new(Source, JsonSerializer.Deserialize<JsonElement>(text)) : await ClaimsOfAsync(Source, text);
    }

    /// <summary>Finds faults before a person does, and notices their end.</summary>
    public async Task CheckAsync(bool triesSecret, CancellationToken cancellationToken)
    {
        faults.EndLimits();
        if (faults.ForbidsChecks(provider.Metadata) || (AddressOf(_known?.JwksUri) is { } keys && faults.ForbidsChecks(keys)))
            return;

        try
        {
            var known = await ReadAsync(cancellationToken);
            if (Checkable(known.TokenEndpoint) is { } tokens
                && (triesSecret || faults.Has(tokens) || !await AnswersAsync(tokens, cancellationToken)))
                await TryLoginAsync(tokens, cancellationToken);
            if (Checkable(known.PushedAuthorizationRequestEndpoint) is { } pushes && faults.Has(pushes))
                await TryLoginAsync(pushes, cancellationToken);
            if (Checkable(known.UserInfoEndpoint) is { } people && faults.Has(people))
                (await _http.GetAsync(people, cancellationToken)).Dispose();
        }
        catch (ProviderException)
        {
            // The probe and the log have it.
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // No answer of the provider may stop the server.
            faults.Report(provider.Metadata, ProviderFault.Failing, exception.Message);
        }
    }

    public override void Dispose()
    {
        base.Dispose();
        _http.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, clock);
        var isSecretTried = provider.ClientSecret is null;
        do
        {
            await CheckAsync(!isSecretTried, stoppingToken);
            isSecretTried |= _known is not null;
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private static Uri? AddressOf(string? text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" ? address : null;

    private Uri? Checkable(string? endpoint) => AddressOf(endpoint) is { } address && !faults.ForbidsChecks(address) ? address : null;

    private Task<TokenValidationResult> CheckSignatureAsync(string? token) => Handler.ValidateTokenAsync(token, new()
    {
        IssuerSigningKeys = Keys,
        ValidateIssuer = false,
        AudienceValidator = (_, _, _) => true,
        LifetimeValidator = (_, _, _, _) => true,
    });

    /// <summary>A request without credentials leaves no failed login in the provider's log.</summary>
    private async Task<bool> AnswersAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, endpoint);
            using var response = await channel.AskAsync(request, cancellationToken);
            if (response.StatusCode == HttpStatusCode.TooManyRequests)
                throw faults.ReportLimit(endpoint, response);
            return !ProviderChannel.IsFailure(response);
        }
        catch (Exception exception) when (exception is HttpRequestException or TimeoutException)
        {
            return false;
        }
    }

    private async Task TryLoginAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using var form = new FormUrlEncodedContent(
            [new("client_id", provider.ClientId), new("grant_type", "authorization_code"), new("code", "masterplan-checks-its-login")]);
        try
        {
            (await _http.PostAsync(endpoint, form, cancellationToken)).Dispose();
        }
        catch (ProviderRefusalException)
        {
            // The provider has accepted the client, and refused only the code.
        }
    }

    private async Task<OpenIdConnectConfiguration> ReadAfterAsync(TimeSpan pause)
    {
        if (pause > TimeSpan.Zero)
            await Task.Delay(pause, clock);

        var found = await ReadAsync(provider.Metadata, OpenIdConnectConfiguration.Create);
        if (AddressOf(found.JwksUri) is not { } keys || (keys.Scheme != "https" && !provider.Issuer.IsLoopback))
            throw faults.Report(provider.Metadata, ProviderFault.WrongIssuer, "its jwks_uri is no https address");

        foreach (var key in await ReadAsync(keys, text => new JsonWebKeySet(text).GetSigningKeys()))
            found.SigningKeys.Add(key);

        var ways = found.TokenEndpointAuthMethodsSupported;
        if (_known is null && ways.Contains("client_secret_basic") && !ways.Contains("client_secret_post"))
            channel.UseBasic();

        string[] used = [found.TokenEndpoint, found.PushedAuthorizationRequestEndpoint, found.UserInfoEndpoint];
        faults.ClearAllBut(used.Select(AddressOf).OfType<Uri>());
        return _known = found;
    }

    private async Task<T> ReadAsync<T>(Uri document, Func<string, T> parse)
    {
        using var response = await _http.GetAsync(document);
        if (!response.IsSuccessStatusCode)
            throw faults.Report(document, ProviderFault.WrongIssuer, $"{document.AbsolutePath} answers {(int)response.StatusCode}");

        try
        {
            return parse(await response.Content.ReadAsStringAsync());
        }
        catch (Exception exception) when (exception is ArgumentException or JsonException or InvalidOperationException)
        {
            throw faults.Report(document, ProviderFault.WrongIssuer, $"{document.AbsolutePath} is not the expected JSON");
        }
    }
}
