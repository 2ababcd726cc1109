using System.Text.Json.Nodes;
using Masterplan.Activities.Frames;
using Masterplan.Host.Commands;
using Masterplan.Host.Elsa.Definitions.Files;
using Masterplan.Host.Simulation;

namespace Masterplan.Scenarios.Simulation;

/// <summary>Plays histories in this process.</summary>
internal static class Simulating
{
    private static readonly System.CommandLine.RootCommand Root = RootCommandFactory.Create();

    public static SimulationSetup Setup(params IEnumerable<JsonNode> workflows) => new(
        (arguments, token) => CommandRunner.RunAsync(Root, arguments, token),
        [.. workflows.Select(one => new WorkflowFile($"{one["definitionId"]}.json", one.ToJsonString()))]);

    public static Task<Outcome> PlayAsync(History history, params IEnumerable<JsonNode> workflows) =>
        Task.Run(() => Life.PlayAsync(history, Setup(workflows)));

    public static string Told(this Outcome outcome) => $"{string.Join('\n', outcome.Story)}\n{outcome.Violation}";

    public static JsonNode Shipped(string id) =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "workflows", $"{id}.json")))!;

    public static JsonNode Step(this JsonNode workflow, string id) =>
        workflow["root"]!["activities"]!.AsArray().Single(step => $"{step!["id"]}" == id)!;

    /// <summary>Connects the steps before it with the one after it. The step of a frame is off for this test.</summary>
    public static JsonNode Without(this JsonNode workflow, string id)
    {
        if (id.Contains('.'))
        {
            Safeguards.Mutated.Value = $"{workflow["definitionId"]}/{id}";
            return workflow;
        }

        var connections = workflow["root"]!["connections"]!.AsArray();
        var onward = connections.Single(one => $"{one!["source"]!["activity"]}" == id)!;
        connections.Remove(onward);
        foreach (var arriving in connections.Where(one => $"{one!["target"]!["activity"]}" == id))
            arriving!["target"] = onward["target"]!.DeepClone();
        workflow["root"]!["activities"]!.AsArray().Remove(workflow.Step(id));
        return workflow;
    }
}
