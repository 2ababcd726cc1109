using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class ClusterCostTests
{
    [Theory]
    [InlineData("", 363)]
    [InlineData("masters: { count: 1, instanceType: small, diskGib: 10 }\nworkers: { count: 0 }", 28)]
    [InlineData("workers: { instanceType: cpu.huge }", null)]
    public void A_month_costs_the_sum_of_instances_disks_and_the_elastic_IP(string spec, int? francs) => ClusterCost.PerMonth(TestPlans.Plan(spec)).ShouldBe(francs);
}
