using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;

namespace Masterplan.Scenarios.Health;

/// <summary>A webhook that fails closed and has no backend keeps a restored API server from becoming ready.</summary>
public sealed class AdmissionWebhookTests
{
    private const string Backend = """
        apiVersion: v1
        kind: Service
        metadata: {name: policy, namespace: default}
        spec: {selector: {app: policy}, ports: [{port: 443}]}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: policy, namespace: default, labels: {app: policy}}
        spec: {containers: [{name: policy, image: example.org/policy}]}
        """;

    [Fact]
    [Trait("Length", "long")]
    public async Task A_restore_gets_past_webhooks_without_a_backend_and_each_fails_closed_again_when_its_backend_is_ready()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ApplyAsync(stage, Configuration("Mutating", "narrow", "service: {namespace: default, name: other}", "cert-manager.io"));
        await ApplyAsync(stage, Configuration("Mutating", "outside", "url: 'https://127.0.0.1:1/'"));
        await ApplyAsync(stage, Configuration("Validating", "policy", "service: {namespace: default, name: policy}"));
        (await stage.KubectlAsync("apply", "-f", stage.Write(Backend))).ShouldExitWith(1).Errors.ShouldContain("failed calling webhook");
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();

        var restored = (await stage.RunAsync("restore", "demo")).ShouldSucceed();

        restored.Errors.ShouldContain("Pods that were created or replaced since the backup are stopped");
        restored.Summary["warnings"].ShouldContain("still fail open");
        (await PoliciesAsync(stage)).ShouldBe("narrow=Fail outside=Ignore policy=Ignore");
        await ApplyAsync(stage, Backend);
        (await stage.KubectlAsync("wait", "--for=condition=Ready", "pod/policy")).ShouldSucceed();
        (await stage.RunPlainAsync("status", "demo")).Output
            .ShouldMatch("(?s)degraded.*Ignore' on the webhook 'outside.example.org'");
        (await stage.StatusAsync())["conditions"].ShouldContain("webhook/policy.example.org");
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("1");
        (await PoliciesAsync(stage)).ShouldBe("narrow=Fail outside=Ignore policy=Fail");
        (await stage.StatusAsync())["conditions"].ShouldNotContain("webhook/policy.example.org");

        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        (await stage.RunAsync("restore", "demo")).ShouldSucceed();
        (await PoliciesAsync(stage)).ShouldBe("narrow=Fail outside=Ignore policy=Fail");
    }

    private static string Configuration(string kind, string name, string backend, string group = "*") => $$"""
        apiVersion: admissionregistration.k8s.io/v1
        kind: {{kind}}WebhookConfiguration
        metadata: {name: {{name}} }
        webhooks:
        - name: {{name}}.example.org
          admissionReviewVersions: [v1]
          sideEffects: None
          failurePolicy: Fail
          clientConfig: { {{backend}} }
          rules: [{operations: ['*'], apiGroups: ['{{group}}'], apiVersions: ['*'], resources: ['*/*']}]
        """;

    private static async Task ApplyAsync(Stage stage, string manifest) => (await stage.KubectlAsync("apply", "-f", stage.Write(manifest))).ShouldSucceed();

    private static async Task<string> PoliciesAsync(Stage stage)
    {
        const string Format = "jsonpath={range .items[*]}{.metadata.name}={.webhooks[0].failurePolicy} {end}";
        var listed = await stage.KubectlAsync("get", "mutatingwebhookconfigurations,validatingwebhookconfigurations", "-o", Format);
        return listed.ShouldSucceed().Output.Trim();
    }
}
