using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Exoscale.PrivateNetworks;

internal sealed record PrivateNetwork(Guid Id, string Name)
{
    /// <summary>The first address that its DHCP server assigns. Null if it has none.</summary>
    public string? StartIp { get; init; }

    public string? Netmask { get; init; }

    public DhcpOptions? Options { get; init; }

    public IReadOnlyList<DhcpLease> Leases { get; init; } = [];

    public string? AddressOf(Guid instanceId) => Leases.FirstOrDefault(lease => lease.InstanceId == instanceId)?.Ip;
}

internal sealed record DhcpOptions
{
    public IReadOnlyList<string> Routers { get; init; } = [];
}

internal sealed record DhcpLease(Guid InstanceId, string Ip);

/// <summary>Security groups do not apply inside a private network. Only the instances list their networks.</summary>
internal sealed class PrivateNetworkApi(ExoscaleRequests requests)
{
    /// <summary>Those of the client's zone.</summary>
    public async Task<IReadOnlyList<PrivateNetwork>> ListAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Answer>("private-network", cancellationToken)).PrivateNetworks;

    public Task<PrivateNetwork> GetAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.GetAsync<PrivateNetwork>($"private-network/{id}", cancellationToken);

    /// <summary>Adds a network interface to an instance, which may be running.</summary>
    public Task<Operation> AttachAsync(Guid id, Guid instanceId, CancellationToken cancellationToken = default) =>
        requests.PutAsync($"private-network/{id}:attach", new { Instance = new ResourceRef(instanceId) }, cancellationToken);

    public Task<Operation> DetachAsync(Guid id, Guid instanceId, CancellationToken cancellationToken = default) =>
        requests.DetachAsync($"private-network/{id}:detach", new { Instance = new ResourceRef(instanceId) }, cancellationToken);

    private sealed record Answer(IReadOnlyList<PrivateNetwork> PrivateNetworks);
}
