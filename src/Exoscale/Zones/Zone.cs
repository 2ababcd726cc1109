namespace Masterplan.Exoscale.Zones;

/// <summary>The endpoint includes <c>/v2</c>, without a trailing slash.</summary>
public sealed record Zone(string Name = "", Uri? ApiEndpoint = null);

public sealed class ZoneApi(ExoscaleRequests requests)
{
    public async Task<IReadOnlyList<Zone>> ListAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Answer>("zone", cancellationToken)).Zones;

    private sealed record Answer(IReadOnlyList<Zone> Zones);
}
