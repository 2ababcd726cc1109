using Masterplan.Exoscale.ElasticIps;
using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Operations;
using Masterplan.Exoscale.SshKeys;

namespace Masterplan.Exoscale.Instances;

internal sealed class InstanceApi(ExoscaleRequests requests) : IInstanceApi
{
    public async Task<IReadOnlyList<Instance>> ListAsync(string? ipAddress, CancellationToken cancellationToken) =>
        (await (ipAddress is null ? requests.GetSharedAsync<Answer>("instance", cancellationToken)
            : requests.GetAsync<Answer>("instance", [("ip-address", ipAddress)], cancellationToken))).Instances;

    public Task<Instance> GetAsync(Guid id, CancellationToken cancellationToken) =>
        requests.GetAsync<Instance>(Path(id), cancellationToken);

    public Task<Instance?> FindAsync(Guid id, CancellationToken cancellationToken) =>
        requests.FindAsync<Instance>(Path(id), cancellationToken);

    public Task<Operation> CreateAsync(NewInstance instance, CancellationToken cancellationToken) =>
        requests.PostAsync("instance", instance, cancellationToken);

    public Task<Operation> UpdateAsync(Guid id, InstanceUpdate update, CancellationToken cancellationToken) =>
        requests.PutAsync(Path(id), update, cancellationToken);

    public Task<Operation> StartAsync(Guid id, CancellationToken cancellationToken) =>
        requests.PutAsync($"{Path(id)}:start", new object(), cancellationToken);

    public Task<Operation> StopAsync(Guid id, CancellationToken cancellationToken) =>
        requests.PutAsync($"{Path(id)}:stop", null, cancellationToken);

    public Task<Operation> RebootAsync(Guid id, CancellationToken cancellationToken) =>
        requests.PutAsync($"{Path(id)}:reboot", null, cancellationToken);

    public Task<Operation> DeleteAsync(Guid id, CancellationToken cancellationToken) => requests.DeleteAsync(Path(id), cancellationToken);

    public Task<Operation> AddProtectionAsync(Guid id, CancellationToken cancellationToken) =>
        requests.PutAsync($"{Path(id)}:add-protection", null, cancellationToken);

    public Task<Operation> RemoveProtectionAsync(Guid id, CancellationToken cancellationToken) =>
        requests.PutAsync($"{Path(id)}:remove-protection", null, cancellationToken);

    public async Task<Uri> GetConsoleAsync(Guid id, CancellationToken cancellationToken)
    {
        var (host, path) = await requests.GetAsync<ConsoleProxy>($"console/{id}", cancellationToken);
        return new($"https://portal.exoscale.com/vnc?host={Uri.EscapeDataString(host)}&path={Uri.EscapeDataString(path)}");
    }

    private static string Path(Guid id) => $"instance/{id}";

    private sealed record ConsoleProxy(string Host, string Path);

    private sealed record Answer(IReadOnlyList<Instance> Instances);
}

internal interface IInstanceApi
{
    /// <summary>Lists omit anti-affinity groups, elastic IPs, disk size and user data. <see cref="GetAsync"/> returns them.</summary>
    Task<IReadOnlyList<Instance>> ListAsync(string? ipAddress = null, CancellationToken cancellationToken = default);

    Task<Instance> GetAsync(Guid id, CancellationToken cancellationToken = default);

    Task<Instance?> FindAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Names are not unique: two calls create two instances.</summary>
    Task<Operation> CreateAsync(NewInstance instance, CancellationToken cancellationToken = default);

    Task<Operation> UpdateAsync(Guid id, InstanceUpdate update, CancellationToken cancellationToken = default);

    Task<Operation> StartAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Fails unless the instance is running.</summary>
    Task<Operation> StopAsync(Guid id, CancellationToken cancellationToken = default);

