using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.AddOns;

[Trait("Length", "long")]
public sealed class DnsReplicasTests
{
    private const string OnlyDns = "addOns: { metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    [Theory]
    [InlineData("bootstrap demo")]
    [InlineData("rotate demo")]
    [InlineData("worker-add demo --workers 3")]
    public async Task Replicas_on_one_worker_are_spread(string command)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.KubectlAsync("cordon", "demo-master-1", "demo-worker-2")).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(workers: 2, more: OnlyDns))).ShouldSucceed();
        (await stage.KubectlAsync("uncordon", "demo-master-1", "demo-worker-2")).ShouldSucceed();
        (await NodesAsync(stage)).ShouldBe(1);

        (await stage.RunAsync(command.Split(' '))).ShouldSucceed();

        (await NodesAsync(stage)).ShouldBe(2);
    }

    [Fact]
    public async Task Replicas_follow_the_number_of_workers()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: OnlyDns))).ShouldSucceed();

        (await stage.RunAsync("worker-add", "demo", "--workers", "33")).ShouldSucceed();

        (await NodesAsync(stage)).ShouldBe(3);
        await stage.ShouldHaveNothingToDoAsync();
    }

    private static async Task<int> NodesAsync(Stage stage)
    {
        var pods = await stage.KubectlAsync("get", "pods", "-A", "-l", "k8s-app=kube-dns", "-o", "jsonpath={.items[*].spec.nodeName}");
        return pods.Output.Split(' ').Distinct().Count();
    }
}
