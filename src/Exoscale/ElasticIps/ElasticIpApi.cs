using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Exoscale.ElasticIps;

internal sealed record ElasticIp
{
    public Guid Id { get; init; }

    /// <summary>Null until the address is assigned.</summary>
    public string? Ip { get; init; }

    public string? Description { get; init; }

    public HealthCheck? Healthcheck { get; init; }

    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();
}

/// <summary>An elastic IP with a health check is managed: Exoscale forwards its traffic to the healthy instances that it is attached
/// to.</summary>
internal sealed class ElasticIpApi(ExoscaleRequests requests)
{
    public async Task<IReadOnlyList<ElasticIp>> ListAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Answer>("elastic-ip", cancellationToken)).ElasticIps;

    public Task<ElasticIp> GetAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.GetAsync<ElasticIp>(Path(id), cancellationToken);

    public Task<ElasticIp?> FindAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.FindAsync<ElasticIp>(Path(id), cancellationToken);

    public Task<Operation> CreateAsync(NewElasticIp elasticIp, CancellationToken cancellationToken = default) =>
        requests.PostAsync("elastic-ip", elasticIp, cancellationToken);

    public Task<Operation> ChangeHealthCheckAsync(Guid id, HealthCheck healthCheck, CancellationToken cancellationToken = default) =>
        requests.PutAsync(Path(id), new { Healthcheck = healthCheck }, cancellationToken);

    /// <summary>Fails with a conflict while the address is attached.</summary>
    public Task<Operation> DeleteAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.DeleteAsync(Path(id), cancellationToken);

    /// <summary>Several instances may hold the address. Only the instances list it, not the address them.</summary>
    public Task<Operation> AttachAsync(Guid id, Guid instanceId, CancellationToken cancellationToken = default) =>
        requests.PutAsync($"{Path(id)}:attach", new { Instance = new ResourceRef(instanceId) }, cancellationToken);

    public Task<Operation> DetachAsync(Guid id, Guid instanceId, CancellationToken cancellationToken = default) =>
        requests.DetachAsync($"{Path(id)}:detach", new { Instance = new ResourceRef(instanceId) }, cancellationToken);

    private static string Path(Guid id) => $"elastic-ip/{id}";

    private sealed record Answer(IReadOnlyList<ElasticIp> ElasticIps);
}

internal sealed record ElasticIpRef(Guid Id, string? Ip);

internal sealed record NewElasticIp
{
    /// <summary><c>inet4</c> (default) or <c>inet6</c>.</summary>
    [JsonPropertyName("addressfamily")]
    public string? AddressFamily { get; init; }

    /// <summary>At most 255 characters.</summary>
    public string? Description { get; init; }

    /// <summary>Makes the address a managed one. Without it, an instance has to configure the address itself.</summary>
    public HealthCheck? Healthcheck { get; init; }

    public IReadOnlyDictionary<string, string>? Labels { get; init; }
}

/// <summary>All times are in seconds.</summary>
internal sealed record HealthCheck
{
    public required HealthCheckMode Mode { get; init; }

    /// <summary>1 to 65535.</summary>
    public required int Port { get; init; }

    /// <summary>5 to 300; default 10.</summary>
    public int? Interval { get; init; }

    /// <summary>2 to 60; default 2.</summary>
    public int? Timeout { get; init; }

    /// <summary>Consecutive successes until an instance counts as healthy: 1 to 20, default 2.</summary>
    public int? StrikesOk { get; init; }

    /// <summary>Consecutive failures until an instance counts as unhealthy: 1 to 20, default 3.</summary>
    public int? StrikesFail { get; init; }

    /// <summary>The path for http and https checks. Redirects are not followed.</summary>
    public string? Uri { get; init; }

    public string? TlsSni { get; init; }

    public bool? TlsSkipVerify { get; init; }
}

internal enum HealthCheckMode
{
    Unknown,
    Tcp,
    Http,
    Https,
}
