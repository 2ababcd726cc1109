using System.Text.Json.Nodes;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Exoscale.ElasticIps;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.SecurityGroups;

namespace Masterplan.Activities.Tests.Health;

public sealed class DriftTests
{
    private const string Udp = "UDP from workers";

    private static readonly ClusterPlan Plan = Snapshots.Sound.Plan;
    private static readonly ElasticIp Address = new() { Id = Guid.NewGuid() };
    private static readonly List<SecurityGroup> Groups = [.. Plan.Groups.Select(GroupOf)];

    private static readonly CloudState SoundCloud = new()
    {
        Addresses = [Address],
        Groups = Groups,
        Machines = [.. Plan.AllNodes.Select(node => (node, InstanceOf(node)))],
    };

    private static readonly DriftReading Sound = new() { Cloud = new(SoundCloud), Objects = new([]) };
    private static readonly DriftReading LostRule = WithRules(rules =>
        rules.Where(rule => rule.Description != Udp));
    private static readonly DriftReading Unbound =
        Sound with { Objects = new([new("coredns", "/path", "Binding")]) };

    private static readonly Dictionary<string, DriftReading> Cases = new()
    {
        ["sound"] = Sound,
        ["unread"] = new(),
        ["address deleted"] = Sound with { Cloud = new(SoundCloud with { Addresses = [] }) },
        ["address detached"] = WithMachines(instance => instance with { ElasticIps = [] }),
        ["groups left"] = WithMachines(instance => instance with { SecurityGroups = [] }),
        ["group deleted"] = Sound with { Cloud = new(SoundCloud with { Groups = [Groups[0]] }) },
        ["network left"] = Sound with { Cloud = new(SoundCloud with { Network = Guid.NewGuid() }) },
        ["rule deleted"] = LostRule,
        ["rule of a newer spec"] = LostRule with { Pending = [new("demo-worker", Udp)] },
        ["rule beside a run"] = LostRule with { IsBesideRun = true },
        ["port opened"] = WithRules(rules => rules.Append(new(FlowDirection: FlowDirection.Ingress))),
        ["egress limited"] = WithRules(rules => rules.Append(new(FlowDirection: FlowDirection.Egress))),
        ["object deleted"] = Unbound,
        ["object of a newer spec"] = Unbound with { Pending = [new("coredns", "/path")] },
        ["file damaged"] = WithNode(Snapshots.Worker, files: new(["/file"], IsDamage: true)),
        ["file of a newer spec"] = WithNode(Snapshots.Worker, files: new(["/file"], IsDamage: false)),
        ["no inodes"] = WithNode(Snapshots.Worker, "no-inodes /var/log/pods\nno-inodes /run"),
        ["no runtime"] = WithNode(Snapshots.Worker, "no-runtime runc\nno-pause pause:3"),
        ["other network"] = WithNode(Snapshots.Worker, "no-plugin /etc/cni/net.d/05-other.conf"),
        ["own endpoint"] = WithEndpoint("192.0.2.1"),
        ["stray endpoint"] = WithEndpoint("192.0.2.9"),
        ["no processes"] = WithNode(Snapshots.Worker, "no-processes 20 of 20"),
    };

    [Theory]
    [InlineData("sound", "")]
    [InlineData("unread", "")]
    [InlineData("address deleted", "cloud/elastic-ip/api")]
    [InlineData("address detached", "cloud/elastic-ip/api")]
    [InlineData("groups left", "cloud/security-group/demo-master cloud/security-group/demo-worker")]
    [InlineData("group deleted", "cloud/security-group/demo-worker")]
    [InlineData("network left", "cloud/private-network")]
    [InlineData("rule deleted", "cloud/security-group/demo-worker")]
    [InlineData("rule of a newer spec", "")]
    [InlineData("rule beside a run", "")]
    [InlineData("port opened", "")]
    [InlineData("egress limited", "cloud/security-group/demo-worker")]
    [InlineData("object deleted", "objects/coredns")]
    [InlineData("object of a newer spec", "")]
    [InlineData("file damaged", "files/demo-worker-1")]
    [InlineData("file of a newer spec", "")]
    [InlineData("no inodes", "vitals/demo-worker-1/no-inodes")]
    [InlineData("no processes", "vitals/demo-worker-1/no-processes")]
    [InlineData("no runtime", "vitals/demo-worker-1/no-runtime vitals/demo-worker-1/no-pause")]
    [InlineData("other network", "vitals/demo-worker-1/no-plugin")]
    [InlineData("own endpoint", "")]
    [InlineData("stray endpoint", "api-endpoints")]
    public void Only_a_change_by_others_is_a_finding(string name, string keys) =>
        Snapshot(Cases[name]).Keys().ShouldBe(keys);

    [Theory]
    [InlineData("rule deleted", PathKinds.Pod, "cloud/security-group/demo-worker")]
    [InlineData("rule of a newer spec", PathKinds.Pod, "traffic/pod-network")]
    [InlineData("object deleted", PathKinds.Dns, "objects/coredns")]
    [InlineData("object deleted", PathKinds.Pod, "objects/coredns traffic/pod-network")]
    public void Drift_explains_only_the_tests_that_it_can_break(string name, string kind, string keys)
    {
        var path = new TrafficPath(Snapshots.Worker, "demo-master-1", kind, TrafficPath.Fails);

        (Snapshot(Cases[name]) with { Traffic = new(new([path])) }).Keys().ShouldBe(keys);
    }

