using Masterplan.Activities.Records;
using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Steering;
using Masterplan.Host.Elsa.Definitions;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Host.Api;

/// <summary>Commands, webhooks, triggers and hooks all pass this check before they start a user's workflow for a cluster.</summary>
internal static class OwnStartCheck
{
    public static async Task PassAsync(
        IServiceProvider services, WorkflowDefinition workflow, string cluster, CancellationToken token, bool mayBeDeleted = false)
    {
        Caller.Require([cluster, .. OwnInputs.OtherClusters(workflow, cluster)]);
        var (scope, checks) = (new OperationScope(services, RunInput.Of(cluster), token), services.GetRequiredService<ClusterChecks>());
        if (!mayBeDeleted)
            await scope.KnownAsync();
        await checks.UsableAsync(cluster, token);
        await scope.CheckRecordsAsync();

        foreach (var other in OwnInputs.OtherClusters(workflow, cluster))
        {
            if (await services.GetRequiredService<ClusterRegistry>().FindAsync(other, token) is not null)
                await checks.UsableAsync(other, token);
            else if (!MayCreate(workflow).Contains(other))
                throw OwnInputs.Refusal(workflow, [new("", $"A step names cluster '{other}', which does not exist. Correct the name.")]);
        }
    }

    public static async Task PassAsync(
        IServiceProvider services, string versionId, string cluster, CancellationToken token, bool mayBeDeleted = false)
    {
        if (await services.GetRequiredService<IWorkflowDefinitions>().FindByVersionIdAsync(versionId, token) is { } workflow)
            await PassAsync(services, workflow, cluster, token, mayBeDeleted);
    }

    private static IEnumerable<string> MayCreate(WorkflowDefinition workflow) => DefinitionNodes.All(workflow.Document["root"])
        .Where(step => DefinitionNodes.Literal(step["operation"]) is WorkflowIds.Bootstrap or WorkflowIds.Apply)
        .SelectMany(ClusterSteps.Named);
}
