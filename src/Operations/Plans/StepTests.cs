using System.Runtime.ExceptionServices;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Previews;

namespace Masterplan.Operations.Plans;

/// <summary>Tries one step of a workflow. It stores no run, and a step that works on a cluster gets a preview.</summary>
internal sealed class StepTests(
    IServiceProvider services, IWorkflowPreviews runtime, RunPreviews previews, StartChecks checks, ClusterRegistry registry)
{
    private const string NodeInput = "Node";

    /// <summary>These steps only read or wait, so a test makes one real attempt.</summary>
    private static readonly Type[] Readers =
    [
        typeof(GetObjects), typeof(ListNodes), typeof(WaitForApiServer), typeof(WaitForCondition), typeof(WaitForControlPlane),
        typeof(WaitForEtcdQuorum), typeof(WaitForNodesReady),
    ];

    public async Task<StepTestResult> RunAsync(WorkflowDefinition workflow, DrawnStep step, StepTest test, CancellationToken token)
    {
        var input = await WithClusterAsync(workflow, step, test.Input, token);
        var cluster = NamedCluster(step) ?? input.Cluster;
        await checks.CheckClustersAsync([cluster, .. ClusterSteps.Named(step.Node)], token);
        test = await InLoopsAsync(step, test with { Input = input.Values.AsReadOnly() }, cluster, token);

        TestedStep? tested = null;
        ExceptionDispatchInfo? refusal = null;
        var plan = await previews.ReadAsync(workflow.DefinitionId, RunInput.Of(cluster), WalkAsync, token);
        refusal?.Throw();
        return new(cluster, tested, [plan, .. plan.OtherClusters]) { OnlyReads = Readers.Contains(ClusterSteps.TypeOf(step.Node)) };

        async Task WalkAsync(Preview preview, CancellationToken limit)
        {
            try
            {
                tested = await runtime.TestAsync(test, new Visitor(preview, services.GetRequiredService<Release>(), limit), limit);
            }
            catch (DefinitionException fault)
            {
                refusal = ExceptionDispatchInfo.Capture(fault);
            }
            catch (Exception fault) when (fault is ConfigurationException or FormatException)
            {
                preview.Obstacles.Enqueue(fault.Message);
            }
        }
    }

    /// <summary>The cluster that the step names, or else a loop around it.</summary>
    private static string? NamedCluster(DrawnStep step) =>
        step.Containers.Prepend(step).Select(owner => ClusterSteps.NamedBy(owner.Node)).FirstOrDefault(name => name is not null);

    private static bool IsIn<TLoop>(DrawnStep step) => step.Containers.Any(owner => owner.Type == $"Masterplan.{typeof(TLoop).Name}");

    /// <summary>Elsa's request has no inputs. If there is only one cluster, a test needs none.</summary>
    private async Task<RunInput> WithClusterAsync(
        WorkflowDefinition workflow, DrawnStep step, IReadOnlyDictionary<string, object?> given, CancellationToken token)
    {
        var input = new RunInput(given.ToDictionary());
        var takesCluster = OwnInputs.HasCluster(workflow) || IsIn<ForEachCluster>(step);
        if (takesCluster && input.Cluster.Length == 0 && await registry.ListAsync(token) is [var only])
            input.Values[RunInput.ClusterName] = only.Name;
        return input;
    }

    /// <summary>In a loop, the step gets the test's cluster, and the node of the input Node or else the first worker.</summary>
    private async Task<StepTest> InLoopsAsync(DrawnStep step, StepTest test, string cluster, CancellationToken token)
    {
        var variables = test.Variables.ToDictionary();
        var properties = new Dictionary<string, object?>();
        if (cluster.Length > 0 && (IsIn<ForEachCluster>(step) || IsIn<ForEachNode>(step)))
            properties[Turn.ClusterKey.Name] = cluster;
        if (IsIn<ForEachCluster>(step))
            variables["CurrentCluster"] = cluster;
        if (IsIn<ForEachNode>(step) && cluster.Length > 0)
        {
            var plan = await registry.PlanAsync(cluster, token);
            var node = test.Input.GetValueOrDefault(NodeInput) ?? plan.Workers.Concat(plan.Masters).First().Name;
            (variables["CurrentNode"], properties[Turn.NodeKey.Name]) = (node, node);
        }

        return test with { Variables = variables, Properties = properties };
    }

    private sealed class Visitor(Preview preview, Release release, CancellationToken token) : PlanVisitor(preview, release, token)
    {
        public override Task VisitAsync(ActivityExecutionContext context, VisitedStep step)
        {
            var cluster = (context.Activity as NamedClusterActivity)?.ClusterOf(context);
            if (cluster is "")
                throw new ConfigurationException($"The step '{step.Title}'", "", "It has no cluster. Give the test the input 'Cluster'.");

            // After a change that was only listed, a real attempt would wait for its effect.
            var isReader = Readers.Contains(context.Activity.GetType()) && Preview.Changes.IsEmpty;
            if (!isReader || cluster != Preview.Plan.Name || EmptyInputs.FaultOf(context) is not null)
                return base.VisitAsync(context, step);

            var scope = new ClusterScope(context, Preview, CancellationToken);
            return Steps.TryAsync(step.Title, () => ((ClusterActivity)context.Activity).LookAsync(scope));
        }
    }
}
