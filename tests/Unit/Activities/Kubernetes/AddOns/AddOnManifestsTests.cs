using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Kubernetes.AddOns;

public sealed class AddOnManifestsTests
{
    private const string Autoscaler = "\naddOns: {autoscaler: 'masterplan.example.org:8443'}";

    public static TheoryData<string> Names => [.. AddOnManifests.All];

    [Fact]
    public void Each_manifest_has_a_registered_add_on()
    {
        var manifests = Directory.GetFiles(Repository.PathOf("src/Activities/Kubernetes/AddOns"), "*.yaml");

        AddOn.All.Select(addOn => addOn.Name).ShouldBe(manifests.Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void The_objects_of_an_add_on_are_as_in_its_golden_file(string name) =>
        new JsonArray([.. AddOnManifests.RenderAll(name, TestPlans.Plan(Autoscaler))]).ShouldBeGolden($"add-ons/{name}.json");

    [Theory]
    [MemberData(nameof(Names))]
    public void Every_object_has_its_own_place_and_no_blank_is_left_in_it(string name)
    {
        var objects = AddOnManifests.RenderAll(name, TestPlans.Plan("kubernetes: {serviceCidr: 10.96.0.0/16, clusterDomain: corp.example}\nworkers: {count: 1}" + Autoscaler));
        objects.ShouldNotBeEmpty();
        objects.Select(ApiPath.Of).ShouldBeUnique();
        objects.ShouldAllBe(manifest => !manifest.ToJsonString(null).Contains("{{", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("coredns", "addOns: {coreDns: false}")]
    [InlineData("metrics-server", "addOns: {metricsServer: false}")]
    [InlineData("ingress", "addOns: {ingress: none}")]
    [InlineData("volumes", "addOns: {volumes: false}")]
    [InlineData("cluster-autoscaler", "")]
    [InlineData("cilium", "")]
    [InlineData("network-policies", "addOns: {networkPolicies: false}")]
    [InlineData("network-policies", "network: {plugin: cilium, encryption: none}")]
    public void An_add_on_that_the_spec_turns_off_has_no_objects(string name, string spec) =>
        AddOnManifests.Render(name, TestPlans.Plan(spec)).ShouldBeEmpty();

    [Fact]
    public void Cluster_dns_answers_at_the_tenth_service_address() =>
        AddOnManifests.Render(AddOnManifests.CoreDns, TestPlans.Plan("kubernetes: {serviceCidr: 10.96.0.0/16}"))
            .Single(manifest => manifest["kind"]!.GetValue<string>() == "Service")["spec"]!["clusterIP"]!.GetValue<string>().ShouldBe("10.96.0.10");

    [Fact]
    public void Another_API_key_restarts_the_volume_driver()
    {
        JsonObject Pods(string key) => AddOnManifests.Render(AddOnManifests.Volumes, TestPlans.Plan(), new Dictionary<string, string> { [AddOnManifests.ApiKey] = key })
            .Single(manifest => manifest["kind"]!.GetValue<string>() == "Deployment")["spec"]!["template"]!.AsObject();
        Pods("EXO1").ToJsonString().ShouldBe(Pods("EXO1").ToJsonString());
        Pods("EXO1").ToJsonString().ShouldNotBe(Pods("EXO2").ToJsonString());
    }

    [Theory]
    [InlineData(AddOnManifests.Certificate, "b", "a:1")]
    [InlineData(AddOnManifests.Authority, "b", "a:1")]
    [InlineData(AddOnManifests.Certificate, "a", "b:1")]
    public void Another_certificate_or_address_restarts_the_autoscaler(string secret, string value, string address)
    {
        string Pods(string secret, string value, string address) => AddOnManifests
            .Render(AddOnManifests.ClusterAutoscaler, TestPlans.Plan($"addOns: {{autoscaler: '{address}'}}"), new Dictionary<string, string> { [AddOnManifests.Certificate] = "a", [AddOnManifests.Authority] = "a", [secret] = value })
            .Single(manifest => manifest["kind"]!.GetValue<string>() == "Deployment")["spec"]!["template"]!.ToJsonString();
        Pods(secret, value, address).ShouldNotBe(Pods(secret, "a", "a:1"));
    }

    [Fact]
    public void An_unknown_add_on_is_refused_with_those_that_are_known() =>
        Should.Throw<ConfigurationException>(() => AddOnManifests.Render("dashboard", TestPlans.Plan())).Message
            .ShouldBe($"The manifest: manifest: 'dashboard' is not one of {string.Join(", ", AddOnManifests.All)}.");

    [Fact]
    public void Every_manifest_has_the_record_of_its_name_and_every_record_a_manifest()
    {
        var manifests = Directory.GetFiles(Repository.PathOf("src", "Activities", "Kubernetes", "AddOns"), "*.yaml");
        AddOnManifests.All.ShouldBe(manifests.Select(file => Path.GetFileNameWithoutExtension(file)), ignoreOrder: true);
        typeof(AddOn).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(AddOn)))
            .ShouldBe(AddOn.All.Select(addOn => addOn.GetType()), ignoreOrder: true);
    }

    [Fact]
    public void An_image_is_in_use_only_while_its_add_on_is()
    {
        var spec = TestPlans.Plan("addOns: {volumes: false}").Spec;
        var used = SpecField.AllOf(spec).Where(field => field.IsImage && field.IsUsedBy(spec)).Select(field => field.Path).ToList();
        used.ShouldContain("images.pause");
        used.ShouldContain("images.coreDns");
        used.ShouldNotContain("images.ciliumOperator");
        used.ShouldNotContain("images.volumeResizer");
    }
}
