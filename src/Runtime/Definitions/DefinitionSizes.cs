using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Definitions;

/// <summary>The limits for a new draft or version. Lists of workflows and runs repeat these texts.</summary>
internal static class DefinitionSizes
{
    private const int MostSteps = 5_000;
    private const int LongestName = 200;
    private const int LongestDescription = 10_000;

    private static readonly (string Field, int Longest)[] Texts =
        [("definitionId", LongestName), ("name", LongestName), ("description", LongestDescription)];

    public static List<DefinitionFault> OfTexts(JsonObject document) =>
    [
        .. from text in Texts
           let length = References.Text(document[text.Field])?.Length
           where length > text.Longest
           select new DefinitionFault($"$.{text.Field}", $"It has {length} characters, and may have {text.Longest}."),
    ];

    public static List<DefinitionFault> OfSteps(WorkflowGraph graph)
    {
        var fault = new DefinitionFault("$.root", $"The workflow has more than {MostSteps} steps. Move some into other workflows.");
        return graph.OwnNodes.Skip(MostSteps).Any() ? [fault] : [];
    }
}
