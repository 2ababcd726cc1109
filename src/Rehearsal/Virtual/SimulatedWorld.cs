using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Rehearsal.Cloud.Resources;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Http;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes;
using Masterplan.Rehearsal.Nodes.Commands;
using Masterplan.Rehearsal.Nodes.Etcd;
using Masterplan.Rehearsal.Processes;

namespace Masterplan.Rehearsal.Virtual;

/// <summary>The true state of a virtual rehearsal with one cluster. Nothing here asks Masterplan.</summary>
internal sealed class SimulatedWorld(RunningRehearsal rehearsal)
{
    private static readonly ConditionalWeakTable<byte[], StrongBox<DateTimeOffset>> Expiries = [];
    private readonly SimulatedNodes _nodes = rehearsal.Services.GetRequiredService<SimulatedNodes>();
    private readonly CloudState _cloud = rehearsal.Services.GetRequiredService<CloudState>();
    private readonly QuotaLimits _quota = rehearsal.Services.GetRequiredService<QuotaLimits>();
    private (Task Network, long Revision, long Commits)? _seen;

    public World World => _nodes.World;

    public RehearsalDescription Description => rehearsal.Description;

    /// <summary>The objects that an API server served last. Null before the first one.</summary>
    public ApiCluster? Cluster { get; private set; }

    /// <summary>Null unless an API server would accept a write now.</summary>
    public Registry? Writable => Servers().FirstOrDefault(server => !server.IsStorageFull())?.Cluster.Objects;

    public bool IsOverQuota => _quota.Usage(QuotaLimits.Instances) > _quota.Limit(QuotaLimits.Instances);

    public bool IsEtcdFull => Servers().Any(server => server.IsStorageFull());

    public void ReportError(Guid instance) => Report(instance, InstanceStates.Error);

    /// <summary>Changes only the state that the cloud reports. The machine keeps its disk.</summary>
    public void Report(Guid instance, string state)
    {
        lock (_cloud.Gate)
            _cloud.Instances.Put(instance, _cloud.Instances.Find(instance)! with { State = state });
    }

    /// <summary>False if <see cref="Nodes"/> would return the same as at the last call of this.</summary>
    public bool HasChanged()
    {
        var now = (World.Network.Changed.Next, Cluster?.Store.Revision ?? 0, _cloud.Commits);
        (var before, _seen) = (_seen, now);
        return before != now;
    }

    /// <summary>One for each instance that was ever started, by name.</summary>
    public IReadOnlyList<NodeState> Nodes()
    {
        Cluster = Servers().FirstOrDefault()?.Cluster ?? Cluster;
        return [.. Machines().Select(one => Describe(one.Machine, one.State)).OrderBy(node => node.Name, StringComparer.Ordinal)];
    }

    /// <summary>
    /// Stops a running machine, and starts it with another public address. False if it is gone.
    /// </summary>
    public async Task<bool> ChangeAddressAsync(Guid id)
    {
        await _nodes.StopAsync(id, CancellationToken.None);
        await _nodes.UnloadAsync(id);
        lock (_cloud.Gate)
        {
            if (_cloud.Instances.Find(id) is not { } instance)
                return false;

            var address = rehearsal.Services.GetRequiredService<AddressPool>().Node();
            _cloud.Instances.Put(id, instance with { Address = address });
            _cloud.Commit();
        }

        var running = rehearsal.Services.GetRequiredService<InstanceEffects>().Running();
        foreach (var machine in running.Where(machine => machine.Id == id))
            await _nodes.StartAsync(machine, CancellationToken.None);
        return true;
    }

    public bool HasElasticIp(Guid instance) => _cloud.Instances.Find(instance)?.ElasticIps.Count > 0;

    /// <summary>The names of a volume's complete snapshots.</summary>
    public IReadOnlyList<string> SnapshotsOf(Guid volume) =>
        [.. from one in _cloud.VolumeSnapshots.All where one.Volume == volume && one.State == "created" select one.Name];

    /// <summary>The name of the snapshot that has filled a volume.</summary>
    public string? SourceOf(Guid volume) => _cloud.Volumes.Find(volume)?.Source;

    public IReadOnlyList<CloudResource> Resources() =>
    [
        .. _cloud.Instances.All.Select(one => Resource("instance", one.Id, one.Name, one)),
        .. _cloud.ElasticIps.All.Select(one => Resource("elastic IP", one.Id, one.Description ?? one.Address, one)),
        .. _cloud.Volumes.All.Select(one => Resource("volume", one.Id, one.Name, one)),
        .. _cloud.VolumeSnapshots.All.Select(one => Resource("snapshot", one.Id, one.Name, one)),
        .. _cloud.SecurityGroups.All.Select(one => Resource(CloudResource.SecurityGroup, one.Id, one.Name, one)),
    ];

    /// <summary>The certificate on any node's disk that expires first.</summary>
    public (string Place, DateTimeOffset NotAfter)? FirstExpiry()
    {
        var certificates =
            from instance in Machines()
            let disk = instance.Machine.Disk
            from path in disk.FilesBelow("/etc")
            where path.EndsWith(".crt", StringComparison.Ordinal) && path.Contains("/pki/", StringComparison.Ordinal)
            select ($"{path} on '{instance.Machine.Name}'", Expiries.GetValue(disk.Read(path)!, ExpiryOf).Value);
        return certificates.OrderBy(certificate => certificate.Value).Cast<(string, DateTimeOffset)?>().FirstOrDefault();
    }

