using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Runtime.Definitions;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Tests.Workflows;

public sealed class WorkflowFilesTests
{
    private const int Width = 140;
    private const int MostSteps = 12;
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static TheoryData<string> Files => [.. Repository.Workflows.Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    [Fact]
    public void The_workflows_of_a_clusters_life_are_there() =>
        new[] { "certificate-renewal", "cluster-backup", "cluster-bootstrap", "cluster-restore", "cluster-teardown", "cluster-upgrade", "encryption-key-rotation", "etcd-backup", "master-configure", "master-replace", "node-launch", "node-reboot", "node-remove", "node-upgrade", "os-maintenance", "webhook", "worker-add", "worker-configure", "worker-remove", "worker-replace" }
            .ShouldBeSubsetOf(Repository.Workflows.Select(path => Path.GetFileNameWithoutExtension(path)));

    [Theory]
    [MemberData(nameof(Files))]
    public async Task A_workflow_can_run_and_comes_back_with_every_member(string file)
    {
        await using var host = await TestHost.StartAsync();
        var definitions = host.Services.GetRequiredService<IWorkflowDefinitions>();
        var text = Read(file);
        definitions.Validate(text).ShouldBeEmpty();
        var published = await definitions.ImportAsync(text, TestContext.Current.CancellationToken);
        var before = JsonNode.Parse(text)!.AsObject();
        Missing(before, published.Document, "$").ShouldBeEmpty();
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void Every_activity_has_a_place_of_its_own_and_a_name_that_a_person_would_say(string file)
    {
        foreach (var chart in Charts(JsonNode.Parse(Read(file))!))
        {
            var activities = chart["activities"]!.AsArray().Select(activity => activity!.AsObject()).ToList();
            activities.Select(activity => activity["metadata"]!["designer"]!["position"]!.ToJsonString()).ShouldBeUnique();
            foreach (var activity in activities)
            {
                var name = activity["metadata"]!["displayText"]?.GetValue<string>() ?? "";
                name.ShouldNotBeNullOrWhiteSpace($"{file}: {activity["id"]}");
            }

            var ids = activities.Select(activity => activity["id"]!.GetValue<string>()).ToList();
            ids.ShouldBeUnique();
        }
    }

    /// <summary>Decisions and joins count. Start, End and the triggers that start a run do not.</summary>
    [Theory]
    [MemberData(nameof(Files))]
    public void A_workflow_has_at_most_twelve_steps(string file)
    {
        var steps = JsonNode.Parse(Read(file))!["root"]!["activities"]!.AsArray()
            .Where(activity => (string?)activity!["type"] is not ("Elsa.Start" or "Elsa.End"))
            .Where(activity => (bool?)activity!["customProperties"]?["canStartWorkflow"] != true);
        steps.Count().ShouldBeLessThanOrEqualTo(MostSteps, "Move a phase into a child workflow.");
    }

    /// <summary>A child without the input Run would have its own locks, and its changes would be missing from the run's record.</summary>
    [Theory]
    [MemberData(nameof(Files))]
    public void Every_executed_workflow_is_shipped_and_is_part_of_its_parents_run(string file)
    {
        var steps = Charts(JsonNode.Parse(Read(file))).SelectMany(chart => chart["activities"]!.AsArray())
            .Select(activity => activity!["body"] ?? activity);
        foreach (var step in steps.Where(step => (string?)step["type"] == "Elsa.ExecuteWorkflow"))
        {
            var child = JsonNode.Parse(Read($"{step["workflowDefinitionId"]!["expression"]!["value"]}.json"))!;
            // Only an operation, which has a webhook, runs with its own correlation id and locks.
            var needed = step["correlationId"] is null ? "Run" : "Webhook";
            child["inputs"]!.AsArray().Select(input => (string?)input!["name"]).ShouldContain(needed);
            ((bool)step["waitForCompletion"]!["expression"]!["value"]!).ShouldBeTrue();
        }
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void The_file_is_named_after_its_definition(string file) =>
        JsonNode.Parse(Read(file))!["definitionId"]!.GetValue<string>().ShouldBe(Path.GetFileNameWithoutExtension(file));

    [Theory]
    [MemberData(nameof(Files))]
    public void A_step_that_gives_up_waits_for_a_person(string file) =>
        JsonNode.Parse(Read(file))!["options"]!["incidentStrategyType"].ShouldNotBeNull().GetValue<string>().ShouldBe("ContinueWithIncidentsStrategy");

    /// <summary>Elsa forgets inputs at the first wait unless they are stored, and reads cron expressions with seconds only.</summary>
    [Theory]
    [MemberData(nameof(Files))]
    public void An_Elsa_server_can_run_it_too(string file)
    {
        var definition = JsonNode.Parse(Read(file))!;
        definition["inputs"]!.AsArray().Select(input => input!["storageDriverType"]?.GetValue<string>()).ShouldAllBe(driver => driver == "WorkflowInstanceStorageDriver");
        definition["variables"]!.AsArray().Select(variable => variable!["storageDriverTypeName"]?.GetValue<string>()).ShouldAllBe(driver => driver == "WorkflowInstanceStorageDriver");
        Charts(definition).SelectMany(chart => chart["activities"]!.AsArray()).Where(activity => activity!["type"]!.GetValue<string>() == "Elsa.Cron")
            .Select(activity => activity!["cronExpression"]!["expression"]!["value"]!.GetValue<string>()).ShouldAllBe(cron => cron.Count(letter => letter == ' ') == 5);
    }

    /// <summary>UPDATE_GOLDEN=1 formats the files.</summary>
    [Theory]
    [MemberData(nameof(Files))]
    public void An_activity_takes_a_few_lines(string file) => (Format(JsonNode.Parse(Read(file))!, 0) + "\n").ShouldBeRepositoryFile(Path.GetRelativePath(Repository.Root, Repository.WorkflowFile(file)));

    private static string Read(string file) => File.ReadAllText(Repository.WorkflowFile(file));

    /// <summary>Writes on one line what fits there, and plain members that follow one another side by side.</summary>
    private static string Format(JsonNode? node, int indent)
    {
        if (node is JsonValue or null or JsonObject { Count: 0 } or JsonArray { Count: 0 } || indent + Line(node).Length < Width)
            return Line(node);
        var lines = new List<string>();
        var isPlain = false;
        foreach (var (key, value) in Members(node))
        {
            var wasPlain = isPlain;
            isPlain = value is JsonValue or null;
            var text = key + (indent + 2 + key.Length + Line(value).Length < Width ? Line(value) : Format(value, indent + 2));
            if (isPlain && wasPlain && indent + 2 + lines[^1].Length + 2 + text.Length < Width)
                lines[^1] += ", " + text;
            else
                lines.Add(text);
        }

        var (begin, end) = node is JsonObject ? ('{', '}') : ('[', ']');
        return $"{begin}\n{string.Join(",\n", lines.Select(line => new string(' ', indent + 2) + line))}\n{new string(' ', indent)}{end}";
    }

    private static string Line(JsonNode? node) => node switch
    {
        JsonObject { Count: > 0 } or JsonArray { Count: > 0 } when string.Join(", ", Members(node).Select(member => member.Key + Line(member.Value))) is var members => node is JsonObject ? $"{{ {members} }}" : $"[{members}]",
        null => "null",
        _ => node.ToJsonString(Plain),
    };

    private static IEnumerable<(string Key, JsonNode? Value)> Members(JsonNode node) =>
        node is JsonObject members ? members.Select(member => (JsonSerializer.Serialize(member.Key, Plain) + ": ", member.Value)) : node.AsArray().Select(item => ("", item));

    private static IEnumerable<JsonObject> Charts(JsonNode? node) => node switch
    {
        JsonObject found => (found["activities"] is JsonArray ? new[] { found } : []).Concat(found.SelectMany(member => Charts(member.Value))),
        JsonArray items => items.SelectMany(Charts),
        _ => [],
    };

    /// <summary>The paths of what one document has and the other lacks.</summary>
    private static IEnumerable<string> Missing(JsonNode? before, JsonNode? after, string path) => (before, after) switch
    {
        (JsonObject b, JsonObject a) => b.SelectMany(member => a.ContainsKey(member.Key) ? Missing(member.Value, a[member.Key], $"{path}.{member.Key}") : [$"{path}.{member.Key}"]),
        (JsonArray b, JsonArray a) when b.Count == a.Count => b.SelectMany((item, index) => Missing(item, a[index], $"{path}[{index}]")),
        _ when JsonNode.DeepEquals(before, after) => [],
        _ => [path],
    };
}
