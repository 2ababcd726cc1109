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

    [Fact]
    public async Task The_other_add_ons_get_their_second_replica_by_the_advised_bootstrap()
    {
        await using var stage = new Stage();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(workers: 1, more: ""))).ShouldSucceed();
        (await stage.RunAsync("worker-add", "demo", "--workers", "2")).ShouldSucceed();

        var before = (await stage.RunPlainAsync("status", "demo")).ShouldSucceed().Output;
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();

        before.ShouldMatch("scaled to 1 of its 2 replicas.*masterplan bootstrap demo.*adds the missing replicas");
        (await stage.RunPlainAsync("status", "demo")).ShouldSucceed().Output.ShouldNotContain("is scaled to");
    }

    private static async Task<int> NodesAsync(Stage stage)
    {
        var pods = await stage.KubectlAsync("get", "pods", "-A", "-l", "k8s-app=kube-dns", "-o", "jsonpath={.items[*].spec.nodeName}");
        return pods.Output.Split(' ').Distinct().Count();
    }
}
