using System.Text.Json;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Health;

/// <summary>Faults that spare the probe's pods, and the advice that they get.</summary>
public sealed class RealPodTests
{
    private const string Worker = "demo-worker-1";

    [Fact]
    public async Task A_route_that_discards_one_pod_and_an_address_with_two_pods_are_named()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var address = await StartPodAsync(stage, "page");
        (await FindingsAsync(stage)).ShouldBeEmpty();

        await RunOnAsync(stage, "demo-master-1", $"ip route add blackhole {address}/32");
        var finding = (await FindingsAsync(stage)).ShouldHaveSingleItem();
        TextOf(finding, "key").ShouldBe("traffic/pod-network/demo-master-1");
        TextOf(finding, "cause").ShouldContain($"'kube-system/page' at {address}");
        (await stage.RunPlainAsync(CommandsOf(finding)[0])).ShouldSucceed();
        (await FindingsAsync(stage)).ShouldBeEmpty();

        await RunOnAsync(stage, Worker, "rm -rf /var/lib/cni/networks/cbr0");
        await StartPodAsync(stage, "twin");
        (await KeysAsync(stage)).ShouldBe([$"kubernetes/address/{Worker}"]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_taken_host_port_and_a_lack_of_source_ports_explain_their_effects()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(more: "addOns: {metricsServer: false, volumes: false, networkPolicies: false}"));

        await RunOnAsync(stage, Worker, "sysctl -w net.ipv4.ip_local_reserved_ports=32768-60999");
        (await KeysAsync(stage)).ShouldBe([$"traffic/source-ports/{Worker}"]);
        await RunOnAsync(stage, Worker, "sysctl -w net.ipv4.ip_local_reserved_ports=");

        await StartPodAsync(stage, "squatter", ", ports: [{containerPort: 8080, hostPort: 80}]");
        (await KeysAsync(stage)).ShouldBe([$"kubernetes/host-port/{Worker}"]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_remedy_that_has_not_helped_is_withdrawn_for_a_while()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var network = (await stage.MachineAsync(Worker)).Network;
        network.Set(NetworkFault.LostServiceRules);
        var advised = CommandsOf((await FindingsAsync(stage)).Single());
        advised.Select(command => command[^2]).ShouldBe(["stopp", "bootstrap", "systemctl"]);

        (await stage.RunPlainAsync(advised[0])).ShouldSucceed();
        await stage.UntilAsync(() => Task.FromResult(network.FollowsEndpoints && !network.Has(NetworkFault.LostServiceRules)));
        network.Set(NetworkFault.LostServiceRules);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();

        var finding = (await FindingsAsync(stage)).Single();
        TextOf(finding, "advice").ShouldMatch("masterplan bootstrap demo.* has not helped so far. If the fault stays, try .*reboot`.$");
        CommandsOf(finding).ShouldBe([advised[2]]);

        stage.Pass(TimeSpan.FromMinutes(31));
        CommandsOf((await FindingsAsync(stage)).Single()).Count.ShouldBe(3);
    }

    [Fact]
    public async Task A_webhook_that_blocks_only_deletions_is_found()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.ApiClusterAsync()).Objects.Create("validatingwebhookconfigurations", "", Yaml.Parse("""
            metadata: {name: keeper}
            webhooks:
            - name: keeper
              clientConfig: {url: "https://keeper.invalid"}
              rules: [{operations: [DELETE], apiGroups: [""], apiVersions: [v1], resources: [pods]}]
            """)!.AsObject());

        (await KeysAsync(stage)).ShouldBe(["usage/kubectl/delete"]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_limit_of_pods_that_leaves_no_room_is_shown_in_the_plan_and_refused()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var spec = stage.Write(File.ReadAllText(stage.Spec()).Replace("workers: {", "workers: { kubelet: {maxPods: 3},"));

        var plan = (await stage.RunPlainAsync("plan", "demo", "--spec", spec)).Output;
        var applied = await stage.RunPlainAsync("apply", "demo", "--spec", spec, "--yes");

        plan.ShouldContain("workers.kubelet.maxPods: (none) -> 3");
        plan.ShouldContain("a limit of 3 leaves no room");
        applied.ExitCode.ShouldNotBe(0);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_failed_apply_shows_its_cause_once_and_advises_another_apply()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var flags = "kubernetes: {apiServer: {flags: {enable-admission-plugins: NoSuchPlugin} } }";

        var failed = await stage.RunPlainAsync("apply", "demo", "--spec", stage.Write(File.ReadAllText(stage.Spec()) + flags), "--yes");

        failed.Output.Split("The cause:").Length.ShouldBe(2, failed.Output);
        failed.Output.ShouldMatch("then `.*masterplan apply demo --spec FILE");
    }

    private static async Task<string?> StartPodAsync(Stage stage, string name, string fields = "")
    {
        var objects = (await stage.ApiClusterAsync()).Objects;
        var pod = $"metadata: {{name: {name} }}\nspec: {{nodeName: {Worker}, containers: [{{name: app, image: pause{fields} }}] }}";
        objects.Create("pods", "kube-system", Yaml.Parse(pod)!.AsObject());
        await stage.UntilAsync(() => Task.FromResult(objects.Find("pods", "kube-system", name).Text("status", "podIP") is not null));
        return objects.Find("pods", "kube-system", name).Text("status", "podIP");
    }

    private static async Task RunOnAsync(Stage stage, string node, string command) =>
        (await stage.RunPlainAsync("ssh", "demo", node, "--", command)).ShouldSucceed();

    private static string TextOf(JsonElement finding, string field) => $"{finding.GetProperty(field)}";

    private static List<string[]> CommandsOf(JsonElement finding) =>
    [
        .. from remedy in finding.GetProperty("remedies").EnumerateArray()
           from command in remedy.GetProperty("commands").EnumerateArray()
           select command.Deserialize<string[]>(),
    ];

    private static async Task<List<string>> KeysAsync(Stage stage) => (await FindingsAsync(stage)).ConvertAll(one => TextOf(one, "key"));

    private static async Task<List<JsonElement>> FindingsAsync(Stage stage)
    {
        var status = (await stage.RunAsync("status", "demo")).Summary.Json;
        var keys = status.GetProperty("findings").EnumerateArray().Select(finding => TextOf(finding, "key")).ToList();
        return [.. status.GetProperty("conditions").EnumerateArray().Where(condition => keys.Contains(TextOf(condition, "key")))];
    }
}
