using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>
/// One name for each id in all versions that are compared, so that renaming a step changes none of its neighbours.
/// Steps with the same name are numbered, so that a connection that moves between them is a change.
/// </summary>
internal sealed class OutlineNames
{
    private readonly Dictionary<string, string> _steps = [];
    private readonly Dictionary<string, string> _variables = [];

    /// <summary>The first document that has an id names it.</summary>
    public OutlineNames(IActivityRegistry registry, params JsonObject[] documents)
    {
        var steps = documents.SelectMany(document => DefinitionNodes.All(document["root"])).ToList();
        foreach (var namesakes in steps.DistinctBy(IdOf).GroupBy(step => StepNames.Of(step, registry)))
        {
            foreach (var (index, step) in namesakes.Index())
                _steps[IdOf(step)] = index == 0 ? namesakes.Key : $"{namesakes.Key} ({index + 1})";
        }

        var variables = documents.Concat(steps).SelectMany(scope => scope["variables"] as JsonArray ?? []);
        foreach (var variable in variables.OfType<JsonObject>())
            _variables.TryAdd(IdOf(variable), $"{variable["name"]}");
    }

    public string OfStep(JsonObject step) => OfStep(IdOf(step));

    public string OfStep(string id) => _steps.GetValueOrDefault(id, id);

    public string OfVariable(string id) => _variables.GetValueOrDefault(id, id);

    private static string IdOf(JsonObject part) => $"{part["id"]}";
}
