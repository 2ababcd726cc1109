using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Elsa.Runs;

/// <summary>The plan that Studio shows before it starts a run. The start sends the accepted losses back.</summary>
internal sealed record StartPlan(IReadOnlyList<string> Lines, bool WouldStop, string? AcceptedLosses)
{
    public static async Task<StartPlan> ReadAsync(
        WorkflowDefinition definition, StartRequest start, bool isAdmin, IServiceProvider services, CancellationToken token)
    {
        var (previews, checks) = (services.GetRequiredService<RunPreviews>(), services.GetRequiredService<StartChecks>());
        var input = new RunInput(start.Input);
        if (StartChecks.IsOperationOfCluster(start))
        {
            await checks.CheckAsync(start.DefinitionId, input, isAdmin, token);
            var ofOperation = await previews.ReadAsync(Operation.Find(start.DefinitionId)!, input, token);
            return Of([ofOperation], ofOperation.Outline());
        }

        if (!WorkflowCalls.MayReachCluster(definition.Document))
            return new([], WouldStop: false, AcceptedLosses: null);

        await checks.CheckNamesAsync(start, token);
        var plan = await previews.ReadVersionAsync(start, token);
        return Of([plan, .. plan.OtherClusters], plan.OutlineOfAll());
    }

    private static StartPlan Of(List<RunPreview> plans, PlanOutline outline) => new(
        [.. plans.SelectMany(LinesOf)],
        plans.Exists(plan => plan.Obstacles.Count > 0),
        outline.Digest);

    private static IEnumerable<string> LinesOf(RunPreview plan)
    {
        var lines = PlanText.Lines(plan, isVerbose: true);
        return plan.Cluster.Length == 0 ? lines : lines.Prepend($"For cluster '{plan.Cluster}':");
    }
}
