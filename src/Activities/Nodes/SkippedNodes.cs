using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes;

/// <summary>The nodes that a step leaves out with a warning. The goal of its run does not apply to them.</summary>
internal static class SkippedNodes
{
    private const string Field = "skippedNodes";

    public static void Report(ClusterScope scope, IEnumerable<string> nodes, string warning)
    {
        var payload = new Dictionary<string, object> { [Field] = nodes.ToList() };
        scope.Context.AddExecutionLogEntry("Warning", warning, payload: payload);
    }

    /// <summary>Reads the payload of any entry of a journal.</summary>
    public static IEnumerable<string> Read(string? payload)
    {
        if (payload is null || JsonNode.Parse(payload) is not JsonObject fields)
            return [];

        return (fields[Field] as JsonArray ?? []).Select(node => $"{node}");
    }
}
