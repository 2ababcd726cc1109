using Masterplan.Exoscale.Http;

namespace Masterplan.Exoscale.InstanceTypes;

internal sealed record InstanceType
{
    public Guid Id { get; init; }

    public string Family { get; init; } = "";

    public string Size { get; init; } = "";

    public int Cpus { get; init; }

    /// <summary>In bytes.</summary>
    public long Memory { get; init; }

    /// <summary>The API omits it if there are none.</summary>
    public int Gpus { get; init; }

    public bool Authorized { get; init; }

    public IReadOnlyList<string> Zones { get; init; } = [];

    [JsonIgnore]
    public string Name => $"{Family}.{Size}";
}

internal interface IInstanceTypeApi
{
    Task<IReadOnlyList<InstanceType>> ListAsync(CancellationToken cancellationToken = default);
}

internal sealed class InstanceTypeApi(ExoscaleRequests requests) : IInstanceTypeApi
{
    public async Task<IReadOnlyList<InstanceType>> ListAsync(CancellationToken cancellationToken) =>
        (await requests.GetSharedAsync<Answer>("instance-type", cancellationToken)).InstanceTypes;

    private sealed record Answer(IReadOnlyList<InstanceType> InstanceTypes);
}
