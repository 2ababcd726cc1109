using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Records.Claims;

[Activity("Masterplan", "Actions",
    "Lets the following steps of a scheduled run disrupt nodes in a freeze. Without it, they wait.",
    DisplayName = "Ignore freeze")]
public sealed class IgnoreFreeze : DurableActivity, IUnplanned
{
    /// <summary>The host finds this step in the run's history, so nothing else is stored.</summary>
    protected override Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken) =>
        Task.FromResult(Progress.Done);
}
