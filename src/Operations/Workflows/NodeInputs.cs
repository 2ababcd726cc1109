using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Operations.Workflows;

/// <summary>The inputs that name a node, so that forms can offer the cluster's nodes.</summary>
internal static class NodeInputs
{
    public static IEnumerable<string> NodesOf(ClusterRow cluster) =>
        cluster.ReadSpec().LastKnown is { } spec ? new ClusterPlan(spec).AllNodes.Select(node => node.Name) : [];

    /// <summary>For an input of a step, by its name in a definition.</summary>
    public static bool TakesNode(Type? step, string input)
    {
        if (step?.IsSubclassOf(typeof(NodeSelection)) == true)
            return input == "names";

        return step?.IsSubclassOf(typeof(NamedClusterActivity)) == true && input is "node" or "except";
    }

    /// <summary>The workflow's inputs that are called Node, or that a step takes as its node.</summary>
    public static IEnumerable<string> Of(WorkflowDefinition workflow)
    {
        var ofSteps = new WorkflowDrawing(workflow.Document).Expressions
            .Where(expression => TakesNode(ClusterSteps.TypeOf(expression.Step.Node), expression.Input))
            .ToList();
        return OwnInputs.Names(workflow).Where(name => name == "Node" || ofSteps.Exists(expression => expression.ReadsInput(name)));
    }
}
