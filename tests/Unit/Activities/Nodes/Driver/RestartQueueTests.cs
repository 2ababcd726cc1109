using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Safeguards.Gates;

namespace Masterplan.Activities.Tests.Nodes.Driver;

public sealed class RestartQueueTests
{
    [Theory]
    [InlineData(1, 1, 1)]
    [InlineData(2, 5, 1)]
    [InlineData(3, 2, 2)]
    [InlineData(19, 1, 1)]
    [InlineData(100, 1, 10)]
    [InlineData(100, 25, 25)]
    public void Several_workers_never_restart_all_at_once(int workers, int maxUnavailable, int width) =>
        RestartQueue.WidthOf(workers, maxUnavailable).ShouldBe(width);

    [Theory]
    [InlineData("workers: {count: 5, sysctls: {vm.swappiness: 7}}", 4)]
    [InlineData("workers: {count: 5}\nkubernetes: {kubeProxy: {flags: {v: '2'}}}", 1)]
    public void Only_settings_that_restart_kube_proxy_go_worker_by_worker(string spec, int together)
    {
        var plan = new ClusterPlan(ClusterSpecReader.Read(spec, "demo"));

        ApplySettings.Next(plan, new(), [.. plan.Workers.Skip(1)], baseline: null).Count.ShouldBe(together);
    }
}
