using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class ClusterPlanTests
{
    [Fact]
    public void Nodes_are_named_by_role_and_number()
    {
        var plan = TestPlans.Plan("workers: {count: 2}");
        plan.AllNodes.Select(node => node.Name).ShouldBe(["demo-master-1", "demo-master-2", "demo-master-3", "demo-worker-1", "demo-worker-2"]);
        plan.Groups.Select(group => group.Name).ShouldBe(["demo-master", "demo-worker"]);
        plan.SshKeyName.ShouldBe("demo-masterplan");
        plan.ElasticIpDescription.ShouldBe("demo: Kubernetes API");
        plan.TemplateName.ShouldBe("Flatcar Container Linux 4757.2.6");
    }

    [Fact]
    public void A_pool_has_nodes_and_anti_affinity_groups_of_its_own()
    {
        var plan = TestPlans.Plan("workers: {count: 1}\nworkerPools: [{name: gpu, count: 9, instanceType: gpu2.small}, {name: batch, antiAffinity: false}]");
        plan.Workers.Select(node => node.Name).ShouldBe(["demo-worker-1", .. Enumerable.Range(1, 9).Select(number => $"demo-gpu-{number}"), "demo-batch-1"]);
        plan.AntiAffinityGroups.ShouldBe(["demo-master-1", "demo-worker-1", "demo-gpu-1", "demo-gpu-2"]);
        plan.WorkersOf("gpu").Count.ShouldBe(9);
        plan.WorkersOf("").ShouldHaveSingleItem().Name.ShouldBe("demo-worker-1");
        Should.Throw<ConfigurationException>(() => plan.WorkersOf("cpu")).Message.ShouldBe("The workers of cluster 'demo': pool: There is no pool 'cpu'. The cluster has worker, gpu, batch.");
    }

    [Fact]
    public void Skipped_numbers_leave_gaps_and_no_anti_affinity_group_has_more_than_eight()
    {
        var plan = TestPlans.Plan("workers: {count: 16, skip: [2, 9, 30]}");
        plan.Workers.Select(node => node.Number).ShouldBe([1, 3, 4, 5, 6, 7, 8, 10, 11, 12, 13, 14, 15, 16, 17, 18]);
        plan.Workers.GroupBy(node => node.AntiAffinityGroup).Select(group => group.Count()).ShouldBe([7, 7, 2]);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 2)]
    [InlineData(8, 2)]
    [InlineData(9, 3)]
    [InlineData(16, 3)]
    [InlineData(100, 14)]
    public void An_anti_affinity_group_takes_eight_nodes_of_one_role(int workers, int groups)
    {
        var plan = TestPlans.Plan($"workers: {{count: {workers}}}");
        plan.AntiAffinityGroups.Count.ShouldBe(groups);
        plan.AllNodes.GroupBy(node => node.AntiAffinityGroup).ShouldAllBe(group => group.Count() <= 8 && group.Select(node => node.Role).Distinct().Count() == 1);
    }

    [Fact]
    public void A_grown_cluster_keeps_the_groups_of_the_nodes_it_had()
    {
        var before = TestPlans.Plan("workers: {count: 7}");
        var after = TestPlans.Plan("workers: {count: 20}");
        after.AllNodes.Where(node => before.AllNodes.Any(known => known.Name == node.Name)).Select(node => node.AntiAffinityGroup)
            .ShouldBe(before.AllNodes.Select(node => node.AntiAffinityGroup));
    }

    [Fact]
    public void A_node_that_is_not_planned_is_refused() =>
        Should.Throw<ConfigurationException>(() => TestPlans.Plan().Node("demo-worker-9")).Message
            .ShouldBe("Node 'demo-worker-9': The plan of cluster 'demo' has no such node; it has 3 masters and 3 workers.");

    [Theory]
    [InlineData("", "https://flatcar.cdn.cncf.io/stable/amd64-usr/4757.2.6/flatcar_production_exoscale_image.qcow2")]
    [InlineData("operatingSystem: {imageUrl: 'https://images.example.org/f.qcow2'}", "https://images.example.org/f.qcow2")]
    public void The_image_is_flatcars_own_unless_another_is_named(string spec, string url) => TestPlans.Plan(spec).ImageUrl.ShouldBe(url);

    [Fact]
    public void Workers_without_a_public_address_have_an_image_that_reads_user_data_from_a_drive()
    {
        var plan = TestPlans.Plan("network: {private: backend}\nworkerPools: [{name: inner, publicAddress: false}]");
        plan.Templates.Select(template => template.Url[(template.Url.LastIndexOf('/') + 1)..]).ShouldBe(["flatcar_production_exoscale_image.qcow2", "flatcar_production_kubevirt_image.qcow2"]);
        plan.AllNodes.Select(plan.TemplateOf).Distinct().ShouldBe(plan.Templates.Select(template => template.Name));
        plan.TemplateOf(plan.Node("demo-inner-1")).ShouldBe(plan.Templates[1].Name);
    }
}
