using System.Text.Json.Nodes;
using Masterplan.Operations.Workflows;
using Masterplan.Scenarios.Simulation;
using Masterplan.Server.Elsa.Definitions.Files;

namespace Masterplan.Bench.Mutants;

/// <summary>A shipped workflow without one of its drains, waits, locks, fences or gates.</summary>
internal sealed record Mutant(ShippedWorkflow Workflow, string Step)
{
    private static readonly string[] Guards =
    [
        "Drain", "WaitFor", "AcquireDisruptionLock", "TakeRebootLock", "FenceMaster",
        "StopInstance", "PassGate",
    ];

    /// <summary>All workflows share the code of the frames, so one workflow stands for the others.</summary>
    private static readonly (string Workflow, string Step)[] OfFrames =
    [
        ("master-replace", "Turn.Begin"),
        ("node-reboot", "Turn.RebootLock"),
        ("node-reboot", "Turn.Drain"),
        ("node-remove", "Turn.LastDrain"),
        ("node-upgrade", "Turn.Gate"),
        ("worker-remove", "Operation.Lock"),
        ("worker-add", "Operation.NewNodes"),
        ("worker-replace", "Operation.ControlPlane"),
        ("master-remove", "Operation.Gate"),
    ];

    public string Name => $"{Workflow.Id}/{Step}";

    public static IEnumerable<Mutant> All() =>
        from workflow in Release.OfProgram().Workflows
        let drawn = DefinitionNodes.All(workflow.Document["root"]).Where(IsGuard)
        let framing = OfFrames.Where(guard => guard.Workflow == workflow.Id)
        from step in drawn.Select(one => $"{one["id"]}").Concat(framing.Select(guard => guard.Step))
        select new Mutant(workflow, step);

    /// <summary>An empty sequence takes the step's place, so that its connections stay.</summary>
    public WorkflowFile ToFile()
    {
        var document = Workflow.Document;
        if (DefinitionNodes.All(document["root"]).SingleOrDefault(one => $"{one["id"]}" == Step) is { } step)
        {
            step.Clear();
            (step["id"], step["type"]) = (Step, "Elsa.Sequence");
        }
        else
        {
            FrameMutation.Mark(document, Step);
        }

        return new($"{Workflow.Id}.json", document.ToJsonString());
    }

    private static bool IsGuard(JsonObject step)
    {
        var called = DefinitionNodes.Literal(step["workflowDefinitionId"]) ?? "";
        return called.EndsWith("-wait", StringComparison.Ordinal)
            || Guards.Any(guard =>
                $"{step["type"]}".StartsWith($"Masterplan.{guard}", StringComparison.Ordinal));
    }
}
