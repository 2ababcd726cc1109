using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class StoredSpecTests
{
    private const string Short = "masters: {count: 1} # mine\nworkerPools: [{name: gpu}]\n";

    [Theory]
    [InlineData("", 0)]
    [InlineData(Short, 0)]
    [InlineData("workerPools: [{name: gpu}]\nmasters: {count: 1}", 0)]
    [InlineData("", 3)]
    public void No_default_of_an_earlier_release_moves(string yaml, int workers)
    {
        var row = OfEarlierRelease();
        var next = Apply(row, new(yaml) { Workers = workers });
        SpecChanges.Between(row.ReadSpec().Spec, next.ReadSpec().Spec).ShouldBeEmpty();
        var spec = next.ReadSpec().Spec;
        (spec.Etcd.Version, spec.Images.CoreDns, spec.WorkerPools[0].DiskGib, spec.Backup.Keep, spec.AddOns.Volumes)
            .ShouldBe(("v3.6.1", "registry.k8s.io/coredns/coredns:v1.1.1", 77, 3, false));
    }

    [Fact]
    public void The_resolved_spec_and_then_the_short_file_change_nothing()
    {
        var row = OfEarlierRelease();
        var resolved = Apply(row, new(row.ReadSpec().ToResolvedYaml()));
        SpecChanges.Between(row.ReadSpec().Spec, resolved.ReadSpec().Spec).ShouldBeEmpty();
        SpecChanges.Between(row.ReadSpec().Spec, Apply(resolved, new(Short)).ReadSpec().Spec).ShouldBeEmpty();
    }

    [Fact]
    public void The_resolved_spec_has_every_value_as_it_was_written()
    {
        const string Odd = """
            workers: {labels: {a: "true", b: "1.10", c: ""}, skip: [2]}
            access: {oidc: {certificateAuthority: "one\ntwo\n\n three\n"}}
            """;
        var stored = new StoredSpec("demo", Odd, null, "v1.36.8");
        var again = ClusterSpecReader.Bind(stored.ToResolvedYaml(), "demo", isStored: false);
        again.Faults.ShouldBeEmpty();
        JsonSerializer.Serialize(again.Spec).ShouldBe(JsonSerializer.Serialize(stored.Spec));
        SpecField.AllOf(again.Spec).ShouldAllBe(field => again.Written.Contains(field.Path));
    }

    [Fact]
    public void A_field_that_is_left_out_again_returns_to_the_default_of_its_cluster_but_a_version_stays()
    {
        var named = Apply(OfEarlierRelease(), new(Short + "backup: {keep: 9}\netcd: {version: v3.6.2}\nworkers: {labels: {a: b}}"));
        var spec = Apply(named, new(Short)).ReadSpec().Spec;
        (spec.Backup.Keep, spec.Etcd.Version, spec.Workers.Labels.Count).ShouldBe((3, "v3.6.2", 0));
    }

    [Fact]
    public void A_new_pool_and_an_add_on_that_is_switched_on_get_the_defaults_of_today()
    {
        var yaml = "masters: {count: 1}\nworkerPools: [{name: more}, {name: gpu}]\naddOns: {volumes: true}";
        var spec = Apply(OfEarlierRelease(), new(yaml)).ReadSpec().Spec;
        spec.WorkerPools.Select(pool => pool.DiskGib).ShouldBe([new WorkerPoolSpec().DiskGib, 77]);
        spec.Images.VolumeDriver.ShouldBe(new ImagesSpec().VolumeDriver);
    }

    [Fact]
    public void Adopting_takes_versions_and_images_and_leaves_everything_else()
    {
        var row = OfEarlierRelease();
        row.ReadSpec().NewerDefaults().Select(newer => (newer.Field, newer.IsAdoptable)).ShouldBe(
        [
            ("workerPools[gpu].diskGib", false), ("etcd.version", true), ("addOns.volumes", false), ("backup.keep", false),
            ("images.coreDns", true),
        ]);
        var adopted = Apply(row, new("") { AdoptsDefaults = true });
        adopted.SpecYaml.ShouldBe(Short);
        SpecChanges.Between(row.ReadSpec().Spec, adopted.ReadSpec().Spec).Select(change => change.Split(':')[0])
            .ShouldBe(["etcd.version", "images.coreDns"]);
        Apply(adopted, new(Short)).ReadSpec().NewerDefaults().ShouldAllBe(newer => !newer.IsAdoptable);
    }

    [Theory]
    [InlineData("etcd: {version: v3.6.2}", "etcd: {version: v3.6.2}", "v3.6.2")]
    [InlineData("etcd: {version: v3.6.999}", "zone: ch-gva-2", "v3.6.999")]
    public void Adopting_replaces_neither_a_named_version_nor_a_newer_one(string first, string second, string version) =>
        Apply(Apply(null, new(first)), new(second) { AdoptsDefaults = true }).ReadSpec().Spec.Etcd.Version.ShouldBe(version);

    [Theory]
    [InlineData("kubernetes: {version: v1.30.1}", "v1.30.1", "past its support")]
    [InlineData("etcd: {version: v3.4.1}", "v1.36.8", "etcd.version")]
    [InlineData("masters: {count: 2}", "v1.36.8", "masters.count")]
    [InlineData("colour: red", "v1.36.8", "colour")]
    public void A_fault_that_is_stored_is_a_warning_and_may_be_repeated(string yaml, string version, string warning)
    {
        var row = Row(yaml, version);
        row.ReadSpec().Problem.ShouldBeNull();
        row.ReadSpec().Warnings().ShouldHaveSingleItem().ShouldContain(warning);
        Apply(row, new(yaml + "\nbackup: {keep: 2}") { Workers = 4 }).ReadSpec().Spec.Workers.Count.ShouldBe(4);
        Should.Throw<ConfigurationException>(() => Apply(row, new(yaml + "\nbackup: {keep: 0}")))
            .Faults.ShouldHaveSingleItem().Path.ShouldBe("backup.keep");
    }

    [Fact]
    public void Another_wrong_value_is_refused_although_its_fault_reads_the_same() =>
        Should.Throw<ConfigurationException>(() => Apply(Row("operatingSystem: {imageMd5: a}"), new("operatingSystem: {imageMd5: b}")));

    [Fact]
    public void After_an_upgrade_the_printed_spec_has_the_new_version_and_the_old_file_stays_valid()
    {
        const string Old = "kubernetes: {version: v1.30.1} # mine\n";
        var row = Row(Old, "v1.37.1");
        row.ReadSpec().Warnings().ShouldBeEmpty();
        row.ReadSpec().ToYaml().ShouldBe("kubernetes: {version: v1.37.1} # mine\n");
        Apply(Apply(row, new(row.ReadSpec().ToYaml())), new(Old)).ReadSpec().Spec.Kubernetes.Version.ShouldBe("v1.37.1");
    }

    [Theory]
    [InlineData("masters: [")]
    [InlineData("masters: 5")]
    [InlineData("- a")]
    [InlineData("{a: 1, a: 2}")]
    public void An_unreadable_text_is_reported_and_the_last_values_stay_in_use(string damaged)
    {
        var row = OfEarlierRelease();
        var before = row.ReadSpec().Spec;
        row.SpecYaml = damaged;
        row.ReadSpec().Problem.ShouldNotBeNull();
        SpecChanges.Between(before, Apply(row, new("")).ReadSpec().Spec).ShouldBeEmpty();
        Should.Throw<ConfigurationException>(() => Apply(row, new("") { Workers = 9 })).Message.ShouldContain("--spec FILE");
        var repaired = Apply(row, new(row.ReadSpec().ToYaml())).ReadSpec();
        repaired.Problem.ShouldBeNull();
        SpecChanges.Between(before, repaired.Spec).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("masters: [", null)]
    [InlineData(Short, "{")]
    [InlineData(Short, "[]")]
    [InlineData(Short, """{"values": {"masters.diskGib": "x"}}""")]
    public void A_record_that_lost_values_is_not_guessed_at_and_a_spec_repairs_it(string yaml, string? resolved)
    {
        var row = Row(yaml);
        row.Resolved = resolved;
        Should.Throw<ConfigurationException>(() => row.ReadSpec().Spec).Message.ShouldContain("--spec FILE");
        Apply(row, new(Short)).ReadSpec().Spec.Masters.Count.ShouldBe(1);
    }

    [Theory]
    [InlineData("pause")]
    [InlineData("\"a.org/b'\\nc\"")]
    [InlineData("a.org/b@sha256:12")]
    public void An_image_must_be_a_plain_reference(string image) =>
        Should.Throw<ConfigurationException>(() => Apply(null, new($"images:\n  pause: {image}")))
            .Faults.ShouldHaveSingleItem().Path.ShouldBe("images.pause");

    private static ClusterRow OfEarlierRelease()
    {
        var row = Apply(null, new(Short));
        var resolved = JsonNode.Parse(row.Resolved!)!;
        var values = resolved["values"]!;
        values["etcd.version"] = "v3.6.1";
        values["images.coreDns"] = "registry.k8s.io/coredns/coredns:v1.1.1";
        values["images.volumeDriver"] = "docker.io/exoscale/csi-driver:0.1.0";
        values["workerPools[gpu].diskGib"] = 77;
        values["backup.keep"] = 3;
        values["addOns.volumes"] = false;
        row.Resolved = resolved.ToJsonString();
        return row;
    }

    private static ClusterRow Apply(ClusterRow? known, SpecRequest request)
    {
        var next = SpecRevision.Revise(known, "demo", request);
        var row = Row(next.Yaml, known?.Version ?? next.Spec.Kubernetes.Version);
        row.Resolved = next.Resolved;
        return row;
    }

    private static ClusterRow Row(string yaml, string version = "v1.36.8") =>
        new() { Name = "demo", SpecYaml = yaml, Version = version, CreatedAt = default };
}
