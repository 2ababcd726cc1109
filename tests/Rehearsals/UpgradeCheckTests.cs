using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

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

    [Fact]
    public async Task What_would_break_is_listed_with_its_owner_and_nothing_is_changed()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1", "--check")).ShouldSucceed();
        (await stage.KubectlAsync("apply", "-f", stage.Write(Obstacles))).ShouldSucceed();
        (await stage.KubectlAsync("wait", "--for=jsonpath={.status.expectedPods}=1", "pdb/web", "--timeout=30s")).ShouldSucceed();
        await using (var master = await stage.DoorAsync("demo-master-1"))
            await master.RunAsync(new("systemctl", "stop", "infra-etcd.service"), TestContext.Current.CancellationToken);
        var runs = (await stage.RunAsync("runs")).Lines.Count;
        var findings = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1", "--check")).ShouldExitWith(2).Output;
        findings.ShouldContain("refuses every request");
        findings.ShouldContain("(of policies)");
        findings.ShouldContain("default/web");
        findings.ShouldContain("infra-etcd is not healthy");
        (await stage.RunAsync("runs")).Lines.Count.ShouldBe(runs);
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.39.0", "--check")).ShouldExitWith(2).Errors.ShouldContain("v1.39.0");
    }
}
