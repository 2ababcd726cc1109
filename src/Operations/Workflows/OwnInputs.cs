using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Operations.Workflows;

/// <summary>Turns texts into the inputs that a user's own workflow declares.</summary>
internal static class OwnInputs
{
    /// <summary>The inputs besides the cluster.</summary>
    public static List<JsonObject> Of(WorkflowDefinition workflow) =>
        [.. Declared(workflow).Where(input => !IsCluster(input))];

    public static bool HasCluster(WorkflowDefinition workflow) => Declared(workflow).Any(IsCluster);

    public static IEnumerable<string> Names(WorkflowDefinition workflow) =>
        Declared(workflow).Select(input => $"{input["name"]}");

    /// <summary>Why the workflow cannot be started for this cluster.</summary>
    public static IEnumerable<ConfigurationFault> Misfits(WorkflowDefinition workflow, string cluster)
    {
        var root = workflow.Document["root"] as JsonObject ?? [];
        var named = ClusterSteps.Named(root).ToList();
        if (named.Contains(cluster) || ClusterSteps.Loops(root).Any() || workflow.DefinitionId == WorkflowIds.StagedUpgrade)
            yield break;

        var names = string.Join(" or ", named.Select(name => $"'{name}'"));
        if (named.Count > 0 && !(HasCluster(workflow) && ClusterSteps.TakesClusterOfRun(root)))
            yield return new("", $"No step acts on '{cluster}', because each names cluster {names}. Start the workflow for {names}.");
        else if (!HasCluster(workflow))
            yield return new("", "It has no input 'Cluster', so it cannot be started for a cluster. Add that input in Studio.");
    }

    /// <summary>The clusters that steps name, besides that of the run.</summary>
    public static List<string> OtherClusters(WorkflowDefinition workflow, string cluster) =>
        [.. ClusterSteps.Named(workflow.Document["root"]).Except([cluster])];

    public static JsonObject Read(WorkflowDefinition workflow, string cluster, IReadOnlyDictionary<string, string> texts)
    {
        var faults = Misfits(workflow, cluster).ToList();
        var values = Convert(workflow, texts, faults);
        values.Insert(0, RunInput.ClusterName, cluster);
        return faults.Count == 0 ? values : throw Refusal(workflow, faults);
    }

    public static ConfigurationException Refusal(
        WorkflowDefinition workflow, IReadOnlyList<ConfigurationFault> faults) =>
        new($"The workflow '{workflow.Name ?? workflow.DefinitionId}'", faults);

    /// <summary>Converts the inputs besides the cluster, and adds their faults to the list.</summary>
    public static JsonObject Convert(
        WorkflowDefinition workflow, IReadOnlyDictionary<string, string> texts,
        List<ConfigurationFault> faults)
    {
        var values = ConvertGiven(workflow, texts, faults);
        var missing = ReferenceChecks.NeededInputs(workflow.Document)
            .Except([.. texts.Keys, .. faults.Select(fault => fault.Path)], StringComparer.OrdinalIgnoreCase);
        foreach (var input in Of(workflow).IntersectBy(missing, input => $"{input["name"]}"))
        {
            if (input["defaultValue"] is { } standard)
                values[$"{input["name"]}"] = standard.DeepClone();
            else
                faults.Add(new($"{input["name"]}", "It is missing, and a step needs it."));
        }

        return values;
    }

    /// <summary>The same, without the inputs that the texts leave out.</summary>
    public static JsonObject ConvertGiven(
        WorkflowDefinition workflow, IReadOnlyDictionary<string, string> texts, List<ConfigurationFault> faults)
    {
        var declared = Of(workflow);
        var values = new JsonObject();
        var names = declared.Count == 0 ? "none" : string.Join(", ", declared.Select(input => input["name"]));
        foreach (var (name, text) in texts)
        {
            if (declared.Find(input => name.Equals($"{input["name"]}", StringComparison.OrdinalIgnoreCase)) is not { } input)
                faults.Add(new(name, $"There is no such input. Besides the cluster, it takes {names}."));
            else if (text == HiddenValues.Mark)
                faults.Add(new(name, "The value is hidden. Write it out, or ask an admin."));
            else if (Convert(input, text ?? "") is var (value, expected) && value is null)
                faults.Add(new(name, $"'{text}' is not {expected}."));
            else
                values[$"{input["name"]}"] = value;
        }

        return values;
    }

    /// <summary>The text from which a value of a run was converted.</summary>
    public static string TextOf(object? value) => value switch
    {
        null => "",
        string text => text,
        _ => RuntimeJson.Serialize(value),
    };

    private static IEnumerable<JsonObject> Declared(WorkflowDefinition workflow) =>
        RunInputReader.Offered(workflow.Document["inputs"] as JsonArray);

    private static bool IsCluster(JsonObject input) => References.Text(input["name"]) == RunInput.ClusterName;

    private static (JsonNode? Value, string Expected) Convert(JsonObject input, string text) => $"{input["type"]}" switch
    {
        var type when References.IsTrue(input["isArray"]) || type.EndsWith(']') || type.EndsWith('>') =>
            (Parse(text) as JsonArray, "a JSON list"),
        "Boolean" => (bool.TryParse(text, out var flag) ? flag : null, "true or false"),
        "Int32" => (int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null, "a whole number"),
        "Int64" => (long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null, "a whole number"),
        "Double" or "Single" or "Decimal" =>
            (Parse(text) is { } json && json.GetValueKind() == JsonValueKind.Number ? json : null, "a number"),
        "ObjectDictionary" or "JsonObject" => (Parse(text) as JsonObject, "a JSON object"),
        "Object" => (Parse(text) ?? text, "text"),
        _ => (text, "text"),
    };

    private static JsonNode? Parse(string text)
    {
        try
        {
            return JsonNode.Parse(text, documentOptions: new() { AllowDuplicateProperties = false });
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
