using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Operations.Workflows;

/// <summary>Finds triggers whose runs lack a cluster.</summary>
internal static class TriggersWithoutCluster
{
    public static IEnumerable<(JsonObject Step, string Reason)> Faults(JsonObject document, IWorkflowDefinitions definitions)
    {
        // The schedule of an operation visits every cluster.
        var isOperation = Operation.Find($"{document["definitionId"]}") is not null;
        if (isOperation || definitions.StepThatNeedsInput(document) is not { } step)
            yield break;

        foreach (var trigger in DefinitionNodes.All(document["root"]).Where(DefinitionNodes.IsTrigger))
        {
            if (RemedyFor(trigger) is not { } remedy)
                continue;
            var name = DefinitionNodes.NameOf(trigger);
            yield return (trigger, $"The trigger '{name}' gives no cluster, which the step '{step}' needs. {remedy}");
        }
    }

    private static string? RemedyFor(JsonObject trigger) => References.Text(trigger["type"]) switch
    {
        "Elsa.Cron" or "Elsa.Timer" or "Elsa.StartAt" =>
            "Choose the cluster in each step, or schedule the workflow in a cluster's spec instead.",
        "Elsa.Event" => "Choose the cluster in each step.",
        _ => null,
    };
}
