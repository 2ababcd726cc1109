using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Approvals;

/// <summary>What a person should know before an approval, from a dry run of the run that asks.</summary>
internal sealed class Consequences
{
    private string? _asking;
    private IReadOnlyCollection<string> _deletedBefore = [];

    /// <summary>The walk begins at the start of the run, but the steps before the question are done by now.</summary>
    public static void NoteQuestion(ClusterScope scope)
    {
        var preview = scope.Preview!;
        var own = preview.Part<Consequences>();
        if (own._asking != scope.Context.Activity.NodeId)
            return;

        own._deletedBefore = [.. preview.Deleted.Select(machine => machine.Name)];
        own._asking = null;

        preview.Losses.Clear();
        preview.Obstacles.Clear();
        DrainPreview.Of(scope).Forget();
    }

    public static async Task<IReadOnlyList<Loss>> OfRunAsync(
        ActivityExecutionContext context, string cluster, CancellationToken cancellationToken)
    {
        if (context.GetService<IWorkflowWalk>() is not { } walk)
            return [];

        try
        {
            var plan = await context.GetRequiredService<ClusterRegistry>().PlanAsync(cluster, cancellationToken);
            var services = context.GetRequiredService<IServiceProvider>();
            var preview = await Preview.OfAsync(services, plan, Footprint.Routine, cancellationToken);

            var own = preview.Part<Consequences>();
            own._asking = context.Activity.NodeId;
            await walk.WalkRunAsync(CallingRun.Of(context), preview, cancellationToken);

            var result = new PreviewResult(preview) { KnownLosses = own._deletedBefore };
            var found = await result.ReadAsync(cancellationToken);
            var troubled = found.Workloads.Where(workload => workload.Outcome != WorkloadForecast.Moves);
            var remarks = found.Obstacles.Concat(troubled.Select(workload => $"{workload}"));
            return [.. found.LossItems, .. remarks.Select(Loss.Remark)];
        }
        catch (Exception exception) when (exception is NotYetException || Transience.IsTransient(exception))
        {
            return [Loss.Unknown($"The consequences are not known: {exception.Message}")];
        }
    }
}
