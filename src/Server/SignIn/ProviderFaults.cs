using System.Security.Authentication;
using Masterplan.Operations.Access;
using Microsoft.Extensions.Caching.Memory;

namespace Masterplan.Server.SignIn;

internal enum ProviderFault
{
    Away,
    Silent,
    Failing,
    Untrusted,
    WrongIssuer,
    RefusesClient,
}

/// <summary>A fault of the identity provider or of its settings, which concerns everybody.</summary>
internal sealed class ProviderException(string message) : Exception(message);

/// <summary>An error of OAuth that concerns one request.</summary>
internal sealed class ProviderRefusalException(string error, string? description)
    : Exception(string.IsNullOrWhiteSpace(description) ? error : $"{error}: {description.TrimEnd('.')}")
{
    private const string InvalidScope = "invalid_scope";

    public bool IsAboutScope => error == InvalidScope;

    public bool IsAboutClient => error is "invalid_client" or "unauthorized_client";

    /// <summary>Providers have no common code for a wrong redirect address.</summary>
    public string RemedyFor(string callback) => error switch
    {
        InvalidScope => $"Allow the scope for the client at the provider, or change {IdentityProvider.ScopesSetting}.",
        "access_denied" => "Try again, or ask an admin of the provider for access to this application.",
        "server_error" or "temporarily_unavailable" => "Try again later, or use a password.",
        _ => $"Check that the client of {IdentityProvider.ClientSetting} may use the authorization code flow, with the redirect address "
            + $"{callback}. If that address is wrong, check MASTERPLAN_TRUSTED_PROXIES and the proxy's headers.",
    };
}

/// <summary>Knows the provider's current faults for the readiness probe, and writes them and refusals to the log.</summary>
internal sealed class ProviderFaults(IdentityProvider provider, TimeProvider clock, ILogger<ProviderFaults> log) : IDisposable
{
    private const int LongestQuote = 400;

    /// <summary>A shorter secret may be an ordinary word, which gaps in a text would give away.</summary>
    private const int ShortestSecret = 7;
    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(1);

    /// <summary>For a 429 without Retry-After.</summary>
    private static readonly TimeSpan UsualLimit = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<Uri, Current> _current = new();
    private readonly Dictionary<ProviderFault, long> _logged = [];
    private readonly MemoryCache _refusals = new(new MemoryCacheOptions { SizeLimit = 1_000 });

    /// <summary>Null while the provider works.</summary>
    public string? Failure => (_current.GetValueOrDefault(provider.Metadata) ?? _current.Values.FirstOrDefault())?.Message;

    public bool Has(Uri endpoint) => _current.ContainsKey(endpoint);

    /// <summary>
    /// Providers such as Authelia limit the failed requests of an address, so a check would use up the requests of real sign-ins.
    /// </summary>
    public bool ForbidsChecks(Uri endpoint) =>
        _current.GetValueOrDefault(endpoint) is { Fault: ProviderFault.RefusesClient } or { LimitEnds: not null };

    /// <summary>A limit ends with its time, without a request.</summary>
    public void EndLimits()
    {
        foreach (var (endpoint, _) in _current.Where(fault => fault.Value.LimitEnds <= clock.GetUtcNow()))
            Clear(endpoint);
    }

    public void Clear(Uri endpoint) => _current.TryRemove(endpoint, out _);

    /// <summary>For endpoints that the metadata no longer names.</summary>
    public void ClearAllBut(IEnumerable<Uri> endpoints)
    {
        foreach (var gone in _current.Keys.Except(endpoints))
            Clear(gone);
    }

    public ProviderException Report(Uri endpoint, ProviderFault fault, string cause, DateTimeOffset? limitEnds = null)
    {
        var message = $"{provider} {Wording(fault, Quote(cause))}";
        _current[endpoint] = new(message, fault, limitEnds);
        lock (_logged)
        {
            if (!_logged.TryGetValue(fault, out var last) || clock.GetElapsedTime(last) >= Quiet)
            {
                _logged[fault] = clock.GetTimestamp();
                log.LogError("{Message} Passwords, API keys and open sessions still work.", message);
            }
        }

        return new(message);
    }

    public ProviderException ReportLimit(Uri endpoint, HttpResponseMessage response)
    {
        var after = response.Headers.RetryAfter;
        var ends = after?.Date ?? clock.GetUtcNow() + (after?.Delta ?? UsualLimit);
        return Report(endpoint, ProviderFault.Failing, $"{endpoint.AbsolutePath} answers 429 Too Many Requests", ends);
    }

    public ProviderException Report(Uri endpoint, HttpRequestException exception)
    {
        var fault = exception.InnerException is AuthenticationException ? ProviderFault.Untrusted : ProviderFault.Away;
        return Report(endpoint, fault, exception.GetBaseException().Message);
    }

    /// <summary>A program may send a refused token many times a second.</summary>
    public void LogRefusal(string text)
    {
        if (_refusals.TryGetValue(text, out _))
            return;

        _refusals.Set(text, true, new MemoryCacheEntryOptions { Size = 1, AbsoluteExpirationRelativeToNow = Quiet });
        log.LogWarning("{Message}", OneLine(text));
    }

    /// <summary>Makes a text of the provider fit for a page, the probe and the log.</summary>
    public string Quote(string text)
    {
        string[] forms = provider.ClientSecret is { Length: >= ShortestSecret } secret ? [secret, Uri.EscapeDataString(secret)] : [];
        var hidden = forms.Aggregate(text, (rest, form) => rest.Replace(form, "***", StringComparison.Ordinal));
        return OneLine(hidden.Length > LongestQuote ? hidden[..LongestQuote] + "…" : hidden).TrimEnd('.', ' ');
    }

    public void Dispose() => _refusals.Dispose();

    private static string OneLine(string text) => string.Concat(text.Select(character => char.IsControl(character) ? ' ' : character));

    private static string Wording(ProviderFault fault, string cause) => fault switch
    {
        ProviderFault.Away => $"cannot be reached: {cause}. Check that it runs, and {IdentityProvider.IssuerSetting}.",
        ProviderFault.Silent => $"does not answer: {cause}.",
        ProviderFault.Failing => $"is not available: {cause}.",
        ProviderFault.Untrusted => $"has no trusted certificate: {cause}. Check {IdentityProvider.IssuerSetting}, "
            + "and add a private CA to this machine's certificates or to SSL_CERT_FILE.",
        ProviderFault.WrongIssuer => $"has no usable OpenID configuration: {cause}. Check {IdentityProvider.IssuerSetting}.",
        _ => $"refuses Masterplan's login: {cause}. Check {IdentityProvider.ClientSetting} and {IdentityProvider.SecretSetting}.",
    };

    private sealed record Current(string Message, ProviderFault Fault, DateTimeOffset? LimitEnds);
}
