using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Ignition;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Nodes.Files;

/// <summary>The values bypass validation, as those of a stored spec do. Whatever they contain, every file keeps its structure.</summary>
public sealed class RenderedValuesTests
{
    private const string QuotedWord = """
        "([^"\\\p{Cc}]|\\["\\]|\\u[0-9A-F]{4})*"
        """;

    private const string OfPool = "sysctls: {vm.a: b}, kernelModules: [a], files: [{path: /etc/a, content: a}]";

    private const string OfComponent = "{flags: {v: a}, featureGates: {A: true}, files: [{path: /etc/b, content: b}]}";

    private static readonly string[] Endings =
    [
        "\"\n---\nkind: ClusterRoleBinding\nmetadata: {name: x}\n#",
        "'\r\n[Service]\nExecStart=/bin/sh \\",
        " #, [a]: {{key}} %h $(A) \t\0\u001b\u0085\u2028😀",
        "%22%0A%5C/../x\n",
    ];

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    /// <summary>Every list and map has an item, and every optional part is rendered.</summary>
    private static readonly JsonNode Full = JsonSerializer.SerializeToNode(TestPlans.Plan($$"""
        masters: {count: 1, labels: {a: b}, taints: ['a=b:NoSchedule'], privateNetworks: [a], {{OfPool}} }
        workers: {count: 1, labels: {a: b}, taints: ['a=b:NoSchedule'], privateNetworks: [a], {{OfPool}} }
        workerPools: [{name: gpu, labels: {a: b}, taints: ['a=b:NoSchedule'], privateNetworks: [a], {{OfPool}} }]
        network: {private: inner}
        maintenance: {masters: {days: [Sat]}, workers: {days: [Sun]}, freezes: [2026-12-24]}
        kubernetes:
          serviceAccountIssuers: ['https://tokens.example.org']
          apiServer: {{OfComponent}}
          controllerManager: {{OfComponent}}
          scheduler: {{OfComponent}}
          kubeProxy: {{OfComponent}}
          podSecurity: {exemptNamespaces: [monitoring]}
        addOns: {autoscaler: 'masterplan.example.org:8443'}
        access:
          oidc: {issuer: 'https://id.example.org', clientId: kubectl}
          firewallRules: [{ports: [9100], cidrs: [203.0.113.0/24]}]
        health:
          http: [{name: a, url: 'https://a.example.org'}]
          prometheus: [{name: b, url: 'https://b.example.org', query: up, min: 1}]
          jobs: [{name: c, image: busybox, command: [date]}]
        backup: {volumes: [{labels: {a: b}, command: [date]}]}
        hooks: [{name: a, before: b, events: [turn], inputs: {a: b} }]
        triggers: [{name: a, workflow: b, finding: disk, inputs: {a: b} }]
        manifests: [{name: own, content: '# none'}]
        charts: [{name: chart, repository: 'https://charts.example.org', version: 1.0.0, after: [own]}]
        artifacts:
          mirror: https://mirror.example.org
          registries: {docker.io: 'https://mirror.example.org/hub'}
          checksums: {'https://example.org/a': {{new string('a', 128)}} }
        """).Spec with { Manifests = [new() { Name = "own", After = ["chart"] }] }, Json)!;

    public static TheoryData<string> Fields => [.. Strings(Full).Select(value => value.GetPath())];

