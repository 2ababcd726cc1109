using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Clusters.Plans;

/// <summary>
/// Previews the single steps of a workflow, and sorts their faults into obstacles and parts that were not reached.
/// </summary>
internal sealed class StepPreviews(Preview preview, CancellationToken cancellationToken)
{
    /// <summary>Returns the output that a step has read, and that only a run would have.</summary>
    public Func<ActivityExecutionContext, string?> MissingOutputOf { get; init; } = _ => null;

    /// <summary>The step is named as in a sentence.</summary>
    public async Task VisitAsync(ActivityExecutionContext context, string title, string step)
    {
        preview.Visited[context.Activity.GetType()] = true;
        if (context.Activity is IUnplanned)
            return;

        if ((context.Activity as IPreviewed ?? OwnPreview.Of(context.Activity, step)) is not { } previewed)
        {
            preview.NotPreviewed.Enqueue(step);
            return;
        }

        if (context.Activity is NamedClusterActivity named && named.ClusterOf(context) != preview.Plan.Name)
        {
            if (await preview.Part<OtherClusters>().FindAsync(named.ClusterOf(context), preview, cancellationToken) is { } other)
            {
                await new StepPreviews(other, cancellationToken) { MissingOutputOf = MissingOutputOf }.VisitAsync(context, title, step);
                return;
            }

            preview.NotPreviewed.Enqueue($"{step}, for another cluster");
            (context.Activity as ISucceedsInPreview)?.Succeed(context);
            return;
        }

        if (EmptyInputs.FaultOf(context) is { } empty)
        {
            GiveUp(step, empty.Faults[0].Message, MissingOutputOf(context));
            return;
        }

        await TryAsync(SubjectOf(context, title), () => PreviewAsync(context, previewed, step));
    }

    private async Task PreviewAsync(ActivityExecutionContext context, IPreviewed previewed, string step)
    {
        try
        {
            await PreviewWithNeedsAsync(context, previewed);
        }
        catch (MasterplanException fault) when (!fault.IsTransient && MissingOutputOf(context) is not null)
        {
            GiveUp(step, fault.Message, MissingOutputOf(context));
        }
    }

    /// <summary>A step may change the spec of the preview, so each part gets a new scope.</summary>
    private async Task PreviewWithNeedsAsync(ActivityExecutionContext context, IPreviewed step)
    {
        var needs = NeedsAttribute.Of(step.GetType());
        var prerequisites = preview.Services.GetRequiredService<IPrerequisites>();
        await prerequisites.MeetAsync(new(context, preview, cancellationToken), needs);
        await step.PreviewAsync(new(context, preview, cancellationToken));
        await prerequisites.CompleteAsync(new(context, preview, cancellationToken), needs);
    }

    /// <summary>A fault of the flow may be the result of a step that gave no answer.</summary>
    public void GiveUp(string step, string reason, string? missingOutput)
    {
        if (missingOutput is not null)
        {
            preview.Unreached.TryAdd($"The step {step}", $"The plan lacks {missingOutput}, which only a run has.");
            return;
        }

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
        catch (Exception exception) when (MayPass(exception))
        {
            if (preview.Unreached.Values.Contains(exception.Message))
                return;

            var silent = exception is Kubernetes.KubernetesException ? Preview.Api : subject;
            preview.Unreached.TryAdd(silent, exception.Message);
        }
    }

    private static bool MayPass(Exception exception) =>
        exception is NotYetException || (exception is not ExoscaleException && Transience.IsTransient(exception));

    private static string SubjectOf(ActivityExecutionContext context, string title) =>
        context.Activity is NodeActivity step ? Preview.SubjectOf(step.TypedNode(context)) : title;
}
