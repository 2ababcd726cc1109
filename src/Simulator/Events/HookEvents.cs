using Masterplan.Activities.Clusters.Specs;
using Masterplan.Runtime.Definitions;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>A team silences its pager around every turn, for the rest of the history.</summary>
internal static class HookEvents
{
    public const string Drawing = $$"""
        {"definitionId": "{{Workflow}}",
         "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Node", "type": "String"},
                    {"name": "Phase", "type": "String"}, {"name": "Turn", "type": "String"}],
         "root": {"id": "Call", "type": "Elsa.FlowSendHttpRequest", "url": {"expression": {"type": "Literal",
          "value": "{{Silences.Url}}?phase=${input:Phase}&node=${input:Node}&turn=${input:Turn}"} } } }
        """;

    private const string Workflow = "own-hook";

    public static EventKind Added { get; } = new("hooks", AddAsync) { Steps = 40, NeedsHost = true };

    private static async Task<string?> AddAsync(Scene scene, Random random)
    {
        var definitions = scene.Host.Services.GetRequiredService<IWorkflowDefinitions>();
        if (await definitions.FindAsync(Workflow, VersionOptions.Published) is null)
            await definitions.ImportAsync(Drawing);

        var hook = new HookSpec { Name = "pager", Before = Workflow, After = Workflow };
        var typed = await scene.Terminal.ApplyAsync(scene.Plan.Spec with { Hooks = [hook] });
        return $"A person adds a hook to the spec, and runs {typed}.";
    }
}
