using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Exoscale.Instances;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Scheduling;

/// <summary>Backups, renewals and scaling continue beside a run that has stopped, and past a node that is away.</summary>
public sealed class CareTests
{
    private const string Web = """
        apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: default }
        spec:
          replicas: 1
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: web, image: registry.example/web:1 }]
        """;

    private const string Budget = """
        apiVersion: policy/v1
        kind: PodDisruptionBudget
        metadata: { name: keep-web, namespace: default }
        spec: { minAvailable: 1, selector: { matchLabels: { app: web } } }
        """;

    [Theory]
    [Trait("Length", "long")]
    [InlineData("demo-worker-1", 3, 0)]
    [InlineData("demo-master-1", 1, 3)]
    public async Task Maintenance_and_renewal_skip_a_stopped_node_and_name_it(string stopped, int reboots, int exitCode)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        using (var cloud = stage.Cloud())
        {
            var instance = (await cloud.Instances.ListAsync()).Single(one => one.Name == stopped);
            await cloud.Instances.StopAsync(instance.Id);
            await stage.UntilAsync(async () => (await cloud.Instances.GetAsync(instance.Id)).State == InstanceState.Stopped);
        }

        var maintained = (await stage.RunAsync("maintenance", "demo", "--now")).ShouldExitWith(exitCode);
        maintained.Summary["warnings"].ShouldContain($"Node '{stopped}' is away and was skipped");
        (await stage.ChangesAsync(maintained.Run)).Count(change => change.EndsWith(": reboot", StringComparison.Ordinal)).ShouldBe(reboots);
        if (exitCode != 0)
        {
            maintained.Incidents.ShouldHaveSingleItem().ShouldContain("The control plane is not healthy");
            (await stage.RunAsync("runs", "cancel", maintained.Run)).ShouldSucceed();
        }

        var renewed = (await stage.RunAsync("certificates", "demo", "--renew", "--all")).ShouldSucceed();
        renewed.Summary["warnings"].ShouldContain($"Node '{stopped}' is away and was skipped");
        (await ChangedNodesAsync(stage, renewed)).Count.ShouldBe(reboots);
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
    }

    [Fact]
    public async Task Backups_renewals_and_scaling_work_beside_a_suspended_maintenance_that_holds_the_lock()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        await WriteSemaphoreAsync(stage, "damaged");
        var suspended = (await stage.RunAsync("maintenance", "demo", "--now")).ShouldExitWith(3);

        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        var status = (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary;
        status["disruptionLock"].ShouldContain(suspended.Run);
        status["run"].ShouldContain(suspended.Run);
        status["runs"].ShouldContain(suspended.Run);
        var renewed = (await stage.RunAsync("certificates", "demo", "--renew", "--all")).ShouldSucceed();
        (await ChangedNodesAsync(stage, renewed)).ShouldBe(["demo-master-1", "demo-worker-1"]);
        (await stage.RunAsync("worker-add", "demo", "--workers", "2")).ShouldSucceed();
        (await stage.RunAsync("worker-remove", "demo", "--workers", "1")).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo")).ShouldExitWith(13).Errors.ShouldContain(suspended.Run);
        (await stage.RunAsync("maintenance", "demo", "--now")).ShouldExitWith(3).Run.ShouldBe(suspended.Run);

        await WriteSemaphoreAsync(stage, new RebootSemaphore().ToJson());
        (await stage.RunAsync("runs", "retry", suspended.Run)).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Half_upgraded_worker_is_left_alone_and_an_added_worker_is_upgraded_too()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.KubectlAsync("apply", "-f", stage.Write(Web))).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "deployment", "web")).ShouldSucceed();
        var upgrade = await PauseAsync(stage, line => line.Event == "Completed" && line["activity"] == "CheckUpgrade", "upgrade", "demo", "--to", "v1.37.1");
        (await stage.KubectlAsync("apply", "-f", stage.Write(Budget))).ShouldSucceed();
        await PauseAsync(stage, line => line["message"].Contains("may not leave", StringComparison.Ordinal), "runs", "resume", upgrade);

        var renewed = (await stage.RunAsync("certificates", "demo", "--renew", "--all")).ShouldSucceed();
        renewed.Summary["warnings"].ShouldContain($"Node 'demo-worker-1' was skipped, because run '{upgrade}' is changing it.");
        (await ChangedNodesAsync(stage, renewed)).ShouldBe(["demo-master-1"]);
        (await stage.RunAsync("worker-add", "demo", "--workers", "2")).ShouldSucceed();
        (await stage.RunAsync("worker-remove", "demo", "--workers", "1")).ShouldExitWith(13);

        (await stage.KubectlAsync("delete", "poddisruptionbudget", "keep-web")).ShouldSucceed();
        (await stage.RunAsync("runs", "resume", upgrade)).ShouldSucceed();
        (await stage.KubectlAsync("get", "nodes", "-o", "jsonpath={.items[*].status.nodeInfo.kubeletVersion}")).Output.ShouldBe("v1.37.1 v1.37.1 v1.37.1");
        await stage.ShouldBeAsPlannedAsync();
    }

    private static async Task<string> PauseAsync(Stage stage, Func<Line, bool> at, params string[] command)
    {
        using var running = stage.Start(command);
        var run = (await running.NextAsync(at)).ShouldNotBeNull()["run"];
        (await stage.RunAsync("runs", "pause", run)).ShouldExitWith(3);
        stage.Note(await running.EndAsync()).ShouldExitWith(3);
        return run;
    }

    private static async Task<IReadOnlyList<string>> ChangedNodesAsync(Stage stage, Ended ended)
    {
        var files = (await stage.ChangesAsync(ended.Run)).Where(change => change.StartsWith("file: ", StringComparison.Ordinal));
        return [.. files.Select(change => change.Split(": ")[1]).Distinct().Order(StringComparer.Ordinal)];
    }

    private static async Task WriteSemaphoreAsync(Stage stage, string value)
    {
        const string Pki = "/etc/infra-etcd/pki";
        await using var master = await stage.DoorAsync("demo-master-1");
        var result = await master.RunAsync(new(
            "/opt/bin/etcdctl", "--endpoints=https://127.0.0.1:2379", $"--cacert={Pki}/ca.crt", $"--cert={Pki}/healthcheck-client.crt",
            $"--key={Pki}/healthcheck-client.key", "put", RebootSemaphore.Key, value));
        result.Succeeded.ShouldBeTrue(result.Error);
    }
}
