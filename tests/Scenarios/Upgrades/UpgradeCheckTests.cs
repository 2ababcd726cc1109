using Masterplan.Exoscale.Operations;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Upgrades;

[Trait("Needs", "system")]
public sealed class UpgradeCheckTests
{
    private const string Obstacles = """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: { name: guard, annotations: { meta.helm.sh/release-name: policies } }
        webhooks:
        - name: guard.example.org
          failurePolicy: Fail
          sideEffects: None
          admissionReviewVersions: [v1]
          clientConfig: { service: { namespace: default, name: guard } }
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: default }
        spec:
          replicas: 1
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: web, image: web }] }
        ---
        apiVersion: policy/v1
        kind: PodDisruptionBudget
        metadata: { name: web, namespace: default }
        spec: { minAvailable: 1, selector: { matchLabels: { app: web } } }
        """;

    private const string Notebook = """
        apiVersion: v1
        kind: Pod
        metadata: { name: notebook, namespace: default }
        spec:
          containers: [{ name: notebook, image: busybox }]
          volumes: [{ name: work, emptyDir: {} }]
        """;

    [Fact]
    public async Task Losses_are_listed_without_failing_the_check_and_a_node_that_cannot_be_reached_fails_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.KubectlAsync("apply", "-f", stage.Write(Notebook))).ShouldSucceed();
        (await stage.KubectlAsync("wait", "--for=condition=Ready", "pod/notebook", "--timeout=30s")).ShouldSucceed();
        var losses = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1", "--check")).ShouldSucceed().Lines;
        losses.Select(line => line["loss"]).ShouldBe([
            "Pod 'default/notebook' on 'demo-worker-1' has no controller, so nothing starts it again.",
            "Pod 'default/notebook' on 'demo-worker-1' loses the data of its emptyDir volumes: work."]);

        using var cloud = stage.Cloud();
        var worker = (await cloud.Instances.ListAsync()).Single(instance => instance.Name == "demo-worker-1");
        var waiter = new OperationWaiter(cloud.Operations, stage.Clock, stage.Rehearsal.Speed);
        await waiter.WaitAsync(await cloud.Instances.StopAsync(worker.Id), "The stop", TimeSpan.FromHours(1));
        var findings = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1", "--check")).ShouldExitWith(2).Lines;
        findings.ShouldContain(line => line["finding"].StartsWith("Node 'demo-worker-1' cannot be reached", StringComparison.Ordinal));
    }

    [Fact]
    public async Task What_would_break_is_listed_with_its_owner_and_nothing_is_changed()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1", "--check")).ShouldSucceed();
        (await stage.KubectlAsync("apply", "-f", stage.Write(Obstacles))).ShouldSucceed();
        (await stage.KubectlAsync("wait", "--for=jsonpath={.status.currentHealthy}=1", "pdb/web", "--timeout=30s")).ShouldSucceed();
        await using (var master = await stage.DoorAsync("demo-master-1"))
            await master.RunAsync(new("systemctl", "stop", "infra-etcd.service"), TestContext.Current.CancellationToken);
        var runs = (await stage.RunAsync("runs")).Lines.Count;
        var findings = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1", "--check")).ShouldExitWith(2).Output;
        findings.ShouldContain("refuses every request");
        findings.ShouldContain("(of policies)");
        findings.ShouldContain("default/web");
        findings.ShouldContain("may not leave");
        findings.ShouldContain("infra-etcd is not healthy");
        (await stage.RunAsync("runs")).Lines.Count.ShouldBe(runs);
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.39.0", "--check")).ShouldExitWith(2).Errors.ShouldContain("v1.39.0");
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1", "--check", "--soak", "31d")).ShouldExitWith(2).Errors.ShouldContain("soak: '31d' is not a time");
    }
}
