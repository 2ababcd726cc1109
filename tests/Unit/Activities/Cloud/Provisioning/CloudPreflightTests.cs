using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Exoscale.InstanceTypes;
using Masterplan.Exoscale.PrivateNetworks;
using Masterplan.Exoscale.Quotas;
using Masterplan.Exoscale.Zones;

namespace Masterplan.Activities.Tests.Cloud.Provisioning;

public sealed class CloudPreflightTests
{
    private static readonly Zone[] Zones = [new() { Name = "ch-gva-2" }, new() { Name = "ch-dk-2" }];

    private static readonly InstanceType[] Types =
    [
        Type("standard", "medium", 4096), Type("standard", "large", 8192), Type("standard", "micro", 512),
        Type("cpu", "huge", 32768) with { Authorized = false }, Type("memory", "large", 16384) with { Zones = ["ch-dk-2"] },
    ];

    [Fact]
    public void A_plan_that_the_cloud_can_hold_has_no_fault() => Check("").ShouldBeEmpty();

    [Theory]
    [InlineData("zone: de-fra-1", "zone: The cloud has no zone 'de-fra-1'; it has ch-gva-2, ch-dk-2.")]
    [InlineData("masters: {instanceType: standard.tiny}", "masters.instanceType: The cloud has no instance type 'standard.tiny'; of the same family it has standard.medium, standard.large, standard.micro.")]
    [InlineData("masters: {instanceType: tiny}", "masters.instanceType: The cloud has no instance type 'standard.tiny'; of the same family it has standard.medium, standard.large, standard.micro.")]
    [InlineData("workers: {instanceType: gpu.large}", "workers.instanceType: The cloud has no instance type 'gpu.large'; of the same family it has none.")]
    [InlineData("workers: {instanceType: cpu.huge}", "workers.instanceType: Instance type 'cpu.huge' is not open to this account in zone 'ch-gva-2'.")]
    [InlineData("workers: {instanceType: memory.large}", "workers.instanceType: Instance type 'memory.large' is not open to this account in zone 'ch-gva-2'.")]
    [InlineData("workers: {instanceType: standard.micro}", "workers.instanceType: Instance type 'standard.micro' has 512 MiB of memory; a node needs 2048 at least.")]
    public void What_the_cloud_does_not_offer_is_told(string spec, string fault) => Check(spec).ShouldBe([fault]);

    [Theory]
    [InlineData(20, 14, 0, null)]
    [InlineData(20, 15, 0, "workers.count: The quota of 'instance' is 20 with 15 in use, and 6 more are needed. Have it raised, or plan less.")]
    [InlineData(20, 20, 6, null)]
    [InlineData(20, 19, 4, "workers.count: The quota of 'instance' is 20 with 19 in use, and 2 more are needed. Have it raised, or plan less.")]
    [InlineData(-1, 500, 0, null)]
    public void The_quota_must_hold_what_is_still_missing(int limit, int usage, int held, string? fault) =>
        Check("", [new("instance", usage, limit)], held).ShouldBe(fault is null ? [] : [fault]);

    [Fact]
    public void The_elastic_ip_needs_room_unless_it_is_held_already()
    {
        Check("", [new("elastic-ip", 3, 3)]).ShouldBe(["The quota of 'elastic-ip' is 3 with 3 in use, and 1 more are needed. Have it raised, or plan less."]);
        Check("", [new("elastic-ip", 3, 3)], elasticIps: 1).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("template", "", false, true)]
    [InlineData("template", "", true, false)]
    [InlineData("iam-key", "", false, true)]
    [InlineData("iam-key", "", true, false)]
    [InlineData("iam-key", "addOns: {volumes: false}", false, false)]
    public void The_template_and_the_key_of_the_volumes_need_room(string resource, string spec, bool exist, bool isRefused)
    {
        var plan = TestPlans.Plan(spec);
        var made = plan.Resources.Where(_ => exist).ToLookup(one => one.Kind, one => one.Name);
        var faults = CloudPreflight.TemplateAndKeyQuotas(plan, [new(resource, 3, 3)], made);
        faults.Any(fault => fault.Message.Contains($"'{resource}' is 3 with 3 in use, and 1 more")).ShouldBe(isRefused);
    }

