using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Host.Commands;
using Masterplan.Rehearsals.Harness;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Simulator;
using Masterplan.Simulator.Aiming;

namespace Masterplan.Scenarios.Simulation;

/// <summary>Plays histories in this process.</summary>
internal static class Simulating
{
    private static readonly System.CommandLine.RootCommand Root = RootCommandFactory.Create();

    public static SimulationSetup Setup(params IEnumerable<JsonNode> workflows) => new(
        (arguments, token) => CommandRunner.RunAsync(Root, arguments, token),
        [.. workflows.Select(one => new WorkflowFile($"{one["definitionId"]}.json", one.ToJsonString()))])
    {
        Plant = FrameMutation.Plant,
    };

    public static Task<Outcome> PlayAsync(History history, params IEnumerable<JsonNode> workflows) =>
        Task.Run(() => Life.PlayAsync(history, Setup(workflows)));

    /// <summary>Scripts have few specs, so they begin with a prepared cluster, unless an event strikes the bootstrap.</summary>
    public static async Task<Outcome> PlayScriptAsync(History script, params IEnumerable<JsonNode> workflows)
    {
        var setup = Setup(workflows) with { Prepared = script.First.Strikes.Count == 0 ? await PreparedAsync(script) : null };
        return await Task.Run(() => Life.PlayAsync(script, setup));
    }

    /// <summary>An exercise that needs a cluster gets a prepared one.</summary>
    public static async Task<Outcome> PlayAsync(Exercise exercise, Hazard hazard, SimulationSetup setup)
    {
        if (exercise.NeedsCluster)
            setup = setup with { Prepared = await PreparedAsync(AimWith(setup).HistoryOf(exercise)) };
        return await Task.Run(() => AimWith(setup).PlayAsync(exercise, [hazard]));
    }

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
            FrameMutation.Mark(workflow, id);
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

    private static Aim AimWith(SimulationSetup setup) => new(setup, seed: 1, given: null);

    private static async Task<string> PreparedAsync(History history)
    {
        var key = $"seed {history.Seed} at {history.Start:O}\n{SpecWriter.Write(history.Spec)}";
        var prepared = await PreparedClusters.FindAsync(key, folder => Task.Run(async () =>
        {
            var outcome = await Life.PrepareAsync(history, Setup(), folder);
            outcome.Violation.ShouldBeNull(outcome.Told());
            return new PreparedCluster(folder, Age: TimeSpan.Zero, LastSeed: 0);
        }));
        return prepared.Folder;
    }
}
