using System.ComponentModel;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Frames;

[Browsable(false)]
[Activity("Masterplan", "Approvals",
    "Asks a person to accept the losses in the plan of its operation.",
    DisplayName = "Confirm losses")]
public sealed class ConfirmLosses : NamedClusterActivity, IUnplanned, ISafeguard
{
    /// <summary>A bootstrap may bring the spec that replaces an unusable one.</summary>
    protected override async Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var known = await context.GetRequiredService<ClusterRegistry>().FindAsync(ClusterOf(context), cancellationToken);
        if (known?.ReadSpec().LastKnown is { } spec)
            await context.GetRequiredService<ILossApprovals>().RequirePlanAsync(new(context, new ClusterPlan(spec), cancellationToken));

        return Progress.Skipped;
    }
}
