using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Bootstrap;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Settings;
using Masterplan.Activities.Safeguards.Prerequisites;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Operations.Workflows;

/// <summary>Finds the steps whose needs no earlier step meets, as far as the drawing shows that. A run checks the rest.</summary>
internal sealed class MissingSteps(WorkflowDrawing drawing)
{
    private readonly Dictionary<Type, HashSet<DrawnStep>> _stepsAfter = [];

    /// <summary>A child workflow may meet any need.</summary>
    private HashSet<DrawnStep> StepsAfterCalls => field ??= StepsAfter(step => step.Node.ContainsKey("workflowDefinitionId"));

    public static IEnumerable<(JsonObject Step, string Reason)> Faults(WorkflowDrawing drawing)
    {
        // The parent of a phase may meet any need.
        var isPhase = RunbookChecks.TextsOf(drawing.Document["inputs"], "name").Contains("Run");
        return isPhase ? [] : new MissingSteps(drawing).Find();
    }

    /// <summary>The spec may already have the node, so this is no fault.</summary>
    public static IEnumerable<StepWarning> Warnings(WorkflowDrawing drawing)
    {
        var steps = new MissingSteps(drawing);
        return
            from step in drawing.Steps
            where ClusterSteps.TypeOf(step.Node) == typeof(LaunchCoreOsNode)
            where DefinitionNodes.Literal(step.Node["node"]) is { Length: > 0 }
            where !steps.Follows(step, typeof(PlanCluster)) && !steps.StepsAfterCalls.Contains(step)
            select new StepWarning(
                step.Id,
                $"The step '{step.Name}' launches only a node that the spec has. For a new one, put 'Plan cluster' before it.");
    }

    private IEnumerable<(JsonObject Step, string Reason)> Find()
    {
        foreach (var step in drawing.Steps)
        {
            if (ClusterSteps.TypeOf(step.Node) is not { } type)
                continue;

            foreach (var need in NeedsAttribute.Of(type).Where(need => IsOpen(step, need)))
            {
                var requirement = Prerequisites.Required[need];
                if (!Follows(step, requirement.Provider!) && !StepsAfterCalls.Contains(step))
                    yield return (step.Node, $"The step '{step.Name}' needs {requirement.What}. {requirement.Advice}");
            }
        }
    }

    /// <summary>Whether only this run can meet the need.</summary>
    private bool IsOpen(DrawnStep step, Need need) => need switch
    {
        Need.StagedRestore => true,
        Need.Machine => TakesNewNode(step) && WorksOnNode(step),
        Need.ConfiguredNode => (TakesNewNode(step) || FollowsLaunchOfItsNode(step)) && WorksOnNode(step),
        _ => false,
    };

    private bool Follows(DrawnStep step, Type provider)
    {
        if (!_stepsAfter.TryGetValue(provider, out var later))
            _stepsAfter[provider] = later = StepsAfter(earlier => ClusterSteps.TypeOf(earlier.Node) == provider);
        return later.Contains(step);
    }

    private bool FollowsLaunchOfItsNode(DrawnStep step) => Follows(step, typeof(LaunchCoreOsNode)) && LaunchedNodes.Contains(NodeOf(step));

    private HashSet<string> LaunchedNodes =>
        field ??= [.. drawing.Steps.Where(step => ClusterSteps.TypeOf(step.Node) == typeof(LaunchCoreOsNode)).Select(NodeOf)];

    private static string NodeOf(DrawnStep step) => $"{step.Node["node"]?["expression"]?["value"]}";

    private static bool TakesNewNode(DrawnStep step) => NodeOf(step).Length == 0 && step.Containers.Any(IsLoopOverNewNodes);

    private static bool IsLoopOverNewNodes(DrawnStep step) =>
        ClusterSteps.TypeOf(step.Node) == typeof(ForEachNode) && DefinitionNodes.Literal(step.Node["newNodes"]) is "true" or "True";

    private static bool WorksOnNode(DrawnStep step)
    {
        var manifest = DefinitionNodes.Literal(step.Node["manifest"]);
        return ClusterSteps.TypeOf(step.Node) != typeof(PushManifest) || AddOn.All.All(addOn => addOn.Name != manifest);
    }

    /// <summary>The steps that a run can reach after one of these. It visits each step once.</summary>
    private HashSet<DrawnStep> StepsAfter(Func<DrawnStep, bool> isSource)
    {
        var later = new HashSet<DrawnStep>();
        var left = new HashSet<DrawnStep>();
        var leaving = new Queue<DrawnStep>(drawing.Steps.Where(isSource));
        while (leaving.TryDequeue(out var step))
        {
            if (!left.Add(step))
                continue;

            foreach (var target in step.Next.Select(line => line.Target).Where(target => !later.Contains(target)))
            {
                later.UnionWith(target.Tree);
                leaving.Enqueue(target);
            }

            if (step.Container is { } container)
                leaving.Enqueue(container);
        }

        return later;
    }
}
