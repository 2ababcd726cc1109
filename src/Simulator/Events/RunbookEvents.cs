using Masterplan.Runtime.Definitions;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>People run a command on each node, with a workflow of their own.</summary>
internal static class RunbookEvents
{
    public const string Chore = "own-runbook";
    public const string Cut = "cutting-command";

    /// <summary>A simulated node would execute its second line, if that became a line of the script.</summary>
    private const string Note = @"Zürich's $(note)\nexit 7\n";

    private static readonly string[] Rivals = ["host-killed", "maintenance", "worker-dies", "etcd-stops", "cancel"];

    public static EventKind OnEachNode { get; } =
        new(Chore, RunChoreAsync) { Steps = 20, NeedsHost = true, Related = Rivals };

    /// <summary>The run ends at its gate, because a person's retry would rightly reach the next node.</summary>
    public static Task<string?> CutOffPodsAsync(Scene scene) =>
        RunAsync(scene, Cut, "FaultStrategy", "worker", Command("sysctl -q -w net.ipv4.ip_forward=0"));

    private static async Task<string?> RunChoreAsync(Scene scene, Random random)
    {
        if (scene.World.Nodes() is not [var any, ..])
            return null;

        // A script contains the ids of its run and its node.
        var ended = new HashSet<(Guid Machine, string Script)>();
        var mark = $"sleep 20\\necho {Chore} ${{variable:Note}}";
        any.Machine.World.CommandEnded += (machine, script) =>
        {
            if (!script.Contains(Chore, StringComparison.Ordinal))
                return;

            var (exports, code) = (script.Split('\n')[0], script.Split('\n')[1..]);
            if (!exports.Contains("$(note)") || code.Any(line => line.Contains("exit 7")))
                scene.Break(Promise.Once, $"A value has changed the command of {Chore} on '{machine.Name}'.");
            if (!ended.Add((machine.Id, script)))
                scene.Break(Promise.Once, $"A command of {Chore} has run twice on '{machine.Name}'.");
        };

        const string Reboot = """
            {"id": "Reboot", "type": "Masterplan.RebootNode",
             "force": {"expression": {"type": "Literal", "value": true}}}
            """;
        var body = random.Next(2) == 0 ? Command(mark) : $"{Command(mark)}, {Reboot}";
        var role = scene.Plan.Masters.Count > 1 ? "any" : "worker";
        return await RunAsync(scene, Chore, "ContinueWithIncidentsStrategy", role, body);
    }

    private static string Command(string text) => $$"""
        {"id": "Work", "type": "Masterplan.RunCommand",
         "command": {"expression": {"type": "Literal", "value": "{{text}}"} } }
        """;

    private static async Task<string?> RunAsync(Scene scene, string workflow, string strategy, string role, string body)
    {
        var definition = $$"""
            {"definitionId": "{{workflow}}", "options": {"incidentStrategyType": "{{strategy}}"},
             "inputs": [{"name": "Cluster", "type": "String"}],
             "variables": [{"name": "Note", "typeName": "String", "value": "{{Note}}"}],
             "root": {"id": "Each", "type": "Masterplan.ForEachNode",
              "role": {"expression": {"type": "Literal", "value": "{{role}}"} },
              "inParallel": {"expression": {"type": "Literal", "value": true} },
              "body": {"id": "Body", "type": "Elsa.Sequence", "activities": [{{body}}]} } }
            """;
        await scene.Host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(definition);

        var typed = await scene.Terminal.TypeAsync($"run {workflow} {scene.Name}");
        return $"A person runs {typed}.";
    }
}
