namespace Masterplan.Rehearsal.Cloud.State;

internal sealed record InstanceRecord(Guid Id, string Name, string State, string CreatedAt)
{
    public required string Zone { get; init; }

    public Guid TypeId { get; init; }

    public Guid TemplateId { get; init; }

    public int DiskSize { get; init; }

    /// <summary>Reserved at creation, and shown once the instance exists.</summary>
    public required string Address { get; init; }

    public bool HasAddress { get; init; }

    public bool HasMachine { get; init; }

    public required string MacAddress { get; init; }

    public string PublicIpAssignment { get; init; } = "inet4";

    public bool AutoStart { get; init; } = true;

    public bool IsProtected { get; init; }

    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    public IReadOnlyList<Guid> SecurityGroups { get; init; } = [];

    public IReadOnlyList<Guid> AntiAffinityGroups { get; init; } = [];

    public IReadOnlyList<Guid> ElasticIps { get; init; } = [];

    public IReadOnlyList<Guid> PrivateNetworks { get; init; } = [];

    public IReadOnlyList<string> SshKeys { get; init; } = [];
}

internal static class InstanceStates
{
    internal const string Starting = "starting";
    internal const string Running = "running";
    internal const string Rebooting = "rebooting";
    internal const string Stopping = "stopping";
    internal const string Stopped = "stopped";
    internal const string Destroying = "destroying";
    internal const string Error = "error";
}

/// <summary>Zone is null for public templates, which exist in all zones. The official CLI fails without the last member.</summary>
internal sealed record TemplateRecord(Guid Id, string Name, string Visibility, string CreatedAt, string? Zone = null,
    string? Description = null, string? Family = null, string? Version = null, string? Build = null, string? Maintainer = null,
    string? DefaultUser = null, string? Checksum = null, string BootMode = "legacy", long Size = 10737418240, bool SshKeyEnabled = true,
    bool PasswordEnabled = false, string? Url = null, DateTimeOffset? ReadyAt = null, bool ApplicationConsistentSnapshotEnabled = false);

/// <summary>Size is in GiB. Names need not be unique.</summary>
internal sealed record VolumeRecord(Guid Id, string Zone, string Name, int Size, string State, string CreatedAt)
{
    public const string Creating = "creating";
    public const string Detached = "detached";
    public const string Attaching = "attaching";
    public const string Attached = "attached";
    public const string Detaching = "detaching";
    public const string Deleting = "deleting";

    public Guid? Instance { get; init; }

    /// <summary>The name of the snapshot that has filled it.</summary>
    public string? Source { get; init; }
}

internal sealed record VolumeSnapshotRecord(Guid Id, string Zone, string Name, Guid Volume, int Size, string State, string CreatedAt);

internal sealed record IamRoleRecord(Guid Id, string Name, string? Description, JsonElement Policy,
    IReadOnlyDictionary<string, string> Labels);

/// <summary>The secret is derived from the key, not stored.</summary>
internal sealed record ApiKeyRecord(string Key, string Name, Guid RoleId);

/// <summary>With the API's defaults. Times are in seconds.</summary>
internal sealed record HealthCheckRecord(string Mode, int Port, int Interval = 10, int Timeout = 2, int StrikesOk = 2, int StrikesFail = 3,
    string? Uri = null, string? TlsSni = null, bool? TlsSkipVerify = null);

internal sealed record ElasticIpRecord(Guid Id, string Address, string Zone, string? Description = null,
    HealthCheckRecord? HealthCheck = null)
{
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();
}

internal sealed record RuleRecord(Guid Id, string FlowDirection, string Protocol, string? Description = null, int? StartPort = null,
    int? EndPort = null, string? Network = null, Guid? GroupId = null, IcmpRecord? Icmp = null);

internal sealed record IcmpRecord(int Type, int Code);

internal sealed record SecurityGroupRecord(Guid Id, string Name, string? Description)
{
    public IReadOnlyList<RuleRecord> Rules { get; init; } = [];
}

/// <summary>Command is the API's name of the call, such as <c>create-instance</c>. Subject is the target's name.</summary>
internal sealed record OperationRecord(Guid Id, string Command, Guid Target, string Subject, DateTimeOffset Due)
{
    public const string Pending = "pending";
    public const string Success = "success";
    public const string Failure = "failure";

    public string State { get; init; } = Pending;

    public string? ReferenceKind { get; init; }

    /// <summary>The other resource of an attach or detach, or the rule.</summary>
    public Guid? Other { get; init; }

    public JsonElement? Arguments { get; init; }

    public bool WillFail { get; init; }

    public string? Reason { get; init; }

    public string? Message { get; init; }

    public bool IsPending => State == Pending;

    /// <summary>An instance's resources of one kind, after this one was attached or detached.</summary>
    public IReadOnlyList<Guid> With(IEnumerable<Guid> attached, bool isAttached) =>
        [.. attached.Except([Target]), .. isAttached ? [Target] : Array.Empty<Guid>()];
}

internal sealed record AntiAffinityGroupRecord(Guid Id, string Name, string? Description);

internal sealed record SshKeyRecord(string Name, string PublicKey, string Fingerprint);
