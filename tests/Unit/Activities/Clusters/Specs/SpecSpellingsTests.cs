using System.Text;
using System.Text.Json;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class SpecSpellingsTests
{
    private const string Four = "workers: {count: 4}";

    public static TheoryData<string, string> SameSpecs => new()
    {
        { "---\n# licence\n---\nworkers:\n  count: 4\n---\n", Four },
        { "%YAML 1.1\n---\nworkers: {count: 4}\n...\n", Four },
        { "# only a comment\n...\n", "" },
        { "null", "" },
        { "```yaml\nworkers:\n  count: 4\n```\n", Four },
        { "```json\n{\"zone\": \"ch-dk-2\"} // near\n```", "zone: ch-dk-2" },
        { "workers: {labels: {a: ' b '}}", "workers: {labels: {a: b}}" },
        { "workers: {count: &n 1}\nmasters: {count:\u0085*n}", "masters: {count: 1}\nworkers: {count: 1}" },
        { "\uFEFFworkers:\r\n  count: 4\r\n\t\r\n\t# note\r\n\u001A", Four },
        { "workers:\r  count: 4\r", Four },
        { "workers:\n\u00A0\u00A0count:\u00A04\n", Four },
        { "workers:\n  count: 4\naddOns:\n#  volumes: false\nbackup: {bucket: null, keep: ~}", Four },
        { "workers:\n  count:\nkubernetes: {version: }", "" },
        { "workers: {labels: {a: null, b: 'null', c: }}", "workers: {labels: {b: \"null\", c: ''}}" },
        { "access:\n  apiCidrs:\n  - # gone\n  - 192.0.2.1\n", "access: {apiCidrs: [192.0.2.1/32]}" },
        { "// mine\n{\n\t\"$schema\": \"https://a/b\", /* it's [ */\n\t\"workers\": {\"count\":4.0,},// end\n}", Four },
        { "{\"artifacts\": {\"mirror\": \"https:\\/\\/a.org//b/*c\"}}", "artifacts: {mirror: 'https://a.org//b/*c'}" },
        { "Workers: {Disk_GiB: 1Ti, instance-type: Small}", "workers: {diskGib: 1024, instanceType: small}" },
        { "addons: {volumes: No, coreDNS: OFF, metricsServer: y}", "addOns: {volumes: false, coreDns: false}" },
        { "workers: {labels: {a: no, b: on, c: 1.10}}", "workers: {labels: {a: 'no', b: 'on', c: '1.10'}}" },
        { "kubernetes: {version: 1.37.1}\noperatingSystem: {version: v4757.2.6}", "kubernetes: {version: v1.37.1}" },
        { "zone: “CH-DK-2”", "zone: ch-dk-2" },
        { "maintenance: {masters: {start: 4:00, minutes: 1h}, workers: {start: 5 AM}}\nbackup: {everyHours: 1d}", "" },
        { "workers: {taints: [{key: a, value: true, effect: noschedule}]}", "workers: {taints: ['a=true:NoSchedule']}" },
        { "workers:\n  taints:\n  - key: a\n    effect: NoExecute", "workers: {taints: ['a:NoExecute']}" },
        {
            "x-a: &a {count: 2, diskGib: 20}\nx-b: &b {count: 9, antiAffinity: false}\nworkers: {diskGib: 30, <<: [*a, *b]}",
            "workers: {count: 2, diskGib: 30, antiAffinity: false}"
        },
        {
            "workers: &w\n  count: 2\nworkerPools:\n- <<: *w\n  name: db\n",
            "workers: {count: 2}\nworkerPools: [{name: db, count: 2}]"
        },
        { "masters: &m {count: 1}\nworkers: *m", "masters: {count: 1}\nworkers: {count: 1}" },
        { "masters: {count: &n 1}\nworkers: {count: *n}", "masters: {count: 1}\nworkers: {count: 1}" },
        { "workers: {count: &n 1}\nmasters: {count: *n}", "masters: {count: 1}\nworkers: {count: 1}" },
        { "workers: # later\nzone: ch-dk-2", "zone: ch-dk-2" },
    };

    [Theory]
    [MemberData(nameof(SameSpecs))]
    public void A_spelling_means_the_same_as_the_plain_one(string spelling, string plain) => Values(spelling).ShouldBe(Values(plain));

    [Theory]
    [MemberData(nameof(SameSpecs))]
    public void An_edit_changes_a_spelling_as_it_changes_the_plain_one(string spelling, string plain)
    {
        Values(Edited(spelling)).ShouldBe(Values(Edited(plain)));
        ClusterSpecReader.Read(Edited(spelling), "demo").Workers.Count.ShouldBe(7);

        static string Edited(string yaml) =>
            SpecEditor.WithKubernetesVersion(SpecEditor.WithNumbers(yaml, "worker", new(), count: 7, [2]), "v1.36.8");
    }

    [Theory]
    [InlineData("{\"zone\": \"ch-dk-2\" /* near */}", "{\"workers\": {\"count\": 7}, \"zone\": \"ch-dk-2\" /* near */}")]
    [InlineData("workers:\r\n  diskGib: 50\r\n", "workers:\r\n  count: 7\r\n  diskGib: 50\r\n")]
    [InlineData("Workers:\n  COUNT: # open\n", "Workers:\n  COUNT: 7 # open\n")]
    [InlineData("workers: &w {count: 1} # a\nmasters: *w # b", "workers: &w {count: 7} # a\nmasters: {count: 1} # b")]
    public void An_edit_keeps_the_format_and_the_comments(string before, string after) => SpecEditor.WithWorkers(before, 7).ShouldBe(after);

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    [InlineData("utf-32BE")]
    public void A_byte_order_mark_names_the_encoding(string name)
    {
        const string Text = "# Zürich\nzone: ch-dk-2\n";
        var encoding = Encoding.GetEncoding(name);
        UserText.Read([.. encoding.GetPreamble(), .. encoding.GetBytes(Text)]).ShouldBe(Text);
    }

    [Theory]
    [InlineData("iso-8859-1", "# Zürich\nworkers: {labels: {city: Zürich}}", "line 2")]
    [InlineData("iso-8859-1", "workers:\n  files:\n  - path: /etc/a\n    content: |\n      a\n      Zürich\n", "line 6")]
    [InlineData("utf-16", "zone: ch-dk-2", "line 1")]
    public void A_value_in_another_encoding_is_refused_with_its_line(string name, string yaml, string line)
    {
        var message = Refusal(UserText.Read(Encoding.GetEncoding(name).GetBytes(yaml))).Message;

        message.ShouldContain(line);
        message.ShouldContain("Save the file as UTF-8");
    }

    [Fact]
    public void A_comment_in_another_encoding_does_no_harm() =>
        ClusterSpecReader.Read(UserText.Read(Encoding.Latin1.GetBytes("# Zürich\nzone: ch-dk-2")), "demo").Zone.ShouldBe("ch-dk-2");

    [Theory]
    [InlineData("zone: @", "ch-dk-2")]
    [InlineData("network: {plugin: @, encryption: none}", "cilium")]
    [InlineData("network: {encryption: @}", "wireguard")]
    [InlineData("operatingSystem: {bootMode: @}", "legacy")]
    [InlineData("addOns: {ingress: @}", "nginx")]
    [InlineData("addOns: {standbyIngress: @}", "nginx")]
    [InlineData("kubernetes: {autoUpgrade: @}", "patch")]
    [InlineData("kubernetes: {podSecurity: {level: @}}", "baseline")]
    [InlineData("workers: {instanceType: @}", "standard.large")]
    [InlineData("access: {firewallRules: [{nodes: @, ports: ['8080'], cidrs: [10.0.0.0/8]}]}", "workers")]
    [InlineData("access: {firewallRules: [{protocol: @, ports: ['8080'], cidrs: [10.0.0.0/8]}]}", "udp")]
    [InlineData("hooks: [{name: a, before: b, role: @}]", "master")]
    [InlineData("charts: [{name: a, namespace: a, repository: 'https://example.org', chart: a, version: 1.0.0, mode: @}]", "once")]
    public void A_field_with_fixed_choices_accepts_any_letter_case(string yaml, string choice)
    {
        Written(choice.ToUpperInvariant()).ShouldBe(Written(choice));

        string Written(string value) => SpecWriter.Write(ClusterSpecReader.Read(yaml.Replace("@", value), "demo"));
    }

    [Theory]
    [InlineData("zone: a\nworkers: {diskGib: 100GB}", "found '100GB'. Its unit may mean powers of 1000 or of 1024.", 2)]
    [InlineData("zone: a\nworkers: {count: 1.000}", "found '1.000'. Its separator may mark thousands or decimals.", 2)]
    [InlineData("workers:\n  diskGib: 20\n  disk_gib: 30", "written twice, as 'diskGib' and as 'disk_gib'", 3)]
    [InlineData("workers:\n  labels:\n    team: [a, b]", "workers.labels['team']: A label takes one value, found a list.", 3)]
    [InlineData("zone: a\nworker: {count: 2}", "Did you mean 'workers'?", 2)]
    [InlineData("zone: a\naccess:\n  apiCidrs: [10.0.0.0/8\nname: demo", "Check the brackets", 3)]
    [InlineData("masters: {count: 1\nworkers: {count: 2}", "Check the brackets", 1)]
    [InlineData("{\n  \"access\": {\"apiCidrs\": [\"a\"}\n}", "did not find expected ',' or ']'", 2)]
    [InlineData("name: demo\nzone: \"ch-dk-2\nworkers: {}", "double-quoted scalar", 2)]
    [InlineData("masters:\n\tcount: 1", "indented with a tab", 2)]
    [InlineData("zone: a\nmasters:\n\tcount: 1\n  diskGib: 20", "indented with a tab", 3)]
    [InlineData("masters:\n  count: 1\n\tdiskGib: 20", "indented with a tab", 3)]
    [InlineData("zone: a\n\0workers: {count: 9}", "U+0000", 2)]
    [InlineData("? &a [*a]\n: b", "The alias '*a' must come after", 1)]
    [InlineData("workers: &w\n  <<: *w", "The alias '*w' must come after", 2)]
    [InlineData("workers: {<<: 1}", "takes a mapping", 1)]
    [InlineData("workers: {labels: {[a]: b, [c]: d}}", "A key must be a string", 1)]
    [InlineData("workers: {count: 2147483647}\nworkerPools: [{name: a, count: 2147483647}]", "use 0 to 1000.", 2)]
    public void A_refusal_names_the_cause_and_the_line(string yaml, string cause, int line)
    {
        var message = Refusal(yaml).Message;
        message.ShouldContain(cause);
        message.ShouldContain($"line {line}");
    }

    [Theory]
    [InlineData("\\n")]
    [InlineData("\\r")]
    [InlineData("\\e")]
    [InlineData("\\u2028")]
    [InlineData("\\u202E")]
    public void Every_string_refuses_control_characters(string escape)
    {
        foreach (var field in SpecField.AllOf(new()).Where(field => field.Value is string or IReadOnlyList<string> or IReadOnlyDictionary<string, string>))
        {
            var text = $"\"{(field.Value as string)}{escape}\"";
            var value = field.Value switch { string => text, IReadOnlyList<string> => $"[{text}]", _ => $"{{{text}: a}}" };
            var refusal = Refusal(field.Path.Split('.').Reverse().Aggregate(value, (inner, key) => $"{{{key}: {inner}}}"));
            refusal.Faults.ShouldContain(fault => fault.Path == field.Path);
            refusal.Faults.ShouldAllBe(fault => !fault.ToString().Any(char.IsControl));
        }
    }

    [Theory]
    [InlineData("a:1/a:1")]
    [InlineData("a:1?\" a:1")]
    [InlineData(" a:1")]
    [InlineData("a:0")]
    public void The_autoscaler_is_only_a_host_and_a_port(string address) =>
        Refusal($"addOns: {{autoscaler: '{address}'}}").Faults.ShouldHaveSingleItem().Path.ShouldBe("addOns.autoscaler");

    [Fact]
    public void A_refusal_stays_short_however_much_is_wrong()
    {
        Refusal($"access: {{apiCidrs: [{Many(100_000, _ => "a")}]}}").Message.ShouldContain("more than 10000 keys and values");
        Refusal($"{{{Many(4000, index => $"k{index}: 1")}}}").Faults[^1].Message.ShouldBe("3900 more faults are not shown.");
        Refusal($"zone: {new string('A', 200_000)}").Message.Length.ShouldBeLessThan(1000);
        Refusal($"x-a: &a {new string('a', 100_000)}\nx-b: [*a, *a]").Message.ShouldContain("aliases expand the text");
        Refusal($"workerPools: [{Many(101, index => $"{{name: p{index}}}")}]").Message.ShouldContain("at most 100 pools");
        Refusal($"workerPools: [{Many(6, index => $"{{name: p{index}, count: 1000}}")}]").Message.ShouldContain("may have 5000");

        static string Many(int count, Func<int, string> item) => string.Join(',', Enumerable.Range(0, count).Select(item));
    }

    private static string Values(string yaml) => JsonSerializer.Serialize(ClusterSpecReader.Read(yaml, "demo"));

    private static ConfigurationException Refusal(string yaml) =>
        Should.Throw<ConfigurationException>(() => ClusterSpecReader.Read(yaml, "demo"), yaml.Length < 200 ? yaml : "");
}
