using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Workers;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Nodes.Workers;

public sealed class WorkerRemovalTests
{
    private static readonly ClusterPlan Plan = TestPlans.Plan("workers: {count: 11}");

    [Fact]
    public void Those_with_the_highest_numbers_go() => WorkerRemoval.Surplus(Plan, 8).ShouldBe(["demo-worker-9", "demo-worker-10", "demo-worker-11"]);

    [Fact]
    public void None_goes_if_there_are_as_many_as_wished() => WorkerRemoval.Surplus(Plan, 11).ShouldBeEmpty();

    [Fact]
    public void All_may_go() => WorkerRemoval.Surplus(Plan, 0).Count.ShouldBe(11);

    [Fact]
    public void Only_workers_of_the_pool_go()
    {
        var plan = TestPlans.Plan("workerPools: [{name: gpu, count: 2}]");
        WorkerRemoval.Surplus(plan, 1, "gpu").ShouldBe(["demo-gpu-2"]);
        Should.Throw<ConfigurationException>(() => WorkerRemoval.Surplus(plan, 3, "gpu")).Message.ShouldContain("masterplan worker-add demo --pool gpu --workers 3");
    }

    [Theory]
    [InlineData("demo-worker-2", "workers: {skip: [2], count: 4}\nworkerPools: [{name: gpu, count: 2}]")]
    [InlineData("demo-worker-5", "workers: {count: 4}\nworkerPools: [{name: gpu, count: 2}]")]
    [InlineData("demo-worker-2, demo-worker-5,demo-gpu-1", "workers: {skip: [2], count: 3}\nworkerPools: [{skip: [1], name: gpu, count: 1}]")]
    [InlineData("demo-worker-3,demo-worker-4,demo-worker-5", "workers: {count: 2}\nworkerPools: [{name: gpu, count: 2}]")]
    [InlineData("demo-worker-9", "workers: {count: 5}\nworkerPools: [{name: gpu, count: 2}]")]
    public void Named_workers_go_and_the_others_keep_their_names(string nodes, string after)
    {
        const string Before = "workers: {count: 5}\nworkerPools: [{name: gpu, count: 2}]";
        var plan = TestPlans.Plan(Before);
        var gone = WorkerRemoval.Surplus(plan, null, nodes: nodes);
        WorkerRemoval.Without(plan, Before, gone).ShouldBe(after);
        TestPlans.Plan(after).Workers.Select(node => node.Name).ShouldBe(plan.Workers.Select(node => node.Name).Except(gone));
        WorkerRemoval.Without(TestPlans.Plan(after), after, gone).ShouldBe(after);
    }

    [Fact]
    public void A_name_of_no_worker_and_a_total_beside_names_are_refused_together() =>
        Should.Throw<ConfigurationException>(() => WorkerRemoval.Surplus(Plan, 2, nodes: "demo-master-1,demo-worker-1,demo-worker-x")).Faults.Select(fault => fault.Message.Split(' ')[0])
            .ShouldBe(["'demo-master-1'", "'demo-worker-x'", "Name"]);

    [Theory]
    [InlineData(null, "It is missing or not a whole number. Enter the total number, or name the workers to remove.")]
    [InlineData(-1, "-1 is not a valid number of workers. Enter the total number, 0 or more.")]
    [InlineData(12, "The cluster has 11; this command only removes. Run `masterplan worker-add demo --workers 12` to have 12.")]
    public void A_total_that_is_missing_negative_or_more_than_there_are_is_refused(int? workers, string fault) =>
        Should.Throw<ConfigurationException>(() => WorkerRemoval.Surplus(Plan, workers)).Faults.ShouldBe([new("workers", fault)]);
}
