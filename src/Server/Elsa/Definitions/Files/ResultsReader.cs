using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Workflows;

namespace Masterplan.Server.Elsa.Definitions.Files;

/// <summary>Checks a file of mocks against its workflow.</summary>
internal sealed class ResultsReader(JsonObject workflow, ClusterPlan? cluster)
{
    private static readonly string[] OfAll = ["step", "cluster", "node", "times", "error"];
    private static readonly string[] OfPrograms = ["exitCode", "output"];
    private static readonly string[] OfRequests = ["status", "body", "headers"];
    private static readonly string[] OfObjects = ["objects"];

    private readonly List<JsonObject> _steps = [.. DefinitionNodes.All(workflow["root"])];
    private readonly List<string> _inputs = [.. RunbookChecks.TextsOf(workflow["inputs"], "name").Except([RunInput.ClusterName])];
    private readonly HashSet<string> _cases = [];

    public static bool TakesResults(JsonObject step) =>
        IsRequest(step) || GetsObjects(step) || $"{step["type"]}" is "Masterplan.RunCommand" or "Masterplan.RunJob";

    /// <summary>A user's own activity may send requests too.</summary>
    public static bool IsRequest(JsonObject step) =>
        $"{step["type"]}" is "Elsa.SendHttpRequest" or "Elsa.FlowSendHttpRequest"
        || (ClusterSteps.TypeOf(step) is { } type && ClusterActivity.IsOwn(type));

    public static bool GetsObjects(JsonObject step) => $"{step["type"]}" == "Masterplan.GetObjects";

    public CannedCases Read(WrittenValue file)
    {
        file.Allow("results", "cases");
        var usual = ResultsOf(file["results"]);
        return new(usual, file["cases"].Items().ConvertAll(item => CaseOf(item, usual)));
    }

    private static JsonObject? StepOf(WrittenValue place, List<JsonObject> steps, string kind)
    {
        if (place.Required().Text()?.Trim() is not { } name)
            return null;

        var named = steps.FindAll(step => $"{step["id"]}" == name);
        if (named.Count == 0)
            named = steps.FindAll(step => DefinitionNodes.NameOf(step) == name || $"{step["name"]}" == name);
        if (named is [var only])
            return only;

        var ids = string.Join(", ", named.Select(step => step["id"]));
        var known = string.Join(", ", steps.Select(step => $"'{DefinitionNodes.NameOf(step)}'").DefaultIfEmpty("none"));
        place.Refuse(named.Count > 0
            ? $"Several steps are named '{name}'. Rename one, or use an id: {ids}."
            : $"The workflow has no {kind} '{name}'. It has {known}.");
        return null;
    }

    private static Dictionary<string, string> TextsOf(WrittenValue fields) =>
        fields.Names().ToDictionary(name => name, name => $"{fields[name].Node}");

    private static JsonObject ObjectOf(WrittenValue item)
    {
        if (item.Node is not JsonObject found)
        {
            item.Refuse("Expected an object, such as {metadata: {name: web}}.");
            return [];
        }

        item["metadata"]["name"].Required().Text();
        return found;
    }

    private CannedCase CaseOf(WrittenValue item, List<CannedResult> usual)
    {
        item.Allow("name", "inputs", "results", "expect");
        var name = item["name"].Required().Text();
        if (name is not null && !_cases.Add(name))
            item["name"].Refuse($"Another case is named '{name}' too.");

        var (inputs, expected) = (item["inputs"], item["expect"]);
        inputs.Allow(_inputs);
        expected.Allow("status", "reaches", "avoids");
        return new(name ?? "", [.. ResultsOf(item["results"]), .. usual])
        {
            Inputs = inputs.Node is JsonObject ? TextsOf(inputs) : [],
            Status = expected["status"].OneOf("succeeded", "suspended", "failed") ?? "succeeded",
            Reaches = StepsOf(expected["reaches"]),
            Avoids = StepsOf(expected["avoids"]),
        };
    }

    private List<JsonObject> StepsOf(WrittenValue list) =>
        [.. list.Items().Select(item => StepOf(item, _steps, "step")).OfType<JsonObject>()];

    /// <summary>A result for one node or cluster, or for the first times, comes before a general one.</summary>
    private List<CannedResult> ResultsOf(WrittenValue list)
    {
        var results = new List<CannedResult>();
        foreach (var item in list.Items())
        {
            var result = ResultOf(item);
            var isRepeated = results.Exists(other =>
                (other.Step, other.Cluster, other.Node, other.Times) == (result.Step, result.Cluster, result.Node, null));
            if (isRepeated && result is { Times: null, Step.Length: > 0 })
                item.Refuse("An earlier result always applies to this step and node. Give one of them 'times' or another 'node'.");
            results.Add(result);
        }

        var ordered = results
            .OrderBy(result => result.Node is null)
            .ThenBy(result => result.Cluster is null)
            .ThenBy(result => result.Times is null);
        return [.. ordered];
    }

    private CannedResult ResultOf(WrittenValue item)
    {
        var step = StepOf(item["step"], _steps.FindAll(TakesResults), "command, Job, HTTP request or 'Get objects' named");
        string[] ofKind = step switch
        {
            null => [.. OfPrograms, .. OfRequests, .. OfObjects],
            _ when GetsObjects(step) => OfObjects,
            _ when IsRequest(step) => OfRequests,
            _ => OfPrograms,
        };
        item.Allow([.. OfAll, .. ofKind]);

        var error = item["error"].OneOf(CannedResult.Timeout, CannedResult.Unreachable);
        foreach (var name in ofKind.Where(name => error is not null && item[name].Node is not null))
            item[name].Refuse("A step with an error has no result. Remove one of the two.");

        return new($"{step?["id"]}")
        {
            Cluster = item["cluster"].Text(),
            Node = NodeOf(item["node"], step),
            Times = item["times"].Number(1, 1_000_000),
            Error = error,
            ExitCode = item["exitCode"].Number(0, 255) ?? 0,
            Output = item["output"].Text() ?? "",
            Status = item["status"].Number(100, 599) ?? 200,
            Body = item["body"].Node,
            Headers = TextsOf(item["headers"]),
            Objects = item["objects"].Items().ConvertAll(ObjectOf),
        };
    }

    private string? NodeOf(WrittenValue place, JsonObject? step)
    {
        if (place.Text() is not { } node)
            return null;

        if (step is not null && !HasNode(step))
            place.Refuse("The step is outside 'For each node', so it has no node.");
        else if (cluster is not null && (cluster.FindNode(node) ?? cluster.FindNode($"{cluster.Name}-{node}")) is null)
            place.Refuse($"Cluster '{cluster.Name}' has no node '{node}'. Write a name such as worker-1.");
        return node;
    }

    private bool HasNode(JsonObject step) =>
        $"{step["type"]}" == "Masterplan.RunCommand"
        || _inputs.Contains("Node")
        || _steps.Exists(loop => $"{loop["type"]}" == "Masterplan.ForEachNode" && DefinitionNodes.All(loop).Contains(step));
}