    private static StrongBox<DateTimeOffset> ExpiryOf(byte[] pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(Encoding.UTF8.GetString(pem));
        return new(certificate.NotAfter.ToUniversalTime());
    }

    private static CloudResource Resource<T>(string kind, Guid id, string name, T record) =>
        new(kind, id, name, new(() => JsonSerializer.Serialize(record)));

    private static IEnumerable<T> Services<T>(SimulatedMachine machine) =>
        machine.IsUp ? machine.Ports.All.Select(listener => listener.Service).OfType<T>().Distinct() : [];

    private static bool Votes(EtcdMember member) =>
        member.Cluster is { } etcd && etcd.Running.Contains(member) && etcd.Register.Voters.Any(slot => slot.Id == member.Id);

    private static bool LeadsApiStorage(EtcdMember member) =>
        member.Cluster?.Leader == member && member.DataFolder == Activities.Nodes.Files.EtcdCluster.Kubernetes.DataFolder;

    private static ApiServer? ServerOn(SimulatedMachine machine) =>
        Services<ApiServer>(machine).FirstOrDefault(server => server is { IsPrivate: false, Stopping.IsCancellationRequested: false });

    private IEnumerable<(SimulatedMachine Machine, string State)> Machines() =>
        from instance in _cloud.Instances.All
        let machine = _nodes.Find(instance.Id)
        where machine is not null
        select (machine, instance.State);

    private IEnumerable<ApiServer> Servers() =>
        Machines().Select(instance => ServerOn(instance.Machine)).OfType<ApiServer>().Where(server => server.HasStorage);

    private NodeState Describe(SimulatedMachine machine, string state)
    {
        var node = Cluster?.Objects.Find("nodes", "", machine.Name);
        if (node.Text("status", "nodeInfo", "systemUUID") != machine.Id.ToString())
            node = null;
        var isReported = node.Items("status", "conditions").Any(one => one.Text("type") == "Ready" && one.Text("status") == "True");
        return new(machine)
        {
            IsStopped = state == InstanceStates.Stopped,
            IsUp = machine.IsUp,
            IsRegistered = node is not null,
            IsReady = isReported && machine.IsUp && Cluster!.IsKubeletAlive(machine.Name),
            HasCrashingKubelet = machine.HasCrashingKubelet,
            IsCordoned = node.Flag("spec", "unschedulable"),
            HasOurCordon = node.Flag("spec", "unschedulable") && node.Text("metadata", "annotations", Cordon.Annotation) is not null,
            Taints = [.. node.Items("spec", "taints").Select(taint => taint.Text("key") ?? "")],
            Kubelet = node.Text("status", "nodeInfo", "kubeletVersion"),
            ApiServer = ServerOn(machine) is { } server ? $"v{server.Version}" : null,
            LedEtcd = Services<EtcdMember>(machine).FirstOrDefault(LeadsApiStorage)?.Cluster,
            Etcds = [.. Services<EtcdMember>(machine).Where(Votes).Select(member => member.Cluster!)],
        };
    }
}

/// <summary>A machine at one instant.</summary>
internal sealed record NodeState(SimulatedMachine Machine)
{
    public Guid Id => Machine.Id;

    public string Name => Machine.Name;

    public bool WaitsForReboot => Machine.Disk.Exists(RebootNode.Flag);

    /// <summary>The fingerprints of its API server's keys. The first one encrypts.</summary>
    public IReadOnlyList<string> EncryptionKeys => SecretsKeys.Of(Machine);

    /// <summary>As the portal shows it. A machine that hangs is neither stopped nor up.</summary>
    public bool IsStopped { get; init; }

    public bool IsUp { get; init; }

    public bool IsRegistered { get; init; }

    public bool IsReady { get; init; }

    public bool HasCrashingKubelet { get; init; }

    public bool IsCordoned { get; init; }

    /// <summary>A cordon of Masterplan has an annotation on the Node.</summary>
    public bool HasOurCordon { get; init; }

    public IReadOnlyList<string> Taints { get; init; } = [];

    /// <summary>The version that it reported last.</summary>
    public string? Kubelet { get; init; }

    /// <summary>The version of the API server that runs on it.</summary>
    public string? ApiServer { get; init; }

    /// <summary>The etcd clusters in which it has a running member with a vote.</summary>
    public IReadOnlyList<EtcdCluster> Etcds { get; init; } = [];

    /// <summary>The etcd cluster of the API servers, if this machine leads it.</summary>
    public EtcdCluster? LedEtcd { get; init; }
}

/// <summary>The content is all that the cloud stores about it.</summary>
internal sealed record CloudResource(string Kind, Guid Id, string Name, Lazy<string> Content)
{
    internal const string SecurityGroup = "security group";

    public bool IsBilled => Kind != SecurityGroup;

    public override string ToString() => $"{Kind} '{Name}'";
}
