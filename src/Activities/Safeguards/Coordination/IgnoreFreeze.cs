using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Coordination;

[Activity("Masterplan", "Actions",
    "Lets the following steps disrupt nodes in a freeze. Without it, they wait if a schedule, an endpoint or an event started the run.",
    DisplayName = "Ignore freeze")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class IgnoreFreeze : DurableActivity, IUnplanned, IMayFail
{
    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    /// <summary>The host finds this step in the run's history, so nothing else is stored.</summary>
    protected override Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken) =>
        Task.FromResult(Progress.Done);
}
