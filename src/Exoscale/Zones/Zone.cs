using Masterplan.Exoscale.Http;

namespace Masterplan.Exoscale.Zones;

/// <summary>The endpoint includes <c>/v2</c>, without a trailing slash.</summary>
internal sealed record Zone(string Name = "", Uri? ApiEndpoint = null);

internal sealed class ZoneApi(ExoscaleRequests requests)
{
    /// <summary>Needs no valid key, and omits the zones that only some organisations have.</summary>
    public async Task<IReadOnlyList<Zone>> ListAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Answer>("zone", cancellationToken)).Zones;

    /// <summary>The public list if it has the wanted zone, or else the organisation's list.</summary>
    public async Task<IReadOnlyList<Zone>> ListAsync(string wanted, CancellationToken cancellationToken = default)
    {
        var zones = await ListAsync(cancellationToken);
        if (zones.Any(zone => zone.Name == wanted))
            return zones;

        return await TryListSignedAsync(cancellationToken) ?? zones;
    }

    /// <summary>The organisation's list. A key that may not read it gets the public list.</summary>
    public async Task<IReadOnlyList<Zone>> ListOwnAsync(CancellationToken cancellationToken = default) =>
        await TryListSignedAsync(cancellationToken) ?? await ListAsync(cancellationToken);

    /// <summary>The API's clock. It needs no valid signature.</summary>
    public Task<DateTimeOffset?> GetTimeAsync(CancellationToken cancellationToken = default) =>
        requests.GetDateAsync("zone", cancellationToken);

    private async Task<IReadOnlyList<Zone>?> TryListSignedAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await requests.GetSignedAsync<Answer>("zone", cancellationToken)).Zones;
        }
        catch (ExoscaleException refusal) when (refusal.Kind == ExoscaleErrorKind.Credentials)
        {
            return null;
        }
    }

    private sealed record Answer(IReadOnlyList<Zone> Zones);
}
