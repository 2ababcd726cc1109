using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Masters;

/// <summary>etcd accepts no new member while another one is dead, so lost masters come back together.</summary>
[Activity("Masterplan", "Clusters", "Lists a master, and the other masters that are deleted or have yet to join.",
    DisplayName = "Find masters to launch")]
public sealed class FindMastersToLaunch : NodeActivity, IPreviewed
{
    [Output(DisplayName = "Masters", Description = "The masters' names.")]
    public Output<ICollection<string>> Masters { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var absent = await LostMasters.OutOfServiceAsync(scope);
        scope.Context.Set(Masters, absent.Prepend(name).Distinct().ToList());
        return Progress.Done;
    }
}
