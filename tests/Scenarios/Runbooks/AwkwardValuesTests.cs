using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Web;
using System.Xml.Linq;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsals.Harness;
using Microsoft.AspNetCore.Http;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

/// <summary>Each place gets all three references, and is read as its real receiver would read it.</summary>
public sealed partial class AwkwardValuesTests
{
    private const string All = "${input:Text}~${variable:Copy}~${secret:token}";
    private const string Script = $"printf '%s\\0' {All} \"{All}\" \"$1\" \"$NOTE\"";

    private readonly List<(string Place, string? Value)> _arrived = [];

    [Theory]
    [InlineData("Zürich's  \"*\" a&b=c+d?#% <e>: {f}, \\ `echo g` $(echo h) $(NOTE) $$ ${secret:token} $")]
    [InlineData("first\r\nX-Role: admin\nexit 7\n---\n\t東京 😀")]
    public async Task A_value_arrives_in_every_place_as_it_was_sent(string value)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.PipeAsync(value, "secrets", "set", "demo", "token")).ShouldSucceed();
        var commands = await WatchCommandsAsync(stage);
        var cluster = await stage.ApiClusterAsync();
        var environment = WatchJobEnvironment(cluster);
        var copy = Step("Elsa.RunJavaScript", new { script = "variables.Copy = getText()" });
        await PublishAsync(stage, [copy, .. Programs(), .. Requests(stage.Listen(ReceiveAsync).TrimEnd('/'))]);

        var ended = await stage.RunAsync([.. Run, "--input", $"Text={value}"]);

        var fitsHeader = !value.Contains('\n');
        ended.Incidents.Select(one => one.Contains("'X-Note' has a line break")).ShouldBe(fitsHeader ? [] : [true], $"{ended}");
        Execute("command", ["bash", "-ec", commands.Single().Script], []);
        RunContainer("job", cluster.Objects.List("jobs", "default").Single(), environment);
        RunContainer("container", cluster.Objects.Find("deployments", "default", "note")!, []);
        _arrived.Add(("manifest", $"{cluster.Objects.Find("configmaps", "default", "note")!["data"]!["demo"]}"));
        _arrived.Where(one => one.Value != $"{value}~{value}~{value}").ShouldBeEmpty();
        _arrived.Count.ShouldBe(fitsHeader ? 25 : 24);
    }

    [Fact]
    public async Task A_value_that_its_place_cannot_hold_is_an_obstacle()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(
            stage,
            Step("DeleteObjects", new { kind = "pods", label = "app=${input:Text}" }),
            Step("DeleteObjects", new { kind = "pods", objectName = "${input:Text}" }),
            Step("DeleteObjects", new { kind = "pods", objectName = "a", @namespace = "='..'" }),
            Step("RunJob", new { image = "python", command = Words("python", "-c", "print('${input:Text}')") }),
            Step("RunJob", new { image = "busybox", command = "=['a\\0']" }));

        var plan = await stage.RunAsync([.. Run, "--input", "Text=a,b!='", "--dry-run"]);

        var obstacles = string.Join(' ', plan.Texts("obstacles"));
        Words("add a condition", "takes one name", "only dots", "run as code", "zero byte").ShouldAllBe(text => obstacles.Contains(text));
    }

    private static JsonObject[] Programs()
    {
        var command = Words("bash", "-ec", $"{Script} '{All}' \"$(NOTE)\"", "-", All);
        var environment = Words($"NOTE={All}");
        var manifest = $$"""
            {apiVersion: v1, kind: ConfigMap, metadata: {name: note}, data: {"${input:Cluster}": "{{All}}"} }
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: note}
            spec:
              selector: {matchLabels: {app: note} }
              template:
                metadata: {labels: {app: note} }
                spec:
                  containers:
                  - {name: a, image: bash, command: {{JsonSerializer.Serialize(command)}}, env: [{name: NOTE, value: "{{All}}"}]}
            """;
        return
        [
            Step("RunCommand", new { node = "worker-1", command = Script, arguments = Words(All), environment }),
            Step("RunJob", new { image = "bash", command, environment }),
            Step("ApplyObjects", new { manifest }),
        ];
    }

    private static IEnumerable<JsonObject> Requests(string address)
    {
        object[] requests =
        [
            new { url = $"{address}/path/{All}" },
            new { url = $"{address}/query?a={All}" },
            new { url = $"{address}/text", content = All },
            new { url = $"{address}/json", content = $$"""{"a": "{{All}}"}""" },
            new { url = $"{address}/json", content = new { a = All } },
            new { url = $"{address}/form", content = $"a={All}", contentType = "application/x-www-form-urlencoded" },
            new { url = $"{address}/xml", content = $"<a>{All}</a>", contentType = "text/xml" },
            new { url = $"{address}/header", requestHeaders = $$"""{"X-Note": "{{All}}"}""" },
        ];
        return requests.Select(inputs => Step("Elsa.SendHttpRequest", inputs));
    }

    /// <summary>The Job's Secret exists only while the Job runs.</summary>
    private static Dictionary<string, string> WatchJobEnvironment(ApiCluster cluster)
    {
        var environment = new Dictionary<string, string>();
        cluster.Store.Changed += _ =>
        {
            foreach (var (name, value) in cluster.Objects.List("secrets", "default").SelectMany(one => one["data"]!.AsObject()))
                environment[name] = Encoding.UTF8.GetString(Convert.FromBase64String($"{value}"));
        };
        return environment;
    }

    [GeneratedRegex(@"\$\$|\$\(([^)]*)\)")]
    private static partial Regex KubeletSyntax();

    private async Task ReceiveAsync(HttpContext context)
    {
        var request = context.Request;
        using var reader = new StreamReader(request.Body);
        var (path, body) = (request.Path.Value!.Split('/'), await reader.ReadToEndAsync());
        _arrived.Add((path[1], path[1] switch
        {
            "path" => path[2],
            "query" => $"{request.Query["a"]}",
            "json" => $"{JsonNode.Parse(body)!["a"]}",
            "form" => HttpUtility.ParseQueryString(body)["a"],
            "xml" => XElement.Parse(body).Value,
            "header" => $"{request.Headers["X-Note"]}",
            _ => body,
        }));
    }

    private void RunContainer(string place, JsonObject workload, Dictionary<string, string> environment)
    {
        var container = workload["spec"]!["template"]!["spec"]!["containers"]![0]!;
        foreach (var variable in container["env"]?.AsArray() ?? [])
            environment[$"{variable!["name"]}"] = AsKubelet(variable["value"]);
        Execute(place, [.. container["command"]!.AsArray().Select(AsKubelet)], environment);

        string AsKubelet(JsonNode? text) => KubeletSyntax().Replace(
            $"{text}", use => use.Value == "$$" ? "$" : environment.GetValueOrDefault(use.Groups[1].Value, use.Value));
    }

    private void Execute(string place, string[] words, Dictionary<string, string> environment)
    {
        var start = new ProcessStartInfo(words[0], words[1..]) { RedirectStandardOutput = true };
        foreach (var (name, value) in environment)
            start.Environment[name] = value;

        using var process = Process.Start(start)!;
        foreach (var (index, printed) in process.StandardOutput.ReadToEnd().Split('\0').SkipLast(1).Index())
            _arrived.Add(($"{place} {index}", printed));
    }
}
