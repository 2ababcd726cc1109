namespace Masterplan.Rehearsal.Machines;

/// <summary>Simulated nodes here, Linux systems in the lab. Calls may be repeated after a restart of the process.</summary>
internal interface IMachines
{
    /// <summary>Restores running machines after a kill of the process, without a reboot.</summary>
    Task RestoreAsync(IReadOnlyCollection<Machine> running, CancellationToken cancellationToken);

    /// <summary>Returns before the machine has booted.</summary>
    Task CreateAsync(Machine machine, CancellationToken cancellationToken);

    Task StartAsync(Machine machine, CancellationToken cancellationToken);

    Task StopAsync(Guid id, CancellationToken cancellationToken);

    Task RebootAsync(Guid id, CancellationToken cancellationToken);

    /// <summary>A machine that does not run yet gets its addresses when it is created.</summary>
    Task AttachAsync(Guid id, string privateAddress, bool isAttached, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Attaches a volume to a machine, or detaches it if none is named. Simulated nodes have no disks for it.</summary>
    Task PlaceVolumeAsync(Guid volume, int gib, Guid? machine, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Copies a volume to a snapshot, or a snapshot to a new volume.</summary>
    Task CopyVolumeAsync(Guid source, Guid copy, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>A missing machine is no error.</summary>
    Task DeleteAsync(Guid id, CancellationToken cancellationToken);
}

/// <summary>Id is also the SMBIOS system UUID. UserData is the decoded Ignition config. Without a public address, Address is a private
/// one.</summary>
internal sealed record Machine(Guid Id, string Name, string Address, string UserData, int Cpus, long MemoryBytes, int DiskGib)
{
    public IReadOnlyList<string> PrivateAddresses { get; init; } = [];

    public bool IsUefi { get; init; }

    public string? ImageVersion { get; init; }
}

/// <summary>Without a firewall, security groups only limit the traffic through elastic IPs.</summary>
internal interface IFirewall
{
    /// <summary>All other traffic from outside the machine must be dropped. Called after each change; must return quickly.</summary>
    void Apply(IReadOnlyDictionary<Guid, MachineTraffic> machines);
}

/// <summary>A machine cannot reach the managed elastic IPs that it holds.</summary>
internal sealed record MachineTraffic(IReadOnlyList<AllowedTraffic> Allowed, IReadOnlyList<string> ElasticIps);

/// <summary>Sources are CIDRs. Ports are null if the protocol has none.</summary>
internal sealed record AllowedTraffic(string Protocol, int? StartPort, int? EndPort, IReadOnlyList<string> Sources);
