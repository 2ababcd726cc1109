using Masterplan.Activities.Clusters.Specs;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Operations.Workflows;

/// <summary>A workflow that somebody other than an admin has exported must not replace the values that it lacks.</summary>
internal static class MarkChecks
{
    public static IEnumerable<(JsonObject Step, string Reason)> Faults(JsonObject document) =>
        from step in DefinitionNodes.All(document["root"])
        from part in StepTree.Parts(step)
        where !StepTree.IsStep(part.Node) && $"{part.Node["value"]}".Contains(HiddenValues.Mark, StringComparison.Ordinal)
        select (step, $"The value of '{part.Member}' was hidden in the export. Export the workflow as an admin.");
}
