using System.Text.Json.Nodes;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Goals;

internal static class ShippedSteps
{
    public static List<JsonNode> Of(string workflow)
    {
        var definition = JsonNode.Parse(File.ReadAllText(Repository.WorkflowFile($"{workflow}.json")))!;
        return [.. definition["root"]!["activities"]!.AsArray().Select(step => step!["body"] ?? step)];
    }

    /// <summary>The workflow, and all that it calls.</summary>
    public static IEnumerable<string> Below(string workflow) =>
        Of(workflow).Select(Callee).Except(["", workflow]).SelectMany(Below).Append(workflow).Distinct();

    public static string Callee(this JsonNode step) => step.Input("workflowDefinitionId");

    public static string Input(this JsonNode step, string name) => $"{step[name]?["expression"]?["value"]}";

    public static bool Has(string workflow, string activity) =>
        Below(workflow).SelectMany(Of).Any(step => $"{step["type"]}" == $"Masterplan.{activity}");
}
