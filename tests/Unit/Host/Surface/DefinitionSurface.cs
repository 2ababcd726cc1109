using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Surface;

/// <summary>What users name in their own files: fields of specs, activities, and shipped workflows.</summary>
internal static class DefinitionSurface
{
    public static IEnumerable<string> Lines(IServiceProvider services) =>
    [
        .. SpecFields(JsonNode.Parse(ClusterSpecSchema.Generate())!, ""),
        .. services.GetRequiredService<IActivityRegistry>().Descriptors.Where(IsShipped).SelectMany(Activity),
        .. Repository.Workflows.SelectMany(Workflow),
    ];

    private static IEnumerable<string> SpecFields(JsonNode schema, string path) =>
        from field in schema["properties"] as JsonObject ?? []
        let inner = field.Value["items"] is { } item
            ? SpecFields(item, $"{path}{field.Key}[].") : SpecFields(field.Value, $"{path}{field.Key}.")
        from line in inner.Prepend($"spec {path}{field.Key}: {field.Value["type"]}")
        select line;

    private static bool IsShipped(ActivityDescriptor activity) =>
        activity.WorkflowDefinitionId is null && activity.ClrType.Assembly != typeof(DefinitionSurface).Assembly;

    private static IEnumerable<string> Activity(ActivityDescriptor activity) =>
    [
        $"activity {activity.TypeName}",
        .. activity.Inputs.Select(input => $"activity {activity.TypeName}: input {input.JsonName}"),
        .. activity.Outputs.Select(output => $"activity {activity.TypeName}: output {output.JsonName}"),
        .. activity.Ports.Select(port => $"activity {activity.TypeName}: port {port.Name}"),
    ];

    private static IEnumerable<string> Workflow(string file)
    {
        var definition = JsonNode.Parse(File.ReadAllText(file))!;
        var name = $"workflow {definition["definitionId"]}";
        return (definition["inputs"] as JsonArray ?? []).Select(input => $"{name}: input {input!["name"]}").Prepend(name);
    }
}