    [Fact]
    public void A_private_network_must_exist_once_in_the_zone()
    {
        var plan = TestPlans.Plan("""
            network: {private: inner}
            workers: {privateNetworks: [backend]}
            workerPools: [{name: gpu, privateNetworks: [backend, storage, other]}]
            """);
        PrivateNetwork[] networks = [new(Guid.NewGuid(), "backend"), new(Guid.NewGuid(), "storage"), new(Guid.NewGuid(), "storage")];
        CloudPreflight.Networks(plan, networks).Select(fault => $"{fault}").ShouldBe(
        [
            "network.private: Zone 'ch-gva-2' has no private network called 'inner'; it has backend, storage, storage.",
            "workerPools[0].privateNetworks: Zone 'ch-gva-2' has 2 private networks called 'storage'; it has backend, storage, storage.",
            "workerPools[0].privateNetworks: Zone 'ch-gva-2' has no private network called 'other'; it has backend, storage, storage.",
        ]);
    }

    [Theory]
    [InlineData("10.0.0.20", "10.0.0.1", false, null)]
    [InlineData("10.0.0.20", null, true, null)]
    [InlineData(null, null, true, "network.private: Private network 'backend' has no DHCP, so nodes would get no address there. Give it a first and a last address.")]
    [InlineData("10.244.3.20", null, true, "network.private: Private network 'backend' begins at 10.244.3.20, which 10.244.0.0/16 of the pods or Services contains. Choose other ranges for these.")]
    [InlineData("10.0.0.20", null, false, "workers.publicAddress: Private network 'backend' names no router, so nodes without a public address would not reach the internet. Set its DHCP option 'routers' to your gateway.")]
    public void The_network_between_the_nodes_gives_addresses_and_a_way_out(string? first, string? router, bool isPublic, string? fault)
    {
        var plan = TestPlans.Plan($"network: {{private: backend}}\nworkers: {{publicAddress: {(isPublic ? "true" : "false")}}}");
        var network = new PrivateNetwork(Guid.NewGuid(), "backend") { StartIp = first, Options = new() { Routers = router is null ? [] : [router] } };
        CloudPreflight.OfNodes(plan, network).Select(found => $"{found}").ShouldBe(fault is null ? [] : [fault]);
    }

    [Theory]
    [InlineData("workers: {publicAddress: false}", true)]
    [InlineData("workers: {count: 0}\nworkerPools: [{name: inner, publicAddress: false}]", true)]
    [InlineData("workerPools: [{name: inner, publicAddress: false}]", false)]
    [InlineData("workers: {publicAddress: false}\naddOns: {ingress: none}", false)]
    public void The_ingress_controller_needs_a_worker_with_a_public_address(string spec, bool isRefused) =>
        Check($"network: {{private: backend}}\n{spec}").ShouldBe(isRefused
            ? ["addOns.ingress: No worker has a public address, so nothing would reach the ingress controller. Write none, or add workers with public addresses."]
            : []);

    [Fact]
    public void Several_faults_are_told_at_once() => Check("zone: de-fra-1\nmasters: {instanceType: standard.tiny}", [new("instance", 1, 1)]).Count.ShouldBe(3);

    private static List<string> Check(string spec, Quota[]? quotas = null, int instances = 0, int elasticIps = 0) =>
        [.. CloudPreflight.Check(TestPlans.Plan(spec), Zones, Types, quotas ?? [], instances, elasticIps).Select(fault => fault.ToString())];

    private static InstanceType Type(string family, string size, long mebibytes) =>
        new() { Id = Guid.NewGuid(), Family = family, Size = size, Memory = mebibytes << 20, Authorized = true };
}