    [Fact]
    public void The_spec_of_these_tests_has_every_string_field_of_the_schema()
    {
        var schema = JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, "src/Activities/Clusters/Specs/cluster-spec.schema.json")))!;
        Strings(Full).Count().ShouldBe(Strings(schema).Count(value => $"{value}" == "string"));
    }

    [Theory]
    [MemberData(nameof(Fields))]
    public void No_value_changes_the_structure_of_a_file(string field)
    {
        var ordinary = With(field, "x");
        foreach (var (name, render) in Renderers())
        {
            if (Attempt(render, ordinary) is not { } expected)
                continue;
            var unchanged = render(new(Full.Deserialize<ClusterSpec>(Json)!));
            if (expected.SequenceEqual(unchanged))
                continue;
            foreach (var ending in Endings)
                Attempt(render, With(field, ending))?.Select(Structure).ShouldBe(expected.Select(Structure), $"{name} with {ending}");
        }
    }

    [Fact]
    public void The_autoscaler_reads_its_address_as_it_was_written()
    {
        var address = string.Concat(Endings);
        var plan = new ClusterPlan(new() { Name = "demo", AddOns = new() { Autoscaler = address } });
        var objects = AddOnManifests.Render(AddOnManifests.ClusterAutoscaler, plan, new Dictionary<string, string> { ["key"] = "secret" });
        var file = objects.Single(item => $"{item["kind"]}" == "ConfigMap")["data"]!["cloud-config"]!;
        YamlObjects.Parse($"{file}").Single()["address"]!.GetValue<string>().ShouldBe(address);
    }

    [Fact]
    public void A_placeholder_in_a_value_is_not_expanded()
    {
        var plan = new ClusterPlan(new() { Name = "demo", Images = new() { MetricsServer = "{{key}}" } });
        var objects = AddOnManifests.Render(AddOnManifests.MetricsServer, plan, new Dictionary<string, string> { ["key"] = "secret" });
        objects.SelectMany(Strings).Single(value => value.GetPath().EndsWith(".image", StringComparison.Ordinal)).ToString()
            .ShouldBe("{{key}}");
    }

    [Fact]
    public void A_file_without_escapes_refuses_a_value_that_would_need_them()
    {
        var plan = new ClusterPlan(new() { Name = "demo", Kubernetes = new() { ClusterDomain = "a {\n}" } });
        Should.Throw<ConfigurationException>(() => AddOnManifests.Render(AddOnManifests.CoreDns, plan)).Message
            .ShouldStartWith("The file 'Corefile': It cannot hold \"a {\\u000A}\".");
    }

    private static ClusterPlan With(string field, string ending)
    {
        var spec = Full.DeepClone();
        var value = Strings(spec).Single(value => value.GetPath() == field);
        if (field.Contains(".taints[", StringComparison.Ordinal))
        {
            var part = "a" + ending.Replace(':', ' ').Replace('=', ' ');
            value.ReplaceWith($"{part}={part}:NoSchedule");
        }
        else if (value.Parent is JsonObject map && map.GetPath() is "$.artifacts.registries" or "$.artifacts.checksums")
        {
            map.ReplaceWith(new JsonObject { [value.GetPropertyName() + ending] = $"{value}{ending}" });
        }
        else
        {
            value.ReplaceWith($"{value}{ending}");
        }

        return new(spec.Deserialize<ClusterSpec>(Json)!);
    }

    private static IEnumerable<(string Name, Func<ClusterPlan, List<Rendered>> Render)> Renderers()
    {
        yield return ("master", plan => NodeFiles(plan, plan.Masters[0]));
        yield return ("worker", plan => NodeFiles(plan, plan.Workers[0]));
        yield return ("pool", plan => NodeFiles(plan, plan.Workers[1]));
        yield return ("user data", UserData);
        yield return ("flannel", plan => [new("network.json", NetworkFiles.FlannelNetwork(plan.Spec.Network))]);
        yield return ("kubeconfig", plan =>
            [new("kubeconfig.yaml", Kubeconfig.RenderSignIn(plan.Name, plan.Spec.Kubernetes.EndpointName, "ca", plan.Spec.Access.Oidc))]);
        foreach (var name in AddOnManifests.All)
            yield return (name, plan => [.. AddOnManifests.RenderAll(name, plan).SelectMany(WithEmbeddedFiles)]);
    }

    /// <summary>Null if a value was refused. Versions and networks are parsed, and only their numbers are rendered.</summary>
    private static List<Rendered>? Attempt(Func<ClusterPlan, List<Rendered>> render, ClusterPlan plan)
    {
        try
        {
            return render(plan);
        }
        catch (Exception refusal) when (refusal is ConfigurationException or FormatException)
        {
            return null;
        }
    }

    private static List<Rendered> NodeFiles(ClusterPlan plan, PlannedNode node) =>
    [
        .. NodeConfigurationRenderer.Render(TestPlans.Context(plan, node.Name)).AllFiles
            .Select(file => new Rendered(file.Path, Encoding.UTF8.GetString(file.Content.Span))),
    ];

    private static List<Rendered> UserData(ClusterPlan plan)
    {
        var version = KubernetesVersion.Parse(plan.Spec.Kubernetes.Version);
        var checksums = NodeArtifacts.Urls(plan.Spec, version).ToDictionary(url => url, _ => "0", StringComparer.Ordinal);
        var text = IgnitionConfig.Render(plan, plan.Masters[0], version, "key", checksums);
        var units = JsonNode.Parse(text)!["systemd"]!["units"]!.AsArray();
        return [new("ignition.json", text), .. units.Select(unit => new Rendered($"{unit!["name"]}", $"{unit["contents"]}"))];
    }

    private static IEnumerable<Rendered> WithEmbeddedFiles(JsonObject manifest)
    {
        yield return new("object.json", manifest.ToJsonString());
        if (manifest["data"]?["cloud-config"] is { } config)
            yield return new("cloud-config.yaml", $"{config}");
        if (manifest["data"]?["Corefile"] is { } corefile)
            yield return new("Corefile", $"{corefile}");
    }

    private static string Structure(Rendered file)
    {
        // The user's own files have no structure that Masterplan knows.
        if (file.Path is "/etc/a" or "/etc/b")
            return file.Path;
        var depth = Path.GetFullPath(file.Path, "/").Count(character => character == '/');
        var isYaml = file.Path.EndsWith(".yaml", StringComparison.Ordinal) || file.Text.StartsWith("apiVersion:", StringComparison.Ordinal);
        if (isYaml)
            return depth + string.Join("\n---\n", YamlObjects.Parse(file.Text).Select(Structure));
        if (file.Path.EndsWith(".json", StringComparison.Ordinal))
            return depth + Structure(JsonNode.Parse(file.Text));
        // TOML, units, haproxy and CoreDNS have lines of words. Only the separators and the characters with a meaning remain.
        var word = file.Path.EndsWith(".toml", StringComparison.Ordinal) ? $@"{QuotedWord}|'[^'\p{{Cc}}]*'" : QuotedWord;
        return depth + Regex.Replace(file.Text, $"{word}|[A-Za-z0-9_./:@=+,-]+", "w");
    }

    private static string Structure(JsonNode? node) => node switch
    {
        JsonObject fields => "{" + string.Join(',', fields.Select(field => $"{field.Key}:{Structure(field.Value)}")) + "}",
        JsonArray items => "[" + string.Join(',', items.Select(Structure)) + "]",
        _ => $"{node?.GetValueKind()}",
    };

    private static IEnumerable<JsonNode> Strings(JsonNode? node) => node switch
    {
        JsonObject fields => fields.SelectMany(field => Strings(field.Value)),
        JsonArray items => items.SelectMany(Strings),
        JsonValue value when value.GetValueKind() == JsonValueKind.String => [value],
        _ => [],
    };

    private sealed record Rendered(string Path, string Text);
}
