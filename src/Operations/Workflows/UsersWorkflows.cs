using Masterplan.Activities.Clusters.Bootstrap;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Workflows;

/// <summary>Finds the workflow that a command, a webhook, a trigger or a hook names.</summary>
internal static class UsersWorkflows
{
    public static async Task<WorkflowDefinition> FindAsync(IServiceProvider services, string name, CancellationToken token)
    {
        var release = services.GetRequiredService<Release>();
        var published = await services.GetRequiredService<IWorkflowDefinitions>().ListAsync(VersionOptions.Published, token);
        var own = published.Where(workflow => release.Find(workflow.DefinitionId) is null && !workflow.IsInternal).ToList();
        var named = own.FindAll(workflow => string.Equals(workflow.Name, name, StringComparison.OrdinalIgnoreCase));
        var ids = string.Join(", ", named.Select(workflow => workflow.DefinitionId));
        var hasOwn = named.Count > 0 || own.Exists(workflow => workflow.DefinitionId == name);
        var operation = Operation.Find(name) ?? Operation.All.FirstOrDefault(one => !hasOwn && one.Command == name);
        if (operation is not null)
            throw Refusal($"It has a command of its own. See `masterplan help {operation.Command}`.");

        var known = string.Join(", ", own.Select(workflow => $"'{workflow.Name ?? workflow.DefinitionId}'"));
        return own.Find(workflow => workflow.DefinitionId == name) ?? named switch
        {
            [var only] => only,
            [] when own.Count == 0 => throw Refusal("You have published no workflow of your own. Create one in Studio."),
            [] => throw Refusal($"It is none of your published workflows: {known}."),
            _ => throw Refusal($"Several have this name. Use an id: {ids}."),
        };

        ConfigurationException Refusal(string why) => new($"The workflow '{name}'", "", why);
    }

    /// <summary>Refuses a cluster that the caller may not change, or that neither exists nor is created by the workflow.</summary>
    public static async Task CheckNamesAsync(
        IServiceProvider services, WorkflowDefinition workflow, string cluster, CancellationToken token, bool mayBeUnknown = false)
    {
        var others = OwnInputs.OtherClusters(workflow, cluster);
        Caller.Require([cluster, .. others]);
        if (!mayBeUnknown)
            await new OperationScope(services, RunInput.Of(cluster), token).KnownAsync();

        foreach (var other in others.Except(MayCreate(workflow)))
        {
            if (await services.GetRequiredService<ClusterRegistry>().FindAsync(other, token) is null)
                throw OwnInputs.Refusal(workflow, [new("", $"A step names cluster '{other}', which does not exist. Correct the name.")]);
        }
    }

    public static async Task CheckNamesAsync(
        IServiceProvider services, StartRequest start, string cluster, CancellationToken token, bool mayBeUnknown = false)
    {
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        if (await definitions.FindByVersionIdAsync(start.DefinitionVersionId!, token) is { } workflow)
            await CheckNamesAsync(services, workflow, cluster, token, mayBeUnknown);
    }

    /// <summary>Whether a step stores a spec for the cluster for which the run is started.</summary>
    public static bool BuildsItsCluster(WorkflowDefinition workflow) => DefinitionNodes.All(workflow.Document["root"])
        .Where(step => ClusterSteps.TypeOf(step) == typeof(PlanCluster) && ClusterSteps.NamedBy(step) is null)
        .Any(step => $"{step["spec"]?["expression"]?["value"]}".Length > 0);

    private static IEnumerable<string> MayCreate(WorkflowDefinition workflow) => DefinitionNodes.All(workflow.Document["root"])
        .Where(step => DefinitionNodes.Literal(step["operation"]) is WorkflowIds.Bootstrap or WorkflowIds.Apply)
        .SelectMany(ClusterSteps.Named);
}
