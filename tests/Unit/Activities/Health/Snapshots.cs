using System.Collections.Immutable;
using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Tests.Health;

/// <summary>A sound cluster of three masters and a worker, and ways to break it.</summary>
internal static class Snapshots
{
    public const string Worker = "demo-worker-1";
    public const string Dns = "Deployment kube-system/coredns";

    private static readonly ClusterPlan Plan = TestPlans.Plan("""
        workers: {count: 1}
        addOns: {metricsServer: false, ingress: none, volumes: false, networkPolicies: false, trafficProbe: false}
        """);

    public static ClusterSnapshot Sound { get; } = new ClusterSnapshot(Plan, default)
    {
        Parts = SnapshotParts.Live | SnapshotParts.Records,
        Built = [.. Plan.AllNodes],
        Members = Masters("123"),
        ReadyApiServers = Masters("123"),
        Instances = new([]),
        Nodes = new(Plan.AllNodes.ToDictionary(node => node.Name, node => Node(node.Name, "True"))),
        Machines = Plan.AllNodes.ToImmutableDictionary(node => node.Name, node => new Observed<MachineFacts>(FactsOf(node))),
        UnreadyStaticPods = new([]),
        Workloads = new([new(Dns, 2, 2, false)]),
        DeadWebhooks = new([]),
        DeadApiServices = new([]),
        Traffic = new(new([])),
        Usage = new([]),
    }.WithSilentMembers("infra", "").WithSilentMembers("kubernetes", "");

    public static string[] Masters(string numbers) => [.. numbers.Select(number => $"demo-master-{number}")];

    public static List<Condition> Findings(this ClusterSnapshot snapshot) => [.. Conditions.Of(snapshot).Where(one => one.IsFinding)];

    public static string Keys(this ClusterSnapshot snapshot) => string.Join(' ', snapshot.Findings().Select(finding => finding.Key));

    public static ClusterSnapshot WithSilentMembers(this ClusterSnapshot snapshot, string id, string numbers)
    {
        var status = new EtcdMemberStatus("1", "1", "1", 1, 1, 1, "", []);
        var members = Masters("123").Select(name => new EtcdMember(name, false, Masters(numbers).Contains(name) ? null : status)).ToList();
        var health = EtcdVerdict.Judge(new(members, LinearizableRead: true, []), expectedMembers: 3);
        return snapshot.WithEtcd(id, _ => new(members, health));
    }

    public static ClusterSnapshot WithEtcd(this ClusterSnapshot snapshot, string id, Func<EtcdReading, EtcdReading> change) =>
        snapshot with { Etcd = snapshot.Etcd.SetItem(id, new(change(snapshot.Etcd.GetValueOrDefault(id).Value!))) };

    public static ClusterSnapshot WithFacts(this ClusterSnapshot snapshot, string node, Func<MachineFacts, MachineFacts?> change) =>
        snapshot with { Machines = snapshot.Machines.SetItem(node, new(change(snapshot.FactsOf(node)!))) };

    public static ClusterSnapshot WithNotReady(this ClusterSnapshot snapshot, string node) => snapshot with
    {
        Nodes = new(snapshot.Nodes.Value!.ToImmutableDictionary().SetItem(node, Node(node, "Unknown"))),
        ReadyApiServers = [.. snapshot.ReadyApiServers.Except([node])],
    };

    private static V1Node Node(string name, string ready) =>
        new() { Metadata = new() { Name = name }, Status = new() { Conditions = [new() { Type = "Ready", Status = ready }] } };

    private static MachineFacts FactsOf(PlannedNode node) => new()
    {
        Units = [(NodeUnits.Containerd, "active"), (NodeUnits.Kubelet, "active")],
        Sandboxes = StaticPods.Of(node.Role).ToDictionary(pod => $"{pod}-{node.Name}", _ => "abc"),
        FreeBytes = 1L << 40,
        ClockOffset = TimeSpan.Zero,
    };
}
