using System.Text.Json;
using System.Text.Json.Nodes;
using k8s.Models;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Tests.Health.Usage;

public sealed class ObjectReportsTests
{
    private const string Worker = "demo-worker-1";
    private const string Master = "demo-master-1";
    private const string Old = "\"2027-01-04T11:00:00Z\"";
    private const string New = "\"2027-01-04T11:59:30Z\"";
    private const string Ours = "managedFields: [{manager: masterplan, operation: Apply}]";
    private const string Remaining = "{type: NamespaceContentRemaining, status: 'True', message: widgets}";

    private static readonly DateTimeOffset Now = new(2027, 1, 4, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("servicecidr", "name: kubernetes", "conditions: [{type: Ready, status: 'True'}]", "")]
    [InlineData("servicecidr", "name: kubernetes", $"conditions: [{{type: Ready, status: 'False', lastTransitionTime: {New}}}]", "")]
    [InlineData("servicecidr", "name: kubernetes", $"conditions: [{{type: Ready, status: 'False', lastTransitionTime: {Old}}}]", "BadCondition")]
    [InlineData("deployment", $"name: a, {Ours}", "conditions: [{type: ReplicaFailure, status: 'True'}]", "BadCondition")]
    [InlineData("deployment", "name: a", "conditions: [{type: ReplicaFailure, status: 'True'}]", "BadCondition of an application")]
    [InlineData("flowschema", "name: a", "conditions: [{type: Dangling, status: 'False'}]", "")]
    [InlineData("flowschema", "name: a", "conditions: [{type: Dangling, status: 'True'}]", "BadCondition of an application")]
    [InlineData("persistentvolume", "name: a", "phase: Failed", "BadCondition of an application")]
    [InlineData("volumeattachment", "name: a", "detachError: {message: busy}", "BadCondition of an application")]
    [InlineData("namespace", $"name: a, deletionTimestamp: {New}", "", "")]
    [InlineData("namespace", $"name: a, deletionTimestamp: {Old}", "", "StuckDeletion")]
    [InlineData("namespace", $"name: a, deletionTimestamp: {Old}", $"conditions: [{Remaining}]", "StuckDeletion of an application")]
    [InlineData("service", $"name: a, deletionTimestamp: {Old}, finalizers: [a/b]", "", "StuckDeletion of an application")]
    [InlineData("service", $"name: a, deletionTimestamp: {Old}, finalizers: [a/b], {Ours}", "", "StuckDeletion")]
    public void Conditions_and_deletions_count_once_they_last(string kind, string metadata, string status, string expected) =>
        Summary(ObjectReports.Of(kind, Parse($"metadata: {{{metadata}}}\nstatus: {{{status}}}"), Now)).ShouldBe(expected);

    [Theory]
    [InlineData("Ready", "False", "")]
    [InlineData("DiskPressure", "True", "")]
    [InlineData("NetworkUnavailable", "False", "")]
    [InlineData("NetworkUnavailable", "True", "BadCondition")]
    [InlineData("KernelDeadlock", "True", "BadCondition")]
    [InlineData("SomethingElse", "True", "")]
    public void A_node_reports_what_no_other_rule_reads(string type, string status, string expected)
    {
        var node = new V1Node { Metadata = new() { Name = Worker }, Status = new() { Conditions = [new() { Type = type, Status = status }] } };

        Summary(ObjectReports.Of(node, Now)).ShouldBe(expected);
    }

    [Theory]
    [InlineData($"deletionTimestamp: {New}", "")]
    [InlineData($"deletionTimestamp: {Old}", "StuckDeletion")]
    [InlineData($"deletionTimestamp: {Old}, finalizers: [a/b]", "StuckDeletion of an application")]
    public void A_pod_that_only_its_kubelet_holds_is_the_clusters_fault(string metadata, string expected) =>
        Summary(new[] { ObjectReports.Of(Pod("a", metadata: metadata), Now) }.OfType<ObjectReport>()).ShouldBe(expected);

    [Theory]
    [InlineData("10.244.1.3", "", "running", "")]
    [InlineData("10.244.1.2", "", "running", "SharedAddress")]
    [InlineData("10.96.0.7", "", "running", "SharedAddress")]
    [InlineData("10.244.1.2", "", "waiting", "")]
    [InlineData("10.244.1.2", $"deletionTimestamp: {New}", "running", "")]
    [InlineData("192.0.2.1", "", "running", "")]
    public void Only_running_pods_hold_an_address(string address, string metadata, string state, string expected) =>
        Summary(Shared("", Pod("a"), Pod("b", address, metadata, state))).ShouldBe(expected);

