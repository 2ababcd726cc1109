using System.Text;
using System.Text.RegularExpressions;
using CsCheck;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class WrittenValuesTests
{
    private const string Seed = "0000000000000";
    private const string Yaml = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  text: café\n";
    private const string Json = """{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"text": "caf\u00e9", "b": "\ud83d\ude00"}}""";

    [Fact]
    public void Every_field_with_a_unit_of_time_takes_a_duration()
    {
        var week = new Dictionary<string, int> { ["Seconds"] = 604_800, ["Minutes"] = 10_080, ["Hours"] = 168, ["Days"] = 7 };
        var spec = new ClusterSpec { Health = new() { Jobs = [new()] } };
        var fields = SpecField.AllOf(spec).SelectMany(field => field.Parts).Where(field => field.Value is int)
            .Select(field => (field.Member, Unit: Regex.Match(field.Member.Name, "Seconds|Minutes|Hours|Days").Value))
            .Where(field => field.Unit.Length > 0).ToList();

        fields.Count.ShouldBeGreaterThan(7);
        fields.ShouldAllBe(field => SpecSpellings.Number(field.Member, "1w") == week[field.Unit]);
        fields.ShouldAllBe(field => SpecSpellings.Number(field.Member, "1.5s") == null);
    }

    [Fact]
    [Trait("Needs", "system")]
    public void Time_zone_is_read_in_its_canonical_form() =>
        ClusterSpecReader.Read("maintenance: {timeZone: asia/kathmandu}", "demo").Maintenance.TimeZone.ShouldBe("Asia/Kathmandu");

    [Fact]
    public void Blocks_keep_every_character_in_manifests_files_and_values() =>
        Gen.String[Gen.Char["\t\u00A0\u2003\u200D #:,-|'\"a"], 0, 8].Array[1, 5].Sample(lines =>
        {
            var text = $"first\n{string.Join('\n', lines)}\nlast\n";
            var manifest = Yaml.Replace("café\n", Block(text, 4));
            var spec = ClusterSpecReader.Read(
                $"manifests:\n- name: a\n  content: {Block(manifest, 4)}"
                + $"charts:\n- name: b\n  repository: https://example.org\n  version: 1.0.0\n  values:\n    text: {Block(text, 6)}"
                + $"workers:\n  files:\n  - path: /etc/motd.d/a\n    content: {Block(text, 6)}", "demo");

            $"{ManifestText.ReadContent(spec.Manifests[0].Content).Objects[0]["data"]!["text"]}".ShouldBe(text);
            $"{spec.Charts[0].Values.ToJson()["text"]}".ShouldBe(text);
            spec.Workers.Files[0].Content.ShouldBe(text);
        }, seed: Seed, iter: 200);

    [Theory]
    [InlineData("  text: Prix:\u00A0100")]
    [InlineData("  text:\u00A0'Prix:\u00A0100'")]
    [InlineData("\t\n\u00A0\u00A0text: \"Prix:\u00A0100\"")]
    public void No_break_space_is_content_in_a_value_and_a_space_around_it(string line) =>
        $"{ManifestText.ReadContent(Yaml.Replace("  text: café", line)).Objects[0]["data"]!["text"]}".ShouldBe("Prix:\u00A0100");

    [Theory]
    [InlineData($"{Yaml}---\n{Yaml}")]
    [InlineData($"{Json}\n\t{Json}")]
    [InlineData($$"""{"kind": "List", "items": [{{Json}}, {"kind": "List", "items": [{{Json}}]}]}{"kind": "List", "items": null}""")]
    public void File_is_read_in_every_form_and_encoding(string text)
    {
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode })
        {
            var (objects, faults) = ManifestText.ReadFile([.. encoding.Preamble, .. encoding.GetBytes(text)]);

            faults.ShouldBeEmpty();
            objects.Select(item => $"{item["data"]!["text"]}").ShouldBe(["café", "café"]);
        }
    }

    [Theory]
    [InlineData($"# café\n{Yaml}")]
    [InlineData("""{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"text": "café"}}""")]
    public void Value_of_a_file_in_another_encoding_is_refused(string text)
    {
        var line = Array.FindLastIndex(text.Split('\n'), one => one.Contains("café")) + 1;

        ManifestText.ReadFile(Encoding.Latin1.GetBytes(text)).Faults.ShouldBe([UserText.Refusal(line)]);
        ManifestText.ReadFile(Encoding.UTF8.GetBytes(text.Replace('é', '\uFFFD'))).Faults.ShouldBeEmpty();
    }

    [Fact]
    public void File_has_an_object_or_a_fault() => Gen.OneOf<string>("", "# a\n", "---\n", "{", "}", "null", "\0", "\"\\ud800\"", Json, Yaml).Array[0, 4].Sample(parts =>
    {
        var (objects, faults) = ManifestText.ReadFile(Encoding.Latin1.GetBytes(string.Concat(parts)));
        (objects.Count + faults.Count).ShouldBePositive();
    }, seed: Seed, iter: 500);

    [Theory]
    [InlineData("kubectl.kubernetes.io/last-applied-configuration", "stringData")]
    [InlineData("kapp.k14s.io/original", "data")]
    public void Copy_of_a_secret_in_an_annotation_is_refused_without_a_quote(string annotation, string field)
    {
        var copy = $$"""{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a"},"{{field}}":{"word":"sesame42"} }""";
        var manifest = $"apiVersion: v1\nkind: Secret\nmetadata:\n  name: a\n  annotations:\n    {annotation}: '{copy}'\n";

        var refusal = Should.Throw<ConfigurationException>(() => ClusterSpecReader.Read($"manifests:\n- name: a\n  content: {Block(manifest, 4)}", "demo"));

        refusal.Message.ShouldContain(annotation);
        refusal.Message.ShouldNotContain("sesame42");
    }

    [Theory]
    [InlineData("charts: [{name: a, repository: 'https://example.org', version: 1.0.0, values: {tcp: {KEYS}}}]", "9000: a", "53: b")]
    [InlineData("workers: {labels: {KEYS}}", "b: c", "a: c")]
    [InlineData("workers: {sysctls: {KEYS}}", "vm.swappiness: 1", "fs.file-max: 99999")]
    [InlineData("workers: {kubelet: {KEYS}}", "maxPods: 50", "eventBurst: 5")]
    [InlineData("kubernetes: {apiServer: {flags: {KEYS}}}", "v: 2", "event-ttl: 2h")]
    [InlineData("artifacts: {registries: {KEYS}}", "quay.io: 'https://a.example.org'", "docker.io: 'https://b.example.org'")]
    public void Order_of_keys_is_no_change_also_after_it_is_stored(string template, string one, string other)
    {
        var first = ResolvedSpec.OfNewCluster(template.Replace("KEYS", $"{one}, {other}"), "demo");
        var second = Stored(first).Revise(template.Replace("KEYS", $"{other}, {one}"), adoptsDefaults: false);

        SpecChanges.ForAdmins(first.Spec, second.Spec).ShouldBeEmpty();
        SpecWriter.Write(Stored(second).Spec).ShouldBe(SpecWriter.Write(first.Spec));

        static StoredSpec Stored(ResolvedSpec spec) => new("demo", spec.Yaml, spec.Resolved, "");
    }

    [Theory]
    [InlineData("")]
    [InlineData("{masters: {diskGib: 20}, workers: {diskGib: 20}}", "masters.diskGib")]
    [InlineData("workerPools: [{name: a, diskGib: 10}]", "workerPools[0].diskGib")]
    [InlineData("kubernetes: {version: v1.37.1}")]
    [InlineData("{kubernetes: {version: v1.37.1}, charts: [{name: a, repository: 'https://example.org', version: 1.0.0}]}")]
    [InlineData("{kubernetes: {version: v1.37.1}, helmVersion: v4.2.4, charts: [{name: a, repository: 'https://example.org', version: 1.0.0}]}", "helmVersion")]
    public void Small_disks_and_an_old_helm_are_accepted_with_a_warning(string yaml, params string[] paths) =>
        SpecWarnings.Of(ClusterSpecReader.Read(yaml, "demo")).Select(warning => warning.Split(':')[0]).ShouldBe(paths);

    private static string Block(string text, int indent) =>
        "|\n" + string.Concat(text[..^1].Split('\n').Select(line => $"{new string(' ', indent)}{line}\n"));
}
