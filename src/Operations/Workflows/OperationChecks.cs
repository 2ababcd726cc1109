using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Json;

namespace Masterplan.Operations.Workflows;

/// <summary>Reads the written inputs of the step Run operation as its run will, and returns the reasons for a refusal.</summary>
internal static class OperationChecks
{
    public const string StepType = "Masterplan." + nameof(RunOperation);

    /// <summary>Stands for a value that only the run knows. It is valid JSON inside and outside of a string.</summary>
    private const string Unknown = "-1e-999";

    /// <summary>The target is the operation's published workflow, to which users may have added inputs.</summary>
    public static IEnumerable<string> Of(JsonObject step, JsonObject target)
    {
        if (Operation.Find($"{target["definitionId"]}") is not { } operation)
            return ["It is no operation. Start it with 'Execute Workflow'."];

        var isSet = (step["inputs"] as JsonObject)?["expression"] is not null;
        if ((isSet ? RunbookChecks.WrittenText(step["inputs"]) : "") is not { } text || ValueReference.Alone(text) is not null)
            return [];

        try
        {
            var inputs = RunOperation.ReadInputs(ValueReference.Replace(text, _ => Unknown));
            RunInputReader.Read(operation, target["inputs"] as JsonArray, inputs, cluster: "any");
            return [];
        }
        catch (ConfigurationException refused)
        {
            return refused.Faults.Select(fault => fault.ToString()).Where(fault => !fault.Contains(Unknown));
        }
    }
}
