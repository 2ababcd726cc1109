using Masterplan.Exoscale.Http;

namespace Masterplan.Exoscale.Quotas;

/// <summary>A limit of -1 means unlimited.</summary>
internal sealed record Quota(string Resource, long Usage, long Limit)
{
    [JsonIgnore]
    public long Free => Limit < 0 ? long.MaxValue : Math.Max(0, Limit - Usage);
}

internal sealed class QuotaApi(ExoscaleRequests requests)
{
    public async Task<IReadOnlyList<Quota>> ListAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Answer>("quota", cancellationToken)).Quotas;

    private sealed record Answer(IReadOnlyList<Quota> Quotas);
}
