using Masterplan.Activities.Cloud;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Masters;

[Activity("Masterplan", "Cloud",
    "Finds the masters for which a changed spec asks for another type or disk. "
        + "Warns of masters that somebody changed in the portal.",
    DisplayName = "Find changed masters")]
public sealed class FindChangedMasters : ClusterActivity, IPreviewed
{
    [Output(DisplayName = "Changed", Description = "The masters' names.")]
    public Output<ICollection<string>> Changed { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var changed = await ChangedMachines.FindAsync(scope, scope.Plan.Masters);
        scope.Context.Set(Changed, changed.Select(node => node.Name).ToList());
        return Progress.Done;
    }
}
