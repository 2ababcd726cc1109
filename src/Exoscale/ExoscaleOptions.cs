using Masterplan.Exoscale.Http;

namespace Masterplan.Exoscale;

internal sealed record ExoscaleOptions
{
    public string Zone { get; init; } = "";

    /// <summary>Ends in <c>/v2</c>. Default: the zone's endpoint at exoscale.com.</summary>
    public Uri? Endpoint { get; init; }

    public string ApiKey { get; init; } = "";

    public string ApiSecret { get; init; } = "";

    /// <summary>In real time.</summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Retries of reads and deletes. Exoscale's own tools retry 4 times.</summary>
    public int MaxRetries { get; init; } = 4;

    /// <summary>Doubles with each retry.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Also the limit if the API asks for a longer wait.</summary>
    public TimeSpan MaxRetryDelay { get; init; } = TimeSpan.FromSeconds(30);

    public int MaxConcurrency { get; init; } = 16;

    /// <summary>How much faster than real time the cloud runs. Above 1 only in rehearsals.</summary>
    public double Speed { get; init; } = 1;

    /// <summary>Gets every call, and every attempt that is repeated. It must not throw.</summary>
    public Action<ExoscaleCall>? Observer { get; init; }

    public Uri EffectiveEndpoint => Endpoint ?? new Uri($"https://api-{Zone}.exoscale.com/v2");

    public ExoscaleOptions Validate()
    {
        var errors = Errors().ToList();
        return errors.Count == 0
            ? this
            : throw new ArgumentException($"The Exoscale options are invalid:{string.Concat(errors.Select(e => $"\n- {e}"))}");
    }

    /// <summary>Omits the secret, which a record would include.</summary>
    public override string ToString() =>
        $"Exoscale zone '{Zone}' at '{Endpoint?.ToString() ?? "the zone's own endpoint"}' with key '{ApiKey}'";

    private IEnumerable<string> Errors()
    {
        if (!IsZoneName(Zone))
            yield return $"zone: '{Zone}' is not the name of a zone, such as 'ch-gva-2'.";
        if (Endpoint is { } endpoint && !IsEndpoint(endpoint))
            yield return $"endpoint: '{endpoint}' is not an http(s) address that ends in '/v2'.";
        if (!ApiKey.StartsWith("EXO", StringComparison.Ordinal) || ApiKey.Any(c => !char.IsAsciiLetterOrDigit(c)))
            yield return "apiKey: an API key starts with 'EXO' and consists of letters and digits.";
        if (ApiSecret.Length == 0 || ApiSecret.Any(char.IsWhiteSpace))
            yield return "apiSecret: it is empty or contains spaces.";
        if (AttemptTimeout <= TimeSpan.Zero)
            yield return $"attemptTimeout: {AttemptTimeout} is not above 0.";
        if (MaxRetries < 0)
            yield return $"maxRetries: {MaxRetries} is below 0.";
        if (RetryDelay < TimeSpan.Zero || MaxRetryDelay < RetryDelay)
            yield return $"retryDelay: {RetryDelay} is not between 0 and maxRetryDelay ({MaxRetryDelay}).";
        if (MaxConcurrency < 1)
            yield return $"maxConcurrency: {MaxConcurrency} is below 1.";
        if (!(Speed > 0))
            yield return $"speed: {Speed} is not above 0.";
    }

    private static bool IsZoneName(string zone) =>
        zone.Length > 0 && zone.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');

    private static bool IsEndpoint(Uri endpoint) =>
        endpoint.IsAbsoluteUri && endpoint.Scheme is "http" or "https"
            && endpoint.AbsolutePath.TrimEnd('/').EndsWith("/v2", StringComparison.Ordinal);
}
