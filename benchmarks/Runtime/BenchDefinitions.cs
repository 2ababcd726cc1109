using System.Text.Json.Nodes;

namespace Masterplan.Bench.Runtime;

/// <summary>The workflows that are measured.</summary>
internal static class BenchDefinitions
{
    public const string Steps = "bench-steps";
    public const string Events = "bench-events";
    public const string Waits = "bench-waits";
    public const string EventName = "bench";
    public const int StepsOfChart = 11;

    /// <summary>Small activities one after the other: each is a checkpoint.</summary>
    public static JsonObject ManySteps(int count) => Definition(Steps, Enumerable.Range(0, count).Select(index =>
        Activity("Elsa.SetName", $"Name{index}", "value", $"step {index}")));

    /// <summary>Waits for one event after the other.</summary>
    public static JsonObject ManyEvents(int count) => Definition(Events, Enumerable.Range(0, count).Select(index =>
        Activity("Elsa.Event", $"Event{index}", "eventName", EventName)));

    /// <summary>Short waits one after the other.</summary>
    public static JsonObject ManyWaits(int count, TimeSpan wait) => Definition(Waits, Enumerable.Range(0, count).Select(index =>
        Activity("Elsa.Delay", $"Delay{index}", "timeSpan", wait.ToString())));

    /// <summary>For Each with one small activity.</summary>
    public static JsonObject ManyItems(int count)
    {
        var items = string.Join(',', Enumerable.Range(0, count).Select(index => $"\"worker-{index}\""));
        var loop = Activity("Elsa.ForEach", "Each", "items", $"[{items}]");
        loop["body"] = Activity("Elsa.SetName", "Name", "value", "item");
        return Definition($"bench-items-{count}", [loop]);
    }

    /// <summary>Repeats a flowchart that splits and joins three times.</summary>
    public static JsonObject ManyCharts(int count)
    {
        var steps = "abcdefghij".Select(id => Activity("Elsa.SetName", $"{id}", "value", "step"));
        var connections = "ab ac bd cd de df eg fg gh gi hj ij".Split(' ')
            .Select(ends => new JsonObject { ["source"] = ends[..1], ["target"] = ends[1..] });
        var loop = Activity("Elsa.For", "Repeat", "end", $"{count - 1}");
        loop["body"] = new JsonObject
        {
            ["id"] = "Chart",
            ["type"] = "Elsa.Flowchart",
            ["activities"] = new JsonArray([.. steps]),
            ["connections"] = new JsonArray([.. connections]),
        };
        return Definition("bench-charts", [loop]);
    }

    private static JsonObject Definition(string id, IEnumerable<JsonObject> activities) => new()
    {
        ["id"] = $"{id}-1",
        ["definitionId"] = id,
        ["name"] = id,
        ["root"] = new JsonObject { ["id"] = "Sequence1", ["type"] = "Elsa.Sequence", ["version"] = 1, ["activities"] = new JsonArray([.. activities]) },
    };

    private static JsonObject Activity(string type, string id, string input, string value) => new()
    {
        ["id"] = id,
        ["type"] = type,
        ["version"] = 1,
        [input] = new JsonObject { ["typeName"] = "String", ["expression"] = new JsonObject { ["type"] = "Literal", ["value"] = value } },
    };
}