    [Theory]
    [InlineData("3", "vitals/demo-master-3/read-only")]
    [InlineData("2", "vitals/demo-master-3/read-only etcd/kubernetes/demo-master-2")]
    public void Read_only_folder_explains_only_its_own_member(string silent, string keys) =>
        Snapshot(WithNode("demo-master-3", $"read-only {EtcdCluster.Kubernetes.DataFolder}"))
            .WithSilentMembers("kubernetes", silent).Keys().ShouldBe(keys);

    [Theory]
    [InlineData("endpoint-AB12-shop/web/tcp/http__10.2.0.4/80", 2)]
    [InlineData("endpoint-AB12-shop/web/tcp/$(date)", 1)]
    public void Only_a_plain_chain_reaches_a_command(string chain, int commands) =>
        Snapshot(WithNode(Snapshots.Worker, $"empty-chain 0abc {chain}"))
            .Findings().Single().Remedies.Single().Commands.Count.ShouldBe(commands);

    [Fact]
    public void Output_that_is_cut_off_is_no_reading()
    {
        const string Output = "no-inodes /run\nno-space /run\nread";

        Enumerable.Range(0, Output.Length).ShouldAllBe(length => NodeVitals.Parse(Output.Substring(0, length)) == null);
    }

    [Theory]
    [InlineData("/etc/kubernetes/pki/sa.key", true)]
    [InlineData("/etc/kubernetes/pki/sa.key /unit", false)]
    [InlineData("/etc/haproxy/haproxy.cfg", false)]
    public void File_is_damaged_if_the_units_have_the_hash_of_the_right_one(string changed, bool isDamage)
    {
        NodeFile[] files = [new("/etc/kubernetes/pki/sa.key", default), new("/etc/haproxy/haproxy.cfg", default)];
        var desired = new NodeConfiguration(files, [new("unit", new("/unit", default))], []);
        var intact = desired.AllFiles.ExceptBy(changed.Split(' '), file => file.Path);

        ChangedFiles.Of(desired, intact.ToDictionary(file => file.Path, file => file.Fact)).IsDamage.ShouldBe(isDamage);
    }

    [Theory]
    [InlineData("kubectl-edit", "f:targetPort", "spec.ports.targetPort")]
    [InlineData("kubectl-edit", "f:name", null)]
    [InlineData("masterplan", "f:targetPort", null)]
    public void Field_counts_if_another_manager_has_changed_it(string manager, string managed, string? field)
    {
        var change = ChangedObject.Compare("coredns", Service(53), Service(54));

        (change?.Fields.Single()).ShouldBe(field);

        JsonObject Service(int target) => JsonNode.Parse($$"""
            {
              "apiVersion": "v1", "kind": "Service", "spec": { "ports": [{ "port": 53, "targetPort": {{target}} }] },
              "metadata": { "name": "dns", "managedFields": [{
                "manager": "{{manager}}",
                "fieldsV1": { "f:spec": { "f:ports": { "k:{\"port\":53}": { "{{managed}}": {} } } } }
              }] }
            }
            """)!.AsObject();
    }

    [Fact]
    public void Powered_off_master_is_started_first_and_replaced_if_that_fails()
    {
        var snapshot = Snapshots.Sound with { Absent = [new(Plan.Masters[2], IsDeleted: false)] };

        snapshot.Findings().Single().Advice.ShouldMatch("^Start it .* `masterplan master-replace demo demo-master-3`");
    }

    private static ClusterSnapshot Snapshot(DriftReading drift) => Snapshots.Sound with
    {
        Parts = Snapshots.Sound.Parts | SnapshotParts.Drift,
        Drift = drift,
        Held =
        [
            new(ResourceKinds.ElasticIp, Plan.ElasticIpDescription, $"{Address.Id}", "192.0.2.1", "run"),
            .. Groups.Select(group => new LedgerEntry(ResourceKinds.SecurityGroup, group.Name, $"{group.Id}", null, "run")),
        ],
    };

    private static DriftReading WithNode(string node, string faults = "", ChangedFiles? files = null) =>
        Sound with { Nodes = [new(node, new(NodeVitals.Parse($"{faults}\nread")), new(files))] };

    private static DriftReading WithEndpoint(string address)
    {
        var slice = JsonNode.Parse($$"""{ "metadata": {}, "endpoints": [{ "addresses": ["{{address}}"] }] }""");
        return Sound with { ApiSlices = new([slice!.AsObject()]) };
    }

    private static DriftReading WithMachines(Func<Instance, Instance> change)
    {
        var machines = SoundCloud.Machines.Select(one => (one.Node, change(one.Instance)));
        return Sound with { Cloud = new(SoundCloud with { Machines = [.. machines] }) };
    }

    private static DriftReading WithRules(
        Func<IEnumerable<SecurityGroupRule>, IEnumerable<SecurityGroupRule>> change)
    {
        var workers = Groups[1] with { Rules = [.. change(Groups[1].Rules)] };
        return Sound with { Cloud = new(SoundCloud with { Groups = [Groups[0], workers] }) };
    }

    private static Instance InstanceOf(PlannedNode node) => new()
    {
        ElasticIps = [new(Address.Id, null)],
        SecurityGroups = [new(Groups[(int)node.Role].Id)],
    };

    private static SecurityGroup GroupOf(PlannedGroup group) =>
        new() { Id = Guid.NewGuid(), Name = group.Name, Rules = [.. group.Rules.Select(RuleOf)] };

    private static SecurityGroupRule RuleOf(PlannedRule rule) => new(
        Guid.Empty, rule.Description, FlowDirection.Ingress, SecurityRules.Protocol(rule),
        rule.StartPort, rule.EndPort, rule.Network, new(Name: rule.SourceGroup));
}
