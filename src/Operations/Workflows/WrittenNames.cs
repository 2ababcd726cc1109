using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Operations.Workflows;

/// <summary>The clusters and nodes whose names are written in the steps of a workflow, and which of them cannot exist.</summary>
internal sealed partial class WrittenNames
{
    private readonly List<(DrawnStep Step, string? Cluster, string? Node)> _names;
    private readonly string _title;

    public WrittenNames(JsonObject document)
    {
        _title = $"{document["name"] ?? document["definitionId"]}";
        var steps = new WorkflowDrawing(document).Steps.ToList();

        // Such a workflow can create any cluster and any pool.
        var mayStoreSpec = steps.Exists(step => MayStoreSpec(step.Node));
        _names = mayStoreSpec ? [] : [.. steps.Select(NamesOf).Where(one => (one.Cluster ?? one.Node) is not null)];
    }

    public bool IsEmpty => _names.Count == 0;

    /// <summary>A node of an existing pool may be added or removed meanwhile, so only the run can refuse it.</summary>
    /// <param name="clusters">All that the host has.</param>
    /// <param name="ofRun">The cluster for which the workflow is started, if that is known.</param>
    public IEnumerable<StepWarning> Faults(IReadOnlyList<ClusterRow> clusters, string? ofRun)
    {
        foreach (var (step, cluster, node) in _names)
        {
            var known = clusters.FirstOrDefault(one => one.Name == (cluster ?? ofRun));
            if (cluster is not null && known is null)
                yield return new(step.Id, $"The step '{step.Name}' names cluster '{cluster}', which does not exist. Correct the name.");
            else if (node is not null && known?.ReadSpec().LastKnown is { } spec && !FitsPool(node, new(spec)))
                yield return new(
                    step.Id,
                    $"The step '{step.Name}' names node '{node}', which cluster '{known.Name}' cannot have. Correct the name.");
        }
    }

    public async Task RequireAsync(string ofRun, IServiceProvider services, CancellationToken token)
    {
        if (IsEmpty)
            return;

        var clusters = await services.GetRequiredService<ClusterRegistry>().ListAsync(token);
        List<ConfigurationFault> faults = [.. Faults(clusters, ofRun).Select(fault => new ConfigurationFault("", fault.Text))];
        if (faults.Count > 0)
            throw new ConfigurationException($"The workflow '{_title}'", faults);
    }

    public static bool MayStoreSpec(JsonObject step) =>
        $"{step["spec"]?["expression"]?["value"]}".Length > 0
        || ClusterSteps.StartsWorkflow(step)
        || step.ContainsKey("workflowDefinitionId")
        || ($"{step["type"]}" == OperationChecks.StepType
            && DefinitionNodes.Literal(step["operation"]) is null or WorkflowIds.Bootstrap or WorkflowIds.Apply);

    private static (DrawnStep Step, string? Cluster, string? Node) NamesOf(DrawnStep step)
    {
        if (ClusterSteps.TypeOf(step.Node) is not { } type)
            return (step, null, null);

        // A loop or an expression may choose the cluster. A step that deletes cleans up after a pool that is gone.
        var cluster = Written(step.Node["cluster"]);
        var isOfRun = $"{step.Node["cluster"]?["expression"]?["value"]}".Length == 0 && step.Containers.All(HasNoCluster);
        var needsNode = type.IsSubclassOf(typeof(NodeActivity)) && !type.Name.StartsWith("Delete", StringComparison.Ordinal);
        return (step, cluster, needsNode && (cluster is not null || isOfRun) ? Written(step.Node["node"]) : null);

        static bool HasNoCluster(DrawnStep loop) =>
            !ClusterSteps.Loops(loop.Node).Contains(loop.Node) && $"{loop.Node["cluster"]?["expression"]?["value"]}".Length == 0;
    }

    public static string? Written(JsonNode? input) =>
        DefinitionNodes.Literal(input)?.Trim() is { Length: > 0 } name && !name.Contains("${", StringComparison.Ordinal) ? name : null;

    public static IEnumerable<string> PoolsOf(ClusterPlan plan) => ["master", "worker", .. plan.Spec.WorkerPools.Select(one => one.Name)];

    public static bool FitsPool(string node, ClusterPlan plan)
    {
        var pool = Numbered().Match(node).Groups["pool"].Value;
        return PoolsOf(plan).Any(name => pool == name || pool == $"{plan.Name}-{name}");
    }

    [GeneratedRegex(@"\A(?<pool>.+)-[0-9]+\z")]
    private static partial Regex Numbered();
}
