using System.Security.Cryptography;
using System.Text;
using Masterplan.Activities.Clusters.Records.Migrations;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class ReleasedDefaultsTests
{
    /// <summary>The lines of existing-clusters.json that format 1 had. Lines for new fields follow them.</summary>
    private const int ReleasedLines = 92;

    private static readonly List<SpecField> Fields = SpecField.AllOf(new() { WorkerPools = [new() { Name = "gpu" }] });

    /// <summary>The order in which the hashes below have them.</summary>
    private static readonly string[] ReleasedAddOns =
        ["access", "cilium", "coredns", "metrics-server", "ingress", "volumes", "network-policies", "cluster-autoscaler"];

    /// <summary>A later add-on is off on existing clusters, so its switch and its images need none.</summary>
    [Fact]
    public void Every_field_has_a_value_for_existing_clusters()
    {
        var laterImages = AddOn.All.ExceptBy(ReleasedAddOns, addOn => addOn.Name).SelectMany(addOn => addOn.Images);
        var needed = Fields.Where(field => field is not { Owner: AddOnsSpec, Value: bool }).Select(field => field.KeyOfDefault);
        needed.Except(laterImages).Except(ReleasedDefaults.OfExistingClusters.EnumerateObject().Select(line => line.Name))
            .ShouldBeEmpty("Append the value that leaves existing clusters as they are to src/Activities/Clusters/Specs/existing-clusters.json.");
    }

    [Fact]
    public void The_released_values_never_change() =>
        Hash(ReleasedDefaults.OfExistingClusters.EnumerateObject().Take(ReleasedLines).Select(line => $"{line.Name}={line.Value}"))
            .ShouldBe("4180fed303051717");

    [Fact]
    public void Later_add_ons_are_off_on_existing_clusters() =>
        ReleasedDefaults.OfExistingClusters.EnumerateObject().Skip(ReleasedLines)
            .Where(line => line.Name.StartsWith("addOns.", StringComparison.Ordinal))
            .Where(line => line.Value.GetRawText() is not ("false" or "\"\"" or "\"none\""))
            .ShouldBeEmpty();

    [Fact]
    public void Manifests_take_every_image_from_the_spec()
    {
        var images = Directory.GetFiles(Repository.PathOf("src", "Activities", "Kubernetes", "AddOns"), "*.yaml").SelectMany(File.ReadLines)
            .Where(line => line.TrimStart(' ', '-').StartsWith("image:", StringComparison.Ordinal)).ToList();
        images.ShouldNotBeEmpty();
        images.ShouldAllBe(line => line.Contains("{{images.", StringComparison.Ordinal));
    }

    /// <summary>Unlike the golden files, no command updates this. Put a new flag or object behind a new field of the spec.</summary>
    [Theory]
    [InlineData("", "8abee10bd1a79a74")]
    [InlineData("network: {plugin: cilium, encryption: none}\naddOns: {autoscaler: 'server:8443'}\nworkerPools: [{name: gpu}]", "40954b39c2b155c5")]
    public void A_cluster_of_format_1_gets_the_files_and_objects_that_it_has(string yaml, string hash)
    {
        var plan = new ClusterPlan(new StoredSpec("demo", yaml, resolved: null, "v1.36.5").Spec);
        var files = plan.AllNodes.SelectMany(node => NodeConfigurationRenderer.Render(TestPlans.Context(plan, node.Name)).AllFiles);
        var objects = ReleasedAddOns.Union(AddOnManifests.All).SelectMany(name => AddOnManifests.Render(name, plan));
        Hash(
        [
            .. files.Select(file => $"{file.Path} {file.Fact.Sha256}"), .. objects.Select(item => item.ToJsonString()),
            .. ClusterArtifacts.Of(plan, KubernetesVersion.Parse("v1.36.5")).Binaries,
            .. plan.Resources.Select(resource => $"{resource}"), plan.ImageUrl,
        ]).ShouldBe(hash);
    }

    [Fact]
    public void A_cluster_of_format_0_keeps_its_versions_and_gets_no_add_on()
    {
        const string Yaml = "workers: {count: 2}\nbackup: {keep: 2}";
        var stored = new StoredSpec("demo", Yaml, Format0Specs.Migrate(Yaml, "demo").Resolved, "v1.36.5");
        var spec = stored.Revise("workers: {count: 2}", adoptsDefaults: false).Spec;
        (spec.Etcd.Version, spec.Network.FlannelVersion, spec.OperatingSystem.Version).ShouldBe(("v3.6.15", "v0.28.10", "4757.2.1"));
        (spec.Workers.Count, spec.Backup.Keep).ShouldBe((2, 7));
        spec.AddOns.LoadBalancers.ShouldBeFalse();
        AddOn.All.Where(addOn => addOn.IsWanted(spec)).Select(addOn => addOn.Name).ShouldBe(["access", "coredns", "ingress", "metrics-server"]);
        ClusterArtifacts.Of(new(spec), KubernetesVersion.Parse("v1.36.5")).Images.TakeLast(5).ShouldBe(
        [
            "docker.io/library/haproxy:3.2-alpine", "registry.k8s.io/pause:3.10.2", "registry.k8s.io/coredns/coredns:v1.14.6",
            "docker.io/nginx/nginx-ingress:5.5.4", "registry.k8s.io/metrics-server/metrics-server:v0.9.0",
        ]);
        stored.Warnings().ShouldBeEmpty();
    }

    [Fact]
    public void A_damaged_text_of_format_0_is_imported_and_keeps_its_defaults_for_the_repair() =>
        new StoredSpec("demo", "a: [", Format0Specs.Migrate("a: [", "demo").Resolved, "v1.36.5")
            .Revise("zone: ch-dk-2", adoptsDefaults: false).Spec.Etcd.Version.ShouldBe("v3.6.15");

    private static string Hash(IEnumerable<string> lines) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))))[..16];
}
