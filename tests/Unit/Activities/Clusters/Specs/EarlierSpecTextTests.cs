using System.Text.Json;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class EarlierSpecTextTests
{
    private const string Nulls =
        "backup: {bucket: null} # mine\nworkers:\n  labels:\n    a: null\n    b:\n    - x\n    c: {d: e}\n    f:\n";
    private const string Ignored = "---\n# licence\n---\nmasters: {count: 1}\n";

    [Fact]
    public void A_stored_text_keeps_the_values_that_its_release_read()
    {
        var spec = Earlier(Nulls).ReadSpec().Spec;
        spec.Backup.Bucket.ShouldBe("null");
        spec.Workers.Labels.Select(label => $"{label.Key}={label.Value}").ShouldBe(["a=null", "b=", "c=", "f="]);
        Earlier(Ignored).ReadSpec().Spec.Masters.Count.ShouldBe(3);
    }

    [Theory]
    [InlineData(Nulls)]
    [InlineData(Ignored)]
    public void Applying_printing_and_editing_it_change_nothing_else(string yaml)
    {
        var row = Earlier(yaml);
        foreach (var applied in new[] { "", row.ReadSpec().ToYaml() })
            Changes(row, Apply(Apply(row, new(applied)), new(applied))).ShouldBeEmpty();
        Changes(row, Apply(row, new("") { Workers = 5 })).ShouldBe(["workers.count: 3 -> 5"]);
    }

    [Fact]
    public void A_file_is_read_as_it_is_written_and_its_copy_in_a_bucket_too()
    {
        var next = Apply(Earlier("backup: {bucket: null}"), new("backup: {bucket: null}"));

        next.ReadSpec().Spec.Backup.Bucket.ShouldBe("");
        FromBucket(next).ReadSpec().Spec.Backup.Bucket.ShouldBe("");
    }

    [Theory]
    [InlineData("\r\n")]
    [InlineData("\uFEFF")]
    [InlineData("---\n# later\n")]
    public void A_text_without_fields_keeps_the_stored_spec(string yaml) =>
        Apply(Earlier("masters: {count: 1}"), new(yaml)).SpecYaml.ShouldBe("masters: {count: 1}");

    private static IReadOnlyList<string> Changes(ClusterRow before, ClusterRow after) =>
        SpecChanges.Between(before.ReadSpec().Spec, after.ReadSpec().Spec);

    private static ClusterRow Earlier(string yaml) => FromBucket(RowOf(yaml));

    private static ClusterRow RowOf(string yaml) => new() { Name = "demo", SpecYaml = yaml, Version = "v1.36.5", CreatedAt = default };

    private static ClusterRow FromBucket(ClusterRow row)
    {
        var copy = JsonSerializer.Serialize(new ClusterRecords(row, [], [], [], new Dictionary<string, byte[]>()));
        return JsonSerializer.Deserialize<ClusterRecords>(copy)!.Cluster;
    }

    private static ClusterRow Apply(ClusterRow known, SpecRequest request)
    {
        var next = SpecRevision.Revise(known, "demo", request);
        var row = RowOf(next.Yaml);
        row.Resolved = next.Resolved;
        return row;
    }
}
