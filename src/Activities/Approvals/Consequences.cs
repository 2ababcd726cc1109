using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Lifecycle.Planning;
using Masterplan.Activities.Records.Claims;

namespace Masterplan.Activities.Approvals;

/// <summary>What a person should know before an approval, from a dry run of the run that asks.</summary>
internal static class Consequences
{
    public static async Task<IReadOnlyList<string>> OfRunAsync(
        ActivityExecutionContext context, string cluster, CancellationToken cancellationToken)
    {
        if (context.GetService<IWorkflowWalk>() is not { } walk)
            return [];

        try
        {
            var plan = await context.GetRequiredService<ClusterRegistry>().PlanAsync(cluster, cancellationToken);
            var preview = await Preview.OfAsync(context.GetRequiredService<IServiceProvider>(), plan, Footprint.Routine, cancellationToken);
            await walk.WalkRunAsync(ClusterScope.RunOf(context), preview, cancellationToken);
            var found = await new PreviewResult(preview).ReadAsync(cancellationToken);
            var troubled = found.Workloads.Where(workload => workload.Outcome != WorkloadForecast.Moves);
            return [.. found.Losses, .. found.Obstacles, .. troubled.Select(workload => $"{workload}")];
        }
        catch (Exception exception) when (Transience.IsTransient(exception))
        {
            return [$"The consequences are not known: {exception.Message}"];
        }
    }
}
