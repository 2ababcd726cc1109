using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Workers;

/// <summary>Runs leave an API server serving, and the replicas of add-ons on different workers.</summary>
public sealed class AvailabilityTests
{
    private const string WithoutDns = "metricsServer: false, volumes: false, networkPolicies: false, coreDns: false";
    private const string ApiServer = "/etc/kubernetes/manifests/kube-apiserver.yaml";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_only_ready_API_server_is_changed_after_the_others_are_repaired()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        foreach (var master in new[] { "demo-master-2", "demo-master-3" })
        {
            await using var node = await stage.DoorAsync(master);
            await node.DeleteAsync([ApiServer], Token);
            await stage.UntilAsync(async () => !(await node.RunAsync(new("ss", "-Hltnp"), Token)).Output.Contains(":6443"));
        }

        var changed = stage.Spec(3, 1, $"addOns: {{ {WithoutDns}, ingress: none }}\nkubernetes: {{ serviceAccountIssuers: ['https://id.example.org'] }}");
        var repaired = (await stage.RunAsync("bootstrap", "demo", "--spec", changed)).ShouldSucceed();

        var restarts = (await stage.ChangesAsync(repaired.Run)).Where(change => change.Contains(ApiServer)).ToList();
        restarts[0].ShouldNotContain("demo-master-1");
        restarts.ShouldContain(change => change.Contains("demo-master-1"));
        await stage.ShouldBeAsPlannedAsync();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task After_an_upgrade_the_replicas_of_an_add_on_are_on_different_workers()
    {
        await using var stage = new Stage();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 2, $"addOns: {{ ingress: nginx, {WithoutDns} }}"), "--speed", Stage.Speed)).ShouldSucceed();

        (await stage.RunAsync("upgrade", "demo", "--to", "v1.36.9")).ShouldSucceed();

        var pods = await stage.KubectlAsync("get", "pods", "-n", "nginx-ingress", "-o", "jsonpath={.items[*].spec.nodeName}");
        pods.ShouldSucceed().Output.Split(' ').Distinct().ShouldBe(["demo-worker-1", "demo-worker-2"], ignoreOrder: true);
    }
}
