using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Settings;

namespace Masterplan.Activities.Tests.Nodes.Files;

public sealed class SettingsFilesTests
{
    /// <summary>Masterplan sets these, and a user may choose other values.</summary>
    private static readonly string[] Replaceable =
    [
        "enable-admission-plugins", "audit-policy-file", "audit-log-maxage", "audit-log-maxbackup", "audit-log-maxsize", "profiling",
        "service-account-extend-token-expiration", "tls-min-version", "tls-cipher-suites", "bind-address", "controllers",
        "terminated-pod-gc-threshold",
    ];

    [Fact]
    public void Every_flag_and_path_of_Masterplan_is_owned_or_replaceable()
    {
        var master = Render("masters: {sysctls: {vm.a: 1}}");
        (string, IReadOnlyList<string>)[] programs =
        [
            (StaticPods.ApiServer, OwnedSettings.ApiServer), (StaticPods.ControllerManager, OwnedSettings.ControllerManager),
            (StaticPods.Scheduler, OwnedSettings.Scheduler), (StaticPods.KubeProxy, OwnedSettings.KubeProxy),
        ];
        foreach (var (program, owned) in programs)
            Command(master, program).Skip(1).Select(flag => flag[2..].Split('=')[0]).Except(Replaceable).ShouldAllBe(flag => owned.Has(flag));
        var worker = Render("artifacts: {registries: {docker.io: 'https://mirror.example.org'}}", "demo-worker-1");
        master.Paths.Concat(worker.Paths).Append(SettingsInventory.Path).ShouldAllBe(path => OwnedSettings.HasPath(path));
    }

    [Fact]
    public void A_flag_replaces_ours_and_stays_text()
    {
        var master = Render("kubernetes: {apiServer: {flags: {audit-log-maxage: 7, enable-admission-plugins: A, v: 'a: $(B) #'}}}");
        var command = Command(master, StaticPods.ApiServer);
        command.Where(flag => flag.StartsWith("--audit-log-maxage", StringComparison.Ordinal)).ShouldBe(["--audit-log-maxage=7"]);
        command.ShouldContain("--enable-admission-plugins=NodeRestriction,DenyServiceExternalIPs");
        command.TakeLast(2).ShouldBe(["--enable-admission-plugins=A", "--v=a: $$(B) #"]);
    }

    [Fact]
    public void A_changed_file_restarts_only_the_pod_that_mounts_it()
    {
        var (before, after) = (With("a"), With("b"));
        var changes = NodeChanges.Compare(after, before.AllFiles.ToDictionary(file => file.Path, file => file.Fact));
        changes.Units.ShouldBeEmpty();
        changes.StaticPods.ShouldHaveSingleItem().Name.ShouldBe(StaticPods.Scheduler);
        Yaml(after, changes.StaticPods[0].Manifest.Path).ToJsonString().ShouldContain("\"mountPath\":\"/etc/a\"");

        static NodeConfiguration With(string content) =>
            Render($"kubernetes: {{scheduler: {{files: [{{path: /etc/a, content: {content}}}]}}}}");
    }

    [Fact]
    public void Flags_of_kube_proxy_become_fields_of_its_configuration()
    {
        var master = Render("kubernetes: {kubeProxy: {flags: {kube-api-qps: 20, v: 2}, featureGates: {A: false}}}");
        var configuration = Yaml(master, NodePaths.KubeProxyConfig);
        configuration["clientConnection"]!.ToJsonString().ShouldBe("""{"kubeconfig":"/etc/kubernetes/kube-proxy.conf","qps":20}""");
        configuration["featureGates"]!.ToJsonString().ShouldBe("""{"A":false}""");
        Command(master, StaticPods.KubeProxy).Skip(2).ShouldBe(["--v=2"]);
    }

    [Fact]
    public void Kubelet_fields_are_merged_over_ours()
    {
        var master = Render("masters: {kubelet: {kubeReserved: {cpu: 1}, podPidsLimit: null, evictionHard: {memory.available: 1Gi}}}");
        var configuration = Yaml(master, NodePaths.KubeletConfig);
        configuration["kubeReserved"]!.ToJsonString().ShouldBe("""{"cpu":"1","memory":"768Mi"}""");
        configuration.ContainsKey("podPidsLimit").ShouldBeFalse();
        configuration["mergeDefaultEvictionSettings"]!.GetValue<bool>().ShouldBeTrue();
        configuration["registerWithTaints"]!.AsArray().Count.ShouldBe(1);
    }

    [Theory]
    [InlineData("standard.tiny", 256)]
    [InlineData("standard.medium", 768)]
    [InlineData("standard.large", 1587)]
    [InlineData("memory.huge", 3389)]
    [InlineData("standard.unknown", 256)]
    public void Reserved_memory_grows_with_the_instance(string type, int mib) => ReservedMemory.KubeletMib(type).ShouldBe(mib);

    /// <summary>The lines are those of Kubernetes 1.36.2.</summary>
    [Theory]
    [InlineData("Error: unknown flag: --bogus", true)]
    [InlineData("W1226 14:37:50.463636   30389 feature_gate.go:420] unrecognized feature gate: Nope", true)]
    [InlineData("codec.go:102] \"Using lenient decoding as strict decoding failed\" err=\"strict decoding error: unknown field", true)]
    [InlineData("run.go:72] \"command failed\" err=\"cannot set feature gate A to false, feature is locked to true\"", true)]
    [InlineData("\"command failed\" err=\"failed to run Kubelet: cannot exit on lock file contention: no lock file specified\"", false)]
    [InlineData("Flag --container-runtime-endpoint has been deprecated, This parameter should be set via the config file", false)]
    public void A_refusal_is_found_also_if_the_program_only_logs_it(string line, bool isRefusal) =>
        SettingsCheck.RefusalIn($"Usage:\n{line}\n").ShouldBe(isRefusal ? line : null);

    private static NodeConfiguration Render(string yaml, string node = "demo-master-1") =>
        NodeConfigurationRenderer.Render(TestPlans.Context(TestPlans.Plan(yaml), node));

    private static JsonObject Yaml(NodeConfiguration node, string path) =>
        YamlObjects.Parse(Encoding.UTF8.GetString(node.AllFiles.Single(file => file.Path == path).Content.Span))[0];

    private static List<string> Command(NodeConfiguration node, string pod) =>
        [.. Yaml(node, $"{NodePaths.Manifests}/{pod}.yaml")["spec"]!["containers"]![0]!["command"]!.AsArray().Select(word => $"{word}")];
}
