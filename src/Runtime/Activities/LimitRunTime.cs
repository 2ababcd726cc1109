using System.ComponentModel.DataAnnotations;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities;

[Activity("Masterplan", "Failures",
    "Gives the rest of the run a time limit. At the limit, the run cleans up, releases its locks and cordons, and ends as timed out.",
    DisplayName = "Limit run time")]
public sealed class LimitRunTime : CodeActivity
{
    [Required]
    [Input(DisplayName = "Time limit",
        Description = "Such as 90s, 1h30m or 2d. It counts from this step, also while the run is suspended.")]
    public Input<TimeSpan> TimeLimit { get; set; } = default!;

    protected override void Execute(ActivityExecutionContext context) =>
        Workflow.Limit(context.WorkflowExecutionContext.RootContext, context.Get(TimeLimit));
}
