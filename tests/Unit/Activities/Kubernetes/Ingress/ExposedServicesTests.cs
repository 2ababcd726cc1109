using System.Text.Json.Nodes;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Ingress;

namespace Masterplan.Activities.Tests.Kubernetes.Ingress;

public sealed class ExposedServicesTests
{
    private static readonly Dictionary<string, string> ElasticIps = new() { ["default/a"] = "198.51.100.20" };
    private static readonly string[] Workers = ["192.0.2.101", "192.0.2.102"];

    [Theory]
    [InlineData("{port: 5432}", "")]
    [InlineData("{port: 53, protocol: UDP}, {port: 53}", "")]
    [InlineData("{port: 443}", "Port 443/tcp of the workers is in use by the ingress controller. Choose another port.")]
    [InlineData("{port: 10250}", "Port 10250/tcp of the workers is in use by the kubelet. Choose another port.")]
    [InlineData("{port: 53, protocol: UDP}", "An elastic IP needs a TCP port for its health check, and cannot forward SCTP.")]
    [InlineData("{port: 5432}], selector: {}, x: [", "The Service has no selector.")]
    [InlineData("{port: 5432}], loadBalancerSourceRanges: [10.0.0.0/8], x: [", "With loadBalancerSourceRanges, Exoscale's health checks would fail. Use a NetworkPolicy instead.")]
    public void A_Service_gets_an_elastic_IP_or_a_reason(string ports, string refusal) =>
        (Decide(Service("a", ports)).ShouldHaveSingleItem().Refusal ?? "").ShouldBe(refusal);

    [Theory]
    [InlineData("flannel", "{port: 30080}", "node ports")]
    [InlineData("flannel", "{port: 1}, {port: 32767, protocol: UDP}", "node ports")]
    [InlineData("flannel", "{port: 1}, {port: 68, protocol: UDP}", "DHCP")]
    [InlineData("flannel", "{port: 9080}", "kube-network-policies")]
    [InlineData("cilium", "{port: 4240}", "Cilium")]
    public void No_Service_opens_an_internal_port(string plugin, string ports, string holder) =>
        ExposedServices.Decide(TestPlans.Plan($"network: {{plugin: {plugin}, encryption: none}}"), [Service("a", ports)]).Single().Refusal.ShouldNotBeNull().ShouldContain(holder);

    [Fact]
    public void The_older_Service_keeps_the_port() =>
        Decide(Service("b", "{port: 5432}", minute: 2), Service("a", "{port: 5432}", minute: 1)).Select(service => service.Refusal)
            .ShouldBe([null, "Port 5432/tcp of the workers is in use by Service 'default/a'. Choose another port."]);

    [Fact]
    public void Without_a_worker_that_has_a_public_address_no_Service_gets_an_elastic_IP() =>
        ExposedServices.Decide(TestPlans.Plan("network: {private: backend}\nworkers: {publicAddress: false}"), [Service("a", "{port: 5432}")])
            .ShouldHaveSingleItem().Refusal.ShouldBe("No worker has a public address.");

    [Fact]
    public void Services_of_other_controllers_and_deleted_ones_are_left_alone()
    {
        var (other, deleted) = (Service("a", "{port: 1}"), Service("b", "{port: 2}"));
        other["spec"]!["loadBalancerClass"] = "other.example/class";
        deleted["metadata"]!["deletionTimestamp"] = "2026-12-01T00:00:00Z";
        Decide(other, deleted).ShouldBeEmpty();
        ExposedServices.Decide(TestPlans.Plan("addOns: {loadBalancers: false}"), [Service("a", "{port: 1}")]).ShouldBeEmpty();
    }

    [Fact]
    public void The_workers_accept_the_traffic_before_the_Service_shows_its_address()
    {
        var service = Service("a", "{port: 5432, targetPort: pg, nodePort: 31000}");
        var changes = Changes(service);
        changes.Select(change => ($"{change.Path}", change.IsStatus)).ShouldBe(
            [("/api/v1/namespaces/default/services/a-workers", false), ("/api/v1/namespaces/default/services/a-workers", true), ("/api/v1/namespaces/default/services/a", true)]);
        changes[0].Content!["spec"]!["ports"]!.ToJsonString().ShouldBe("""[{"port":5432,"targetPort":"pg"}]""");
        changes[1].Content!["loadBalancer"]!.ToJsonString().ShouldBe("""{"ingress":[{"ip":"192.0.2.101"},{"ip":"192.0.2.102"}]}""");
        changes[2].Content!["loadBalancer"]!.ToJsonString().ShouldBe("""{"ingress":[{"ip":"198.51.100.20"}]}""");

        var companion = changes[0].Content!;
        (companion["status"], service["status"]) = (changes[1].Content, changes[2].Content);
        Changes(service, companion).ShouldBeEmpty();
        service["spec"]!["type"] = "ClusterIP";
        Changes(service, companion).ShouldHaveSingleItem().ShouldBe(new(ApiPath.Of<k8s.Models.V1Service>("default", "a-workers"), null));
    }

