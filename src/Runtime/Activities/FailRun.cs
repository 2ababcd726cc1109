using System.ComponentModel.DataAnnotations;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Activities;

[Activity("Masterplan", "Failures",
    "Ends the run as failed, after its clean-ups. Put it at the end of a path for failure, so that lists and callers see the failure.",
    DisplayName = "Fail run")]
public sealed class FailRun : Activity, ITerminal
{
    [Required]
    [Input(Description = "Why the run has failed, for people and for callers.")]
    public Input<string?> Message { get; set; } = default!;

    /// <summary>The run has failed already, but the rest of the clean-up around the step is still owed.</summary>
    internal static async ValueTask ContinueCleanUpAsync(ActivityExecutionContext faulted)
    {
        if (faulted is not { Exception: RunFailedException, IsInCleanUp: true, WorkflowExecutionContext.IsAtSafePoint: true })
            return;

        faulted.Exception = null;
        await faulted.CompleteActivityAsync();
    }

    protected override void Execute(ActivityExecutionContext context)
    {
        var workflow = context.WorkflowExecutionContext;

        // Between two safe points, as in a restore, the fault is an ordinary incident.
        if (workflow.IsAtSafePoint)
        {
            workflow.Checkpoint.Resolved.Add((context.Id, "Faulted"));
            workflow.FinishReason = FinishReason.Faulted;
        }

        var message = new HttpValues(context, secrets: null).Text(Message);
        throw new RunFailedException(string.IsNullOrWhiteSpace(message) ? "The workflow has failed the run." : message);
    }
}

/// <summary>The incident with which <see cref="FailRun"/> ends a run.</summary>
public sealed class RunFailedException(string message) : RuntimeException(message);
