using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class SettingsRulesTests
{
    [Theory]
    [InlineData("{--event-ttl: 2h}", "event-ttl", "2h")]
    [InlineData("{event_ttl: 2h}", "event-ttl", "2h")]
    [InlineData("{goaway-chance: 0.0010}", "goaway-chance", "0.0010")]
    [InlineData("{emulated-version: 1.30}", "emulated-version", "1.30")]
    [InlineData("{profiling: true}", "profiling", "true")]
    [InlineData("{api-audiences: 'a,b'}", "api-audiences", "a,b")]
    [InlineData("{api-audiences: [a, b]}", "api-audiences", "a,b")]
    [InlineData("{api-audiences: ''}", "api-audiences", "")]
    [InlineData("['--runtime-config=api/all=true']", "runtime-config", "api/all=true")]
    [InlineData("['--event-ttl 2h']", "event-ttl", "2h")]
    [InlineData("['api-audiences=']", "api-audiences", "")]
    [InlineData("[--profiling]", "profiling", "true")]
    public void A_flag_is_read_as_people_write_it(string flags, string name, string value) =>
        Read($"kubernetes: {{apiServer: {{flags: {flags}}}}}").Kubernetes.ApiServer.Flags.ShouldHaveSingleItem()
            .ShouldBe(KeyValuePair.Create(name, value));

    [Theory]
    [InlineData("0640", "0640")]
    [InlineData("600", "0600")]
    [InlineData("0o755", "0755")]
    public void A_mode_is_octal(string written, string mode) =>
        Read($"workers: {{files: [{{path: /etc/a, mode: {written}}}]}}").Workers.Files[0].Mode.ShouldBe(mode);

    [Theory]
    [InlineData("kubernetes: {apiServer: {flags: {--etcd_servers: a}}}", "kubernetes.apiServer.flags['etcd-servers']", "owns the flag")]
    [InlineData("kubernetes: {apiServer: {flags: {oidc-client-id: a}}}", "kubernetes.apiServer.flags['oidc-client-id']", "access.oidc")]
    [InlineData("kubernetes: {apiServer: {flags: {api-audiences: a,b}}}", "kubernetes.apiServer.flags['b']", "commas needs quotes")]
    [InlineData("kubernetes: {apiServer: {flags: [--api-audiences=a,b]}}", "kubernetes.apiServer.flags['b']", "commas needs quotes")]
    [InlineData("kubernetes: {apiServer: {flags: {v: 1, --v: 2}}}", "kubernetes.apiServer.flags['v']", "twice")]
    [InlineData("kubernetes: {scheduler: {flags: {profiling: }}}", "kubernetes.scheduler.flags['profiling']", "no value")]
    [InlineData("kubernetes: {scheduler: {flags: {feature-gates: A=true}}}", "kubernetes.scheduler.flags['feature-gates']", "featureGates")]
    [InlineData("kubernetes: {scheduler: {flags: {config: /a, kube-api-qps: 9}}}", "kubernetes.scheduler.flags['kube-api-qps']", "ignores")]
    [InlineData("kubernetes: {scheduler: {featureGates: {A: 1}}}", "kubernetes.scheduler.featureGates['A']", "true or false")]
    [InlineData("kubernetes: {kubeProxy: {flags: {ipvs-scheduler: rr}}}", "kubernetes.kubeProxy.flags['ipvs-scheduler']", "would ignore")]
    [InlineData("kubernetes: {kubeProxy: {flags: {conntrack-min: 010}}}", "kubernetes.kubeProxy.flags['conntrack-min']", "whole number")]
    [InlineData("workers: {kubelet: {staticPodPath: /a}}", "workers.kubelet.staticPodPath", "owns the kubelet's field")]
    [InlineData("workers: {kubelet: {maxPods: 500}}", "workers.kubelet.maxPods", "253")]
    [InlineData("masters: {sysctls: {vm.overcommit_memory: 0}}", "masters.sysctls['vm.overcommit_memory']", "owns the sysctl")]
    [InlineData("workerPools: [{name: a, kernelModules: [a b]}]", "workerPools[0].kernelModules[0]", "module's name")]
    [InlineData("workers: {files: [{path: /etc/kubernetes/manifests/a}]}", "workers.files[0].path", "owns the path")]
    [InlineData("workers: {files: [{path: /etc/kubernetes}]}", "workers.files[0].path", "owns the path")]
    [InlineData("workers: {files: [{path: /etc/a/../hostname}]}", "workers.files[0].path", "not the path")]
    [InlineData("workers: {files: [{path: /etc/a, mode: 420}]}", "workers.files[0].mode", "octal")]
    [InlineData("workers: {files: [{path: /etc/a}, {path: /etc/a/b}]}", "workers.files[1].path", "a file and a folder")]
    [InlineData("workers: {files: [{path: /etc/a}]}\nkubernetes: {kubeProxy: {files: [{path: /etc/a, content: b}]}}",
        "workers.files[0].path", "another content")]
    public void A_bad_setting_is_refused_by_its_name(string yaml, string path, string message)
    {
        var fault = Should.Throw<ConfigurationException>(() => Read(yaml)).Faults.ShouldHaveSingleItem();
        fault.Path.ShouldBe(path);
        fault.Message.ShouldContain(message);
    }

    /// <summary>The rows are all flags of kube-apiserver for OpenID Connect, and the other flags whose advice names a field.</summary>
    [Theory]
    [InlineData("oidc-issuer-url", "Use access.oidc.issuer.")]
    [InlineData("oidc-client-id", "Use access.oidc.clientId.")]
    [InlineData("oidc-ca-file", "Use access.oidc.certificateAuthority.")]
    [InlineData("oidc-username-claim", "Use access.oidc.usernameClaim.")]
    [InlineData("oidc-groups-claim", "Use access.oidc.groupsClaim.")]
    [InlineData("oidc-username-prefix", "always 'oidc:'")]
    [InlineData("oidc-groups-prefix", "always 'oidc:'")]
    [InlineData("oidc-signing-algs", "accept the RS, PS and ES algorithms")]
    [InlineData("oidc-required-claim", "No field can require a claim")]
    [InlineData("authentication-config", "the one provider in access.oidc")]
    [InlineData("admission-control-config-file", "Only Pod Security can be configured")]
    [InlineData("service-account-issuer", "Use kubernetes.serviceAccountIssuers.")]
    [InlineData("service-cluster-ip-range", "Use kubernetes.serviceCidr.")]
    [InlineData("secure-port", "kubernetes.apiPort")]
    public void The_refusal_of_a_flag_advises_a_field_only_if_that_does_its_job(string flag, string advice)
    {
        var yaml = $"kubernetes: {{apiServer: {{flags: {{{flag}: a}}}}}}";

        var message = Should.Throw<ConfigurationException>(() => Read(yaml)).Faults.ShouldHaveSingleItem().Message;

        message.ShouldContain(advice);
        if (advice.StartsWith("Use "))
            SpecField.AllOf(Read("{}")).Select(field => $"Use {field.Key}.").ShouldContain(advice);
    }

    [Fact]
    public void Settings_survive_storage_and_the_resolved_text_and_need_an_admin()
    {
        const string Yaml = """
            workers:
              kubelet: {maxPods: 50, evictionHard: {memory.available: '5%'}, allowedUnsafeSysctls: ['1', 'no'], podPidsLimit: null}
              sysctls: {net.ipv4.ip_local_port_range: 1024 65000}
              files: [{path: /etc/a, content: "a: 1\n\tb\n", mode: 0600}]
            kubernetes: {apiServer: {flags: {v: 2, api-audiences: ''}, featureGates: {A: yes}}}
            """;
        var resolved = ResolvedSpec.OfNewCluster(Yaml, "demo");
        var stored = new StoredSpec("demo", "a: [", resolved.Resolved, "");

        SpecChanges.Between(resolved.Spec, Read(stored.ToResolvedYaml())).ShouldBeEmpty();
        SpecChanges.ForAdmins(Read(""), resolved.Spec).ShouldBe(
            ["workers.kubelet", "workers.sysctls", "workers.files", "kubernetes.apiServer.flags", "kubernetes.apiServer.featureGates"],
            ignoreOrder: true);
    }

    private static ClusterSpec Read(string yaml) => ClusterSpecReader.Read(yaml, "demo");
}