    Task<Operation> RebootAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Deletes the instance with its disk. Fails if the instance is protected.</summary>
    Task<Operation> DeleteAsync(Guid id, CancellationToken cancellationToken = default);

    Task<Operation> AddProtectionAsync(Guid id, CancellationToken cancellationToken = default);

    Task<Operation> RemoveProtectionAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>A page that shows the instance's screen. It is valid for 60 seconds.</summary>
    Task<Uri> GetConsoleAsync(Guid id, CancellationToken cancellationToken = default) => throw new NotSupportedException();
}

/// <summary>Lists omit some members. They are empty or null there.</summary>
internal sealed record Instance
{
    /// <summary>Also the SMBIOS system UUID inside the machine.</summary>
    public Guid Id { get; init; }

    public string Name { get; init; } = "";

    public InstanceState State { get; init; }

    [JsonIgnore]
    public bool IsLeaving => State is InstanceState.Destroying or InstanceState.Destroyed or InstanceState.Expunging;

    public DateTimeOffset? CreatedAt { get; init; }

    public ResourceRef? InstanceType { get; init; }

    public ResourceRef? Template { get; init; }

    /// <summary>Null until an address is assigned, and for instances without one.</summary>
    public string? PublicIp { get; init; }

    /// <summary>As in <see cref="NewInstance"/>.</summary>
    public string? PublicIpAssignment { get; init; }

    [JsonIgnore]
    public bool IsPrivate => PublicIpAssignment == NewInstance.NoPublicIp;

    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    public IReadOnlyList<ResourceRef> SecurityGroups { get; init; } = [];

    public IReadOnlyList<ResourceRef> PrivateNetworks { get; init; } = [];

    /// <summary>Not in lists.</summary>
    public IReadOnlyList<ResourceRef> AntiAffinityGroups { get; init; } = [];

    /// <summary>Not in lists.</summary>
    public IReadOnlyList<ElasticIpRef> ElasticIps { get; init; } = [];

    /// <summary>In GiB; not in lists.</summary>
    public int? DiskSize { get; init; }

    /// <summary>Base64; not in lists.</summary>
    public string? UserData { get; init; }
}

internal enum InstanceState
{
    Unknown,
    Starting,
    Running,
    Stopping,
    Stopped,
    Migrating,
    Error,
    Destroying,
    Destroyed,
    Expunging,
    Rebooting,

    /// <summary>Its disk is being installed again from a template.</summary>
    Resetting,
}

/// <summary>User data is in base64. A running instance sees it only after a reset.</summary>
internal sealed record InstanceUpdate(string? Name = null, string? UserData = null, IReadOnlyDictionary<string, string>? Labels = null);

internal sealed record NewInstance
{
    /// <summary>The longest base64 text that Exoscale's tools send: 24,573 bytes of user data.</summary>
    public const int MaxUserDataLength = 32764;

    public const string NoPublicIp = "none";

    /// <summary>Letters, digits and hyphens.</summary>
    public required string Name { get; init; }

    public required ResourceRef InstanceType { get; init; }

    public required ResourceRef Template { get; init; }

    /// <summary>In GiB, 10 to 51,200.</summary>
    public required int DiskSize { get; init; }

    public IReadOnlyList<SshKeyRef>? SshKeys { get; init; }

    /// <summary>Without any, the instance joins the group <c>default</c>.</summary>
    public IReadOnlyList<ResourceRef>? SecurityGroups { get; init; }

    /// <summary>Cannot be changed later.</summary>
    public IReadOnlyList<ResourceRef>? AntiAffinityGroups { get; init; }

    /// <summary>Base64, at most <see cref="MaxUserDataLength"/> characters. Every process on the instance can read it, so it must not
    /// contain secrets.</summary>
    public string? UserData { get; init; }

    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary><c>inet4</c> (default), <c>dual</c> or <c>none</c>.</summary>
    public string? PublicIpAssignment { get; init; }

    public bool? AutoStart { get; init; }
}
