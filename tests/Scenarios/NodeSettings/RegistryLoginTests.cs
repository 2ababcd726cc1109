using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.NodeSettings;

/// <summary>In a rehearsal, registries and mirrors called private.* ask for a password.</summary>
public sealed class RegistryLoginTests
{
    private const string Spec = """
        addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }
        artifacts: { mirror: 'https://private.example.org/files', registries: { registry.k8s.io: 'https://private.example.org/v2/k8s' } }
        """;

    [Fact]
    [Trait("Length", "long")]
    public async Task Nodes_download_binaries_and_images_with_a_password_and_not_without_it()
    {
        await using var stage = new Stage();
        await LogInAsync(stage, "sesame");
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: Spec))).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
        await RunAsync(stage, "first", "condition=Ready");

        await LogInAsync(stage, "wrong");
        var run = (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Run;
        var changes = await stage.ChangesAsync(run);
        changes.Count.ShouldBe(4);
        changes.ShouldAllBe(change => change.EndsWith("/var/lib/kubelet/config.json") || change.EndsWith("/registry.k8s.io/hosts.toml"));
        await RunAsync(stage, "second", "jsonpath={.status.containerStatuses[0].state.waiting.reason}=ImagePullBackOff");

        await LogInAsync(stage, "sesame");
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        (await stage.KubectlAsync("wait", "--for=condition=Ready", "pod/second", "--timeout=60s")).ShouldSucceed();
        (await stage.RunAsync("worker-add", "demo", "--workers", "2")).ShouldSucceed();

        (await stage.RunAsync("registry-logout", "demo", "private.example.org")).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(workers: 2))).ShouldSucceed();
        foreach (var name in new[] { "demo-master-1", "demo-worker-1" })
        {
            await using var node = await stage.DoorAsync(name);
            (await node.RunAsync(new("ls", "/etc/containerd"), TestContext.Current.CancellationToken)).Output.ShouldBe("config.toml\n");
        }

        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        await using var records = stage.Records;
        records.Secrets().Keys.ShouldNotContain(name => name.StartsWith("clusters/demo"));
    }

    [Fact]
    public async Task A_mirror_can_be_filled_before_a_bootstrap_or_an_upgrade()
    {
        await using var stage = new Stage();
        var spec = stage.Write("network: { plugin: cilium, encryption: none}");
        var listed = (await stage.RunAsync("artifacts", "list", "demo", "--spec", spec, "--to", "v1.37.1")).ShouldSucceed().Output;
        listed.ShouldContain("quay.io/cilium/cilium:");
        listed.ShouldContain("kube-apiserver:v1.37.1");
        (await stage.RunAsync("artifacts", "list", "demo", "--to", "next")).ShouldExitWith(2).Errors.ShouldContain("'next'");
    }

    private static async Task LogInAsync(Stage stage, string password) =>
        (await stage.PipeAsync(password, "registry-login", "demo", "private.example.org", "--username", "rehearsal")).ShouldSucceed();

    private static async Task RunAsync(Stage stage, string pod, string condition)
    {
        (await stage.KubectlAsync("run", pod, "--image", $"private.example.org/team/{pod}:1")).ShouldSucceed();
        (await stage.KubectlAsync("wait", $"--for={condition}", $"pod/{pod}", "--timeout=60s")).ShouldSucceed();
    }
}