    [Fact]
    public void A_refused_Service_gets_one_event()
    {
        var service = Service("a", "{port: 22}");
        var changes = Changes(service);
        changes[0].Content!["message"]!.ToString().ShouldStartWith("Port 22/tcp of the workers is in use by SSH.");
        service["status"] = changes[1].Content;
        Changes(service).ShouldBeEmpty();
    }

    [Fact]
    public void A_users_Service_with_the_companions_name_is_left_alone()
    {
        var own = Service("a-workers", "{port: 7078}");
        own["spec"]!["type"] = "ClusterIP";
        var changes = Changes(Service("a", "{port: 7077}"), own);
        changes.ShouldNotContain(change => $"{change.Path}".EndsWith("/a-workers"));
        changes[0].Content!["message"]!.ToString().ShouldStartWith("Masterplan needs the name 'a-workers'");
    }

    [Theory]
    [InlineData(1000, true, true)]
    [InlineData(1000, true, false)]
    [InlineData(5432, false, true)]
    public void An_edit_of_an_older_Service_takes_no_port_from_its_holder(int before, bool olderListens, bool holderListens) =>
        Decide(Service("old", "{port: 5432}"), Companion("old", before, olderListens), Service("pg", "{port: 5432}", minute: 1), Companion("pg", 5432, holderListens))
            .Select(service => service.Refusal).ShouldBe(["Port 5432/tcp of the workers is in use by Service 'default/pg'. Choose another port.", null]);

    [Fact]
    public void Two_Services_can_swap_their_ports() =>
        Decide(Service("a", "{port: 2}"), Companion("a", 1), Service("b", "{port: 1}"), Companion("b", 2)).ShouldAllBe(service => service.Refusal == null);

    [Fact]
    public void With_load_balancers_off_only_Masterplans_own_status_is_cleared()
    {
        var (published, refused, foreign) = (Service("a", "{port: 1}"), Service("b", "{port: 22}"), Service("c", "{port: 3}"));
        (refused["status"], foreign["status"]) = (Changes(refused)[^1].Content, Changes(published)[^1].Content);
        ExposedServices.Changes([published, Companion("a", 1), refused, foreign], [], ElasticIps, Workers, DateTimeOffset.UnixEpoch)
            .Select(change => ($"{change.Path}".Split('/')[^1], change.IsStatus)).ShouldBe([("a", true), ("b", true), ("a-workers", false)]);
    }

    private static JsonObject Companion(string owner, int port, bool listens = true)
    {
        var companion = Service($"{owner}-workers", $"{{port: {port}}}");
        companion["spec"]!["loadBalancerClass"] = "masterplan/workers";
        companion["status"] = listens ? JsonNode.Parse("""{"loadBalancer":{"ingress":[{"ip":"192.0.2.101"}]}}""") : null;
        return companion;
    }

    private static IReadOnlyList<ExposedService> Decide(params JsonObject[] services) => ExposedServices.Decide(TestPlans.Plan(), services);

    private static List<ServiceChange> Changes(params JsonObject[] services) => [.. ExposedServices.Changes(services, Decide(services), ElasticIps, Workers, DateTimeOffset.UnixEpoch)];

    private static JsonObject Service(string name, string ports, int minute = 0) => YamlObjects.Parse($$"""
        apiVersion: v1
        kind: Service
        metadata: {name: {{name}}, namespace: default, uid: uid-{{name}}, creationTimestamp: '2026-12-01T00:0{{minute}}:00Z'}
        spec: {type: LoadBalancer, {{(ports.Contains("selector") ? "" : "selector: {app: a}, ")}}ports: [{{ports}}]}
        """).Single();
}
