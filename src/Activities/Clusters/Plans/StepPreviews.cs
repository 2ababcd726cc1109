using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Plans;

/// <summary>
/// Previews the single steps of a workflow, and sorts their faults into obstacles and parts that were not reached.
/// </summary>
internal sealed class StepPreviews(Preview preview, CancellationToken cancellationToken)
{
    /// <summary>The step is named as in a sentence.</summary>
    public async Task VisitAsync(ActivityExecutionContext context, string title, string step)
    {
        if (context.Activity is IUnplanned)
            return;

        if (context.Activity is not IPreviewed previewed)
        {
            preview.NotPreviewed.Enqueue(step);
            return;
        }

        if (context.Activity is NamedClusterActivity named && named.ClusterOf(context) != preview.Plan.Name)
        {
            if (await preview.Part<OtherClusters>().FindAsync(named.ClusterOf(context), preview, cancellationToken) is { } other)
            {
                await new StepPreviews(other, cancellationToken).VisitAsync(context, title, step);
                return;
            }

            preview.NotPreviewed.Enqueue($"{step}, for another cluster");
            (context.Activity as ISucceedsInPreview)?.Succeed(context);
            return;
        }

        if (EmptyInputs.FaultOf(context) is { } empty)
        {
            GiveUp(step, empty);
            return;
        }

        var subject = SubjectOf(context, title);
        await TryAsync(subject, () => previewed.PreviewAsync(new(context, preview, cancellationToken)));
    }

    /// <summary>A fault of the flow may be the result of a step that gave no answer.</summary>
    public void GiveUp(string step, string reason)
    {
        if (!preview.Obstacles.IsEmpty || !preview.Unreached.IsEmpty)
            return;

        if (preview.NotPreviewed.IsEmpty)
            preview.Obstacles.Enqueue($"The step {step} fails: {reason}");
        else
            preview.Unreached.TryAdd($"The steps after {step}", reason);
    }

    /// <summary>Without the cloud's answers there is no plan, so its faults pass.</summary>
    public async Task TryAsync(string subject, Func<Task> look)
    {
        try
        {
            await look();
        }
        catch (MasterplanException exception) when (!exception.IsTransient)
        {
            preview.Obstacles.Enqueue(exception.Message);
        }
        catch (Exception exception) when (exception is not ExoscaleException && Transience.IsTransient(exception))
        {
            if (preview.Unreached.Values.Contains(exception.Message))
                return;

            var silent = exception is Kubernetes.KubernetesException ? Preview.Api : subject;
            preview.Unreached.TryAdd(silent, exception.Message);
        }
    }

    private static string SubjectOf(ActivityExecutionContext context, string title) =>
        context.Activity is NodeActivity step ? Preview.SubjectOf(step.TypedNode(context)) : title;
}
