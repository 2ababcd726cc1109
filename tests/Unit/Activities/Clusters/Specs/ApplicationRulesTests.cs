using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class ApplicationRulesTests
{
    private const string Source = "repository: 'https://charts.example.org', version: 1.2.3";

    [Theory]
    [InlineData("manifests: [{name: a}]", "manifests[0].content: Write either content or url.")]
    [InlineData("manifests: [{name: A_, content: '#'}]", "manifests[0].name: 'A_' is not a valid name")]
    [InlineData("manifests: [{name: a, content: '#', mode: always}]", "manifests[0].mode: 'always' is not known")]
    [InlineData("manifests: [{name: a, url: 'https://example.org/a'}]", "manifests[0].sha256: An address needs the SHA-256")]
    [InlineData("manifests: [{name: a, url: 'file:///a.yaml'}]", "manifests[0].url: It is not an address that begins with https://")]
    [InlineData("manifests: [{name: a, content: '#', after: b}]", "manifests[0].after: No manifest or chart is called 'b'.")]
    [InlineData("manifests: [{name: a, content: '#', after: b}, {name: b, content: '#', after: a}]", "form a cycle")]
    [InlineData("manifests: [{name: a, content: 'a: [b'}]", "is not valid YAML")]
    [InlineData("manifests: [{name: a, content: 'a: &a [*a]'}]", "An alias must come after its anchor.")]
    [InlineData("manifests: [{name: a, content: '{kind: A, kind: B}'}]", "Duplicate key 'kind'.")]
    [InlineData("manifests: [{name: a, content: '{apiVersion: v1, kind: Pod}'}]", "at line 1 of the manifest needs a valid metadata.name")]
    [InlineData("manifests: [{name: a, content: '{apiVersion: v1, kind: Pod, metadata: {name: a, labels: {a: yes}}}'}]", "is no string")]
    [InlineData("manifests: [{name: a, content: &c '{apiVersion: v1, kind: Pod, metadata: {name: a}}'}, {name: b, content: *c}]",
        "manifests[1].content: Pod a is already part of manifest 'a'.")]
    [InlineData("manifests: [{name: a, content: '{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: \"${secret:a}\"}}'}]",
        "Only the stringData of a Secret may.")]
    [InlineData("{manifests: [{name: a, content: '#'}], charts: [{name: a, " + Source + "}]}", "charts[0].name: Another manifest or chart")]
    [InlineData("charts: [{name: a}]", "charts[0].repository: Write either repository or url.")]
    [InlineData("charts: [{name: a, repository: 'https://example.org', version: ^1.2}]", "charts[0].version: '^1.2' is not an exact version")]
    [InlineData("charts: [{name: a, repository: 'https://me:pw@example.org', version: 1.2.3}]", "`masterplan registry-login`")]
    [InlineData("charts: [{name: a, chart: jetstack/a, " + Source + "}]", "charts[0].chart: 'jetstack/a' is not a chart's name.")]
    [InlineData("charts: [{name: a, values: {a: '${secret:A b}'}, " + Source + "}]", "charts[0].values: Write a reference as")]
    [InlineData("helmVersion: v3.19.0", "helmVersion: 'v3.19.0' is not a version of Helm 4")]
    public void A_fault_is_reported_with_its_path(string yaml, string expected) => Refusal(yaml).ShouldContain(expected);

    [Theory]
    [InlineData("[]", 1, 5)]
    [InlineData("[]", 10, 2)]
    [InlineData("a-value-of-thirty-characters-xx", 1, 3)]
    public void The_aliases_of_all_manifests_share_one_limit(string value, int manifests, int levels)
    {
        ClusterSpecReader.Read(Spec(manifests: 1, levels: 2), "demo").Manifests.ShouldHaveSingleItem();

        Refusal(Spec(manifests, levels)).ShouldContain("Aliases may repeat at most 10,000 values and 262,144 characters in all.");

        string Spec(int manifests, int levels)
        {
            var lists = Enumerable.Range(0, levels + 1)
                .Select(level => $"x{level}: &a{level} [{string.Join(", ", Enumerable.Repeat(level == 0 ? value : $"*a{level - 1} ", 10))}]");
            var entries = Enumerable.Range(0, manifests).Select(number =>
                $"{{name: m{number}, content: '{{apiVersion: v1, kind: ConfigMap, metadata: {{name: m{number}}}, {string.Join(", ", lists)}}}'}}");
            return $"manifests: [{string.Join(", ", entries)}]";
        }
    }

    [Theory]
    [InlineData("{apiVersion: v1, kind: Secret, metadata: {name: a}, stringData: {key: hunter22}}")]
    [InlineData("{apiVersion: v1, kind: Secret, metadata: {name: a}, data: {key: hunter22}}")]
    [InlineData("{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Secret, metadata: {name: a}, data: {key: hunter22}}]}")]
    public void A_secret_with_a_literal_value_is_refused_without_showing_it(string secret)
    {
        var message = Refusal($"manifests: [{{name: a, content: '{secret}'}}]");
        message.ShouldContain("could read: key. Store each with `masterplan secrets set");
        message.ShouldNotContain("hunter22");
    }

    [Fact]
    public void Manifests_come_before_charts_unless_they_name_one()
    {
        var spec = ClusterSpecReader.Read($$"""
            manifests: [{name: issuer, content: '#', after: manager}, {name: login, content: '#'}]
            charts: [{name: manager, {{Source}} }, {name: shop, {{Source}} }]
            """, "demo");
        ApplicationRules.InOrder(spec).Select(entry => entry.Name).ShouldBe(["login", "manager", "issuer", "shop"]);
        spec.Charts[0].Version.ShouldBe("1.2.3");
    }

    [Theory]
    [InlineData("0644", "420")]
    [InlineData("[0x1F, 0o17, -3, 1_000, 1.5, 089, 1e3]", "[31, 15, -3, 1000, 1.5, 89, 1000]")]
    [InlineData("[yes, Off, 'on', True, ~, !!str 1]", "[true, false, \"on\", true, null, \"1\"]")]
    [InlineData("[1.2.3, 500m, 2026-12-24, Infinity, 😀]", "[\"1.2.3\", \"500m\", \"2026-12-24\", \"Infinity\", \"😀\"]")]
    [InlineData("[&a {b: 1, c: 1}, {<<: *a, c: 2}]", "[{\"b\": 1, \"c\": 1}, {\"c\": 2, \"b\": 1}]")]
    public void A_manifest_is_read_as_kubectl_reads_it(string yaml, string expected) =>
        ManifestText.Write(ManifestText.Read($"{{apiVersion: v1, kind: A, metadata: {{name: a}}, spec: {yaml}}}").Objects.Single()["spec"])
            .ShouldBe(expected);

    [Fact]
    public void Aliases_cannot_fill_the_memory()
    {
        var levels = Enumerable.Range(1, 30).Select(level => $"a{level}: &a{level} [*a{level - 1}, *a{level - 1}, *a{level - 1}]");
        ManifestText.Read($"a0: &a0 {new string('x', 1000)}\n{string.Join('\n', levels)}").Faults.Single().ShouldContain("may repeat at most 4,000,000");
    }

    [Fact]
    public void A_written_spec_has_the_same_manifests_and_values()
    {
        var spec = ClusterSpecReader.Read($$"""
            manifests: [{name: a, content: "# one\n  # two\n\n"}]
            charts: [{name: b, {{Source}}, values: {a: [1, '1', true, 'no', null], b: {}, c: "x\ny"} }]
            """, "demo");
        SpecChanges.Between(spec, ClusterSpecReader.Read(SpecWriter.Write(spec), "demo")).ShouldBeEmpty();
    }

    private static string Refusal(string yaml) => Should.Throw<ConfigurationException>(() => ClusterSpecReader.Read(yaml, "demo")).Message;
}
