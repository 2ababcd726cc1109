using Elsa.Workflows.Management.Mappers;
using Elsa.Workflows.Management.Materializers;
using Elsa.Workflows.Management.Models;
using Elsa.Workflows.Runtime;
using Masterplan.Activities.Safeguards.Frames;

namespace Masterplan.Activities.Composition.ElsaServer;

internal sealed class ShippedWorkflows(IActivitySerializer serializer, WorkflowDefinitionMapper mapper) : IWorkflowsProvider
{
    private const string Folder = "Workflows/";

    public string Name => "Masterplan";

    public ValueTask<IEnumerable<MaterializedWorkflow>> GetWorkflowsAsync(CancellationToken cancellationToken = default)
    {
        var assembly = typeof(ShippedWorkflows).Assembly;
        return new(assembly.GetManifestResourceNames().Where(name => name.StartsWith(Folder, StringComparison.Ordinal)).Select(name =>
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
            return Read(Framed(reader.ReadToEnd()));
        }).ToList());
    }

    /// <summary>Elsa runs only what a definition contains, so the frames become its root.</summary>
    private static string Framed(string json)
    {
        var document = JsonNode.Parse(json)!;
        var types = document["root"]!["activities"]!.AsArray().Select(step => $"{step!["type"]}").ToList();
        foreach (var frame in SafeguardRules.FramesOf(document.AsObject()))
        {
            document["root"] = new JsonObject
            {
                ["id"] = frame.Id,
                ["type"] = frame.Type,
                ["version"] = 1,
                ["around"] = frame.Around,
                ["drawn"] = JsonSerializer.SerializeToNode(types),
                ["body"] = document["root"]!.DeepClone(),
            };
        }

        return document.ToJsonString();
    }

    private MaterializedWorkflow Read(string json) =>
        new(mapper.Map(serializer.Deserialize<WorkflowDefinitionModel>(json)), Name, JsonWorkflowMaterializer.MaterializerName,
            OriginalSource: json);
}
