using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

/// <summary>Every value that only admins may read contains the word "canary".</summary>
public sealed class HiddenValuesTests
{
    private const string Chart = "name: db, repository: 'https://charts.example.org', version: 1.2.3";
    private const string Block = "charts:\n- name: db\n  repository: https://charts.example.org\n  version: 1.2.3\n";
    private const string File = "workers:\n  files:\n  - path: /etc/a\n";

    public static TheoryData<string> Specs { get; } =
    [
        $"charts: [{{{Chart}, values: {{a: canary, b: -1.5, c: '1', d: null, e: [true, 'x y'], f: '\U0001F426'}}}}]",
        $"{Block}  values:\n    # was canary\n    a: canary # or canary\n\n    # b: canary\n# The next field.\nprotected: true\n",
        $"{Block}  values:\n    a:\n    - canary\n    b: |\n      canary\n    c:\n  wait: false\n",
        $"{Block}  Values: &unused\n    a: canary\n".ReplaceLineEndings("\r\n"),
        $"\uFEFF# \U0001F426\n{Block}  \"values\" : {{a: canary}}",
        $"x-word: &word canary\n{Block}  values: {{a: *word, b: 1.5}}\n",
        $"x-all: &all {{a: canary}}\n{Block}  values: *all\n",
        $"x-chart: &chart {{values: {{a: canary}}}}\n{Block}  <<: *chart\n",
        $"{Block}  <<: {{values: {{a: canary}}}}\n  values: {{a: canary2}}\n",
        $"{File}    content: |\n      canary\n      # canary\n\n    mode: '0600'\n",
        $"{File}    content: |+\n      canary\n\n\nprotected: true\n",
        $"{File}    content: >-\n      canary\n      again",
        $"{File}    content: \"canary\\n\"\n  - {{path: /etc/b, content: canary}}\n",
        "workerPools: [{name: big, count: 1, files: [{path: /etc/a, content: canary}]}]",
        "kubernetes: {api-server: {files: [{path: /etc/shop/a, content: canary}]}}",
        "triggers: [{name: a, workflow: cluster-backup, cron: 0 3 * * *, inputs: {Webhook: 'https://example.org/canary'}}]",
        "triggers: [{name: a, workflow: mine, cron: 0 3 * * *, inputs: {text: 'charts: [{values: {a: canary}}]'}}]",
        """{"workers": {"files": [{"path": "/etc/a", "content": "canary"}]}}""",
    ];

    [Theory]
    [MemberData(nameof(Specs))]
    public void A_spec_that_was_read_without_them_comes_back_with_them(string yaml)
    {
        var row = RowOf(yaml);
        var stored = row.ReadSpec();

        foreach (var shown in (string[])[HiddenValues.Hide(stored.ToYaml()), HiddenValues.Hide(stored.ToResolvedYaml())])
        {
            shown.ShouldNotContain("canary");
            var rewritten = SpecLayout.OnOneLine(SpecParser.Root(shown, SpecLimits.OfNewText)!);
            foreach (var sent in (string[])[shown, $"# Mine.\n{shown}", rewritten, SpecLayout.Expanded(SpecParser.Root(shown, SpecLimits.OfNewText)!)])
                JsonSerializer.Serialize(SpecRevision.Revise(row, "demo", new(sent)).Spec).ShouldBe(JsonSerializer.Serialize(stored.Spec), sent);
        }

        string.Concat(SpecChanges.Between(new(), stored.Spec)).ShouldNotContain("canary");
        Should.Throw<ConfigurationException>(() => ClusterSpecReader.Read(HiddenValues.Hide(yaml), "copy")).Message.ShouldContain("is hidden");
    }

    [Theory]
    [MemberData(nameof(Specs))]
    public void They_are_hidden_wherever_a_run_copies_the_spec(string yaml)
    {
        var inputs = JsonSerializer.Serialize(new { spec = yaml });
        var state = JsonSerializer.SerializeToNode(new { yaml, list = new[] { inputs }, parts = JsonSerializer.Serialize(new { inputs }) })!;

        HiddenValues.Hide(state).ShouldBeTrue();

        state.ToJsonString().ShouldNotContain("canary");
    }

    [Theory]
    [InlineData("charts: [{name: db, values: {a: canary}")]
    [InlineData("workers:\n  files:\n  # Mine.\n  - path: /etc/a\n content: canary")]
    [InlineData("""{"cluster": "demo", "webhook": "https://example.org/canary…""")]
    public void A_text_that_cannot_be_parsed_is_hidden_whole(string text) => HiddenValues.Hide(text).ShouldBe(HiddenValues.Mark);

    [Theory]
    [InlineData("""{"webhook": "notified", "url": "https://example.org", "body": "a"}""")]
    [InlineData("""{"charts": [{"name": "db", "values": {}}], "files": [{"path": "/a", "content": ""}], "values": [1]}""")]
    [InlineData("""{"detail": "charts[0].values: Expected a mapping. workers.files: Only an admin may change this. content: none"}""")]
    public void Other_values_stay(string json)
    {
        HiddenValues.Hide(JsonNode.Parse(json)).ShouldBeFalse();
        HiddenValues.Hide(json).ShouldBe(json);
    }

    [Theory]
    [InlineData("workers: {files: [{path: /etc/other, content: MARK}]}")]
    [InlineData("masters: {files: [{path: /etc/a, content: MARK}]}")]
    [InlineData("workers: {labels: {a: MARK}}")]
    [InlineData("manifests: [{name: /etc/a, content: MARK}]")]
    public void A_mark_at_another_place_gets_no_value(string sent)
    {
        var row = RowOf($"{File}    content: canary\n");

        var refusal = Should.Throw<ConfigurationException>(() => SpecRevision.Revise(row, "demo", new(sent.Replace("MARK", HiddenValues.Mark))));

        refusal.Message.ShouldContain("is hidden");
        refusal.Message.ShouldNotContain("canary");
    }

    private static ClusterRow RowOf(string yaml)
    {
        var resolved = ResolvedSpec.OfNewCluster(yaml, "demo");
        return new() { Name = "demo", SpecYaml = yaml, Resolved = resolved.Resolved, Version = resolved.Spec.Kubernetes.Version, CreatedAt = default };
    }
}