    [Theory]
    [InlineData(Worker, "hostPort: 80", "port 80/tcp")]
    [InlineData(Worker, "hostPort: 22", "belongs to SSH")]
    [InlineData(Worker, "hostPort: 31000", "belongs to the service 'shop/web'")]
    [InlineData(Worker, "hostPort: 8080", "belongs to the pod 'shop/a'")]
    [InlineData(Worker, "hostPort: 80, protocol: UDP", null)]
    [InlineData(Worker, "hostPort: 80, hostIP: 127.0.0.1", null)]
    [InlineData(Worker, "containerPort: 80", null)]
    [InlineData(Master, "hostPort: 80", null)]
    [InlineData(Master, "hostPort: 8080", null)]
    [InlineData(Master, "hostPort: 12379", "belongs to etcd")]
    public void A_host_port_must_be_free_on_its_node(string node, string port, string? cause)
    {
        var reports = Shared("", Pod("a", port: "hostPort: 8080"), Pod("b", "10.244.1.3", port: port, node: node));

        reports.Count.ShouldBe(cause is null ? 0 : 1);
        reports.ShouldAllBe(report => report.Node == node && report.Subject.Name == "b" && report.Cause.Contains(cause!));
    }

    [Theory]
    [InlineData("192.0.2.1", "SharedPort")]
    [InlineData("192.0.2.99", "")]
    public void An_external_IP_must_not_take_a_port_of_a_node(string address, string expected) =>
        Summary(Shared($"externalIPs: [{address}],")).ShouldBe(expected);

    [Fact]
    public void An_applications_trouble_is_care_and_many_pods_of_a_node_give_one_finding()
    {
        var pods = Enumerable.Range(0, 9).Select(number => Pod($"p{number}", metadata: $"deletionTimestamp: {Old}"));
        var held = Pod("held", metadata: $"deletionTimestamp: {Old}, finalizers: [a/b]");
        var drift = new DriftReading { Reports = new([.. pods.Append(held).Select(pod => ObjectReports.Of(pod, Now)!)]) };
        var snapshot = Snapshots.Sound with { Parts = Snapshots.Sound.Parts | SnapshotParts.Drift, Drift = drift };

        snapshot.Keys().ShouldBe($"kubernetes/deletion/{Worker}");
        Conditions.Of(snapshot).ShouldContain(one => one.IsDue && one.Key == "kubernetes/deletion/pod/shop/held");
    }

    private static List<ObjectReport> Shared(string ofService, params V1Pod[] pods)
    {
        var service = Parse($$"""
            metadata: {name: web, namespace: shop}
            spec: { {{ofService}} clusterIP: 10.96.0.7, ports: [{port: 443, nodePort: 31000}] }
            """);
        var node = new V1Node
        {
            Metadata = new() { Name = Worker }, Status = new() { Addresses = [new() { Type = "InternalIP", Address = "192.0.2.1" }] },
        };
        return [.. new SharedAddresses(TestPlans.Plan(), [node], pods, [service]).FindAll()];
    }

    private static V1Pod Pod(
        string name, string address = "10.244.1.2", string metadata = "", string state = "running", string port = "", string node = Worker) =>
        PodList.Of(JsonSerializer.SerializeToElement(Parse($$"""
            metadata: {name: {{name}}, namespace: shop, {{metadata}} }
            spec: {nodeName: {{node}}, containers: [{ports: [{ {{port}} }]}] }
            status: {podIP: {{address}}, hostIP: 192.0.2.1, containerStatuses: [{state: { {{state}}: {} } }] }
            """)));

    /// <summary>Only a document that was read from JSON converts its strings to times.</summary>
    private static JsonObject Parse(string yaml) => JsonNode.Parse(YamlObjects.Parse(yaml).Single().ToJsonString())!.AsObject();

    private static string Summary(IEnumerable<ObjectReport> reports) =>
        string.Join(", ", reports.Select(report => report.IsOfApplication ? $"{report.Kind} of an application" : $"{report.Kind}"));
}
