using System.Collections.Immutable;
using k8s.Models;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Health;

/// <summary>All that was seen of a cluster. Rules turn it into conditions, and read nothing else.</summary>
internal sealed record ClusterSnapshot(ClusterPlan Plan, DateTimeOffset At)
{
    /// <summary>The parts that were asked for. Each of them may still be unknown.</summary>
    public SnapshotParts Parts { get; init; }

    /// <summary>Why the bastion does not work. Nothing behind it was read.</summary>
    public string? RouteFault { get; init; }

    public IReadOnlyList<LedgerEntry> Held { get; init; } = [];

    /// <summary>The configured nodes. The snapshot of a gate has only those that it tests.</summary>
    public IReadOnlyList<PlannedNode> Built { get; init; } = [];

    /// <summary>The masters that have ever joined etcd. A growing cluster has others too.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>All instances of the cluster's zone.</summary>
    public Observed<IReadOnlyList<Instance>> Instances { get; init; }

    public IReadOnlyList<AbsentMachine> Absent { get; init; } = [];

    public List<MovedMachine> Moved => MovedMachines.Of(Plan, Built, Held, Instances.Value ?? []);

    /// <summary>The masters whose API server is ready.</summary>
    public IReadOnlyList<string> ReadyApiServers { get; init; } = [];

    /// <summary>The address of the server that has listed the nodes.</summary>
    public string? ApiServer { get; init; }

    public Observed<IReadOnlyDictionary<string, V1Node>> Nodes { get; init; }

    public ImmutableDictionary<string, Observed<MachineFacts>> Machines { get; init; } = [];

    public IReadOnlyList<KeyReading> Keys { get; init; } = [];

    /// <summary>Null without WireGuard.</summary>
    public TunnelReading? Tunnels { get; init; }

    public DriftReading Drift { get; init; } = new();

    /// <summary>By the id of the etcd cluster.</summary>
    public ImmutableDictionary<string, Observed<EtcdReading>> Etcd { get; init; } = [];

    public Observed<IReadOnlyList<string>> UnreadyStaticPods { get; init; }

    public Observed<IReadOnlyList<WorkloadPods>> Workloads { get; init; }

    /// <summary>The admission webhooks that fail closed without a backend, or are still relaxed.</summary>
    public Observed<IReadOnlyList<WebhookFault>> DeadWebhooks { get; init; }

    public Observed<IReadOnlyList<(string Name, string Text)>> DeadApiServices { get; init; }

    /// <summary>The nodes whose CSINode lacks the volume driver, although its pod has been ready there for a while.</summary>
    public Observed<IReadOnlyList<string>> NodesWithoutDriver { get; init; }

    public Observed<TrafficReading> Traffic { get; init; }

    /// <summary>The tests that this host has made as a user would.</summary>
    public Observed<IReadOnlyList<TrafficPath>> Usage { get; init; }

    /// <summary>The HTTP and Prometheus checks that did not pass.</summary>
    public IReadOnlyList<Condition> FailedRequests { get; init; } = [];

    /// <summary>Null if the Jobs of the spec's checks have not run.</summary>
    public JobResult? Jobs { get; init; }

    public IReadOnlyList<ActiveRun> Runs { get; init; } = [];

    /// <summary>The run that holds the disruption lock.</summary>
    public string? LockOwner { get; init; }

    /// <summary>The cluster's recorded version of Kubernetes.</summary>
    public string? Version { get; init; }

    public UpgradeRecord? Upgrade { get; init; }

    public AwaitedReboot? AwaitedReboot { get; init; }

    public IReadOnlyList<UpdateTrial> UpdateTrials { get; init; } = [];

    public DateTimeOffset? AuthoritiesExpire { get; init; }

    public IReadOnlyList<string> LostVolumes { get; init; } = [];

    public IReadOnlyList<string> OldCredentials { get; init; } = [];

    public BackupGaps BackupGaps { get; init; } = new();

    public string Cluster => Plan.Name;

    public IEnumerable<string> BuiltMasters =>
        Built.Where(node => node.Role == NodeRole.Master).Select(node => node.Name);

    public V1Node? FindNode(string name) => Nodes.Value?.GetValueOrDefault(name);

    public bool IsReady(string node) => FindNode(node)?.IsReady() == true;

    public bool IsAbsent(string node) => Absent.Any(machine => machine.Node.Name == node);

    /// <summary>Null if the machine did not answer over SSH.</summary>
    public MachineFacts? FactsOf(string node) => Machines.GetValueOrDefault(node).Value;

    /// <summary>Whether the machine was asked over SSH, and gave no answer in time.</summary>
    public bool IsUnanswered(string node) => Machines.ContainsKey(node) && FactsOf(node) is null;

    /// <summary>Whether the machine was asked, and shows no sign of life: not over SSH, in the API, or in etcd.</summary>
    public bool IsSilent(string node) =>
        IsUnanswered(node)
        && !IsReady(node)
        && !ReadyApiServers.Contains(node)
        && !Etcd.Values.Any(etcd => etcd.Value?.Answers(node) == true);

    public bool IsLost(string node) => IsAbsent(node) || IsSilent(node);
}

/// <summary>A caller names the parts that it needs, so that frequent checks stay cheap.</summary>
[Flags]
internal enum SnapshotParts
{
    None = 0,
    Nodes = 1,
    Cloud = 2,
    Machines = 4,
    Etcd = 8,
    Workloads = 16,
    Traffic = 32,
    Checks = 64,

    /// <summary>
    /// It needs the nodes, the cloud and the machines. No gate or soak reads it.
    /// It also adds the tests of rotating samples, which no baseline could be compared with.
    /// </summary>
    Drift = 1024,

    /// <summary>Active runs, and what earlier runs have recorded.</summary>
    Records = 128,

    /// <summary>Whether the account and the bucket still have the volumes and backups of the records.</summary>
    Care = 256,

    /// <summary>The tests from the side of users. No gate needs them.</summary>
    Usage = 512,

    Live = Nodes | Cloud | Machines | Etcd | Workloads | Traffic | Checks | Usage,
}
