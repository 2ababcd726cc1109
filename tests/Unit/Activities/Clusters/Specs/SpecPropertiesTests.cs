using System.Text;
using System.Text.Json;
using CsCheck;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class SpecPropertiesTests
{
    private const int Cases = 200;

    private static readonly string[] Pieces =
    [
        "[", "]", "{", "}", ",", ":", ": ", "- ", "? ", "\n", "\r\n", "\r", "\t", "  ", "\"", "'", "\\", "#", "//", "/*", "*/", "&a ", "*a",
        "<<: ", "---\n", "...\n", "|\n", ">", "!!str ", "!", "%", "null", "~", "2147483647", "-1", "\\ud800", "\\UFFFFFFFF", "\u0085", "é",
        "\uFEFF", "😀", "workers", "count", "skip", "labels", "workerPools", "name: ", "maintenance: {timeZone: ", "Europe", "\0",
    ];

    private static readonly Gen<string> Labels =
        Gen.OneOf<string>("null", "true", "no", "1.10", "010", "", "a-b", "0x1F", "Null", "1e3", "1_000");

    private static readonly Gen<ClusterSpec> Specs = Gen.Select(
        Gen.Int[0, 50], Gen.Int[10, 500], Gen.Bool, Labels.Array[0, 3], Gen.Int[0, 3],
        (count, disk, volumes, labels, pools) => new ClusterSpec
        {
            Name = "demo",
            Workers = new()
            {
                Count = count, DiskGib = disk, InstanceType = "small",
                Labels = labels.Index().ToDictionary(label => $"k{label.Index}", label => label.Item),
            },
            AddOns = new() { Volumes = volumes },
            WorkerPools = [.. Enumerable.Range(1, pools).Select(number => new WorkerPoolSpec { Name = $"p{number}", Skip = [number] })],
        });

    private static readonly Gen<string> Texts = Gen.OneOf<string>([.. SpecSpellingsTests.SameSpecs.Select(row => row.Data.Item1)]);

    private static readonly Gen<string> Damaged =
        Gen.Select(Texts, Gen.Select(Gen.Int[0, 500], Gen.Int[0, 3], Gen.OneOf<string>(Pieces)).Array[1, 4],
            (text, changes) => changes.Aggregate(text, Splice));

    private static readonly Gen<byte[]> Files = Gen.OneOf(
        Gen.Byte.Array[0, 60],
        Damaged.Select(text => Encoding.UTF8.GetBytes(text)),
        Gen.OneOf<string>(Pieces).Array[1, 20].Select(pieces => Encoding.Unicode.GetBytes(string.Concat(pieces))));

    [Fact]
    public Task A_written_spec_is_read_back_from_yaml_and_json() => Specs.HoldsAsync(Cases, spec =>
    {
        Values(ClusterSpecReader.Read(SpecWriter.Write(spec), "demo")).ShouldBe(Values(spec));
        Values(ClusterSpecReader.Read(Values(spec), "demo")).ShouldBe(Values(spec));
    }, Values);

    [Fact]
    public Task Any_bytes_give_a_spec_or_a_refusal() => Files.HoldsAsync(Cases, bytes =>
    {
        var yaml = UserText.Read(bytes);
        try
        {
            var accepted = SpecRevision.Revise(null, "demo", new(yaml));
            Values(new StoredSpec("demo", accepted.Yaml, accepted.Resolved, "").Spec).ShouldBe(Values(accepted.Spec));
        }
        catch (ConfigurationException refusal)
        {
            refusal.Faults.ShouldNotBeEmpty();
            refusal.Faults.ShouldAllBe(fault => fault.Message.Length > 0 && !fault.ToString().Any(char.IsControl));
        }
    }, bytes => JsonSerializer.Serialize(UserText.Read(bytes)));

    [Fact]
    public Task An_edit_of_any_readable_text_changes_only_its_fields() =>
        Gen.OneOf(Damaged, Specs.Select(SpecWriter.Write)).HoldsAsync(Cases, yaml =>
        {
            var (spec, _, faults) = ClusterSpecReader.Bind(yaml, "demo", isStored: false);
            if (faults.Count > 0)
                return;
            var edited = SpecEditor.WithNumbers(yaml, "worker", spec.Workers, count: 77, [3, 5]);
            var expected = spec with { Workers = spec.Workers with { Count = 77, Skip = [3, 5] } };
            Values(ClusterSpecReader.Bind(edited, "demo", isStored: false).Spec).ShouldBe(Values(expected));
        }, yaml => JsonSerializer.Serialize(yaml));

    private static string Splice(string text, (int Place, int Removed, string Piece) change)
    {
        var start = change.Place % (text.Length + 1);
        return text[..start] + change.Piece + text[Math.Min(text.Length, start + change.Removed)..];
    }

    private static string Values(ClusterSpec spec) => JsonSerializer.Serialize(spec);
}
