using Masterplan.Exoscale.Http;

namespace Masterplan.Exoscale.Zones;

/// <summary>The endpoint includes <c>/v2</c>, without a trailing slash.</summary>
public sealed record Zone(string Name = "", Uri? ApiEndpoint = null);

public sealed class ZoneApi(ExoscaleRequests requests)
{
    public async Task<IReadOnlyList<Zone>> ListAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Answer>("zone", cancellationToken)).Zones;

    /// <summary>The API's clock. It needs no valid signature.</summary>
    public Task<DateTimeOffset?> GetTimeAsync(CancellationToken cancellationToken = default) =>
        requests.GetDateAsync("zone", cancellationToken);

    private sealed record Answer(IReadOnlyList<Zone> Zones);
}
