using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>Finds the nodes that the inputs of a step name.</summary>
internal static class NamedNodes
{
    /// <summary>
    /// A step with the retired input "Node" means one node. An empty value is an error, and never means all.
    /// </summary>
    public static IReadOnlyList<PlannedNode> NamedOrAll(this ClusterScope scope, Input<string>? node, IEnumerable<PlannedNode> all) =>
        node is null ? [.. all] : [scope.NodeNamed(scope.Context.Get(node) ?? "")];

    /// <summary>Takes demo-worker-1 or worker-1. Throws if the cluster has no such node.</summary>
    public static PlannedNode NodeNamed(this ClusterScope scope, string name)
    {
        var typed = name.Trim();
        if ((scope.Plan.FindNode(typed) ?? scope.Plan.FindNode($"{scope.Cluster}-{typed}")) is { } node)
            return node;

        var problem = $"It does not exist. `masterplan status {scope.Cluster}` lists the nodes.";
        throw new ConfigurationException($"Node '{name}'", "", problem) { Value = name };
    }

    /// <summary>The full name of the node that an optional input names. Empty if it names none.</summary>
    public static string OptionalNode(this ClusterScope scope, Input<string> input) =>
        scope.Context.Get(input) is { Length: > 0 } name ? scope.NodeNamed(name).Name : "";

    /// <summary>The same, but an input that is left empty means the node of the turn around the step.</summary>
    public static string NamedOrCurrentNode(this ClusterScope scope, Input<string> input)
    {
        var named = scope.OptionalNode(input);
        if (named.Length > 0 || !input.IsWritten() || Turn.NodeOf(scope.Context) is not { } current)
            return named;

        return scope.NodeNamed(current).Name;
    }

    /// <summary>The full names of the nodes that an input lists.</summary>
    public static List<string> NodesNamed(this ClusterScope scope, Input<List<string>> input) =>
        (scope.Context.Get(input) ?? []).ConvertAll(name => scope.NodeNamed(name).Name);
}
