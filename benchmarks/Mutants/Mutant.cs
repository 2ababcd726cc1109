using System.Text.Json.Nodes;
using Masterplan.Host.Elsa.Definitions;
using Masterplan.Host.Elsa.Definitions.Files;
using Masterplan.Host.Elsa.Definitions.Shipped;

namespace Masterplan.Bench.Mutants;

/// <summary>A shipped workflow without one of its drains, waits, locks, fences or gates.</summary>
internal sealed record Mutant(ShippedWorkflow Workflow, string Step)
{
    private static readonly string[] Guards =
    [
        "Drain", "WaitFor", "AcquireDisruptionLock", "TakeRebootLock", "FenceMaster",
        "StopInstance", "PassGate",
    ];

    public string Name => $"{Workflow.Id}/{Step}";

    public static IEnumerable<Mutant> All() =>
        from workflow in Release.OfProgram().Workflows
        from step in DefinitionNodes.All(workflow.Document["root"])
        where IsGuard(step)
        select new Mutant(workflow, $"{step["id"]}");

    /// <summary>An empty sequence takes the step's place, so that its connections stay.</summary>
    public WorkflowFile ToFile()
    {
        var document = Workflow.Document;
        var step = DefinitionNodes.All(document["root"]).Single(one => $"{one["id"]}" == Step);
        step.Clear();
        (step["id"], step["type"]) = (Step, "Elsa.Sequence");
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
