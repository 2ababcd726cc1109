using System.ComponentModel;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Compatibility;

[Browsable(false)]
[Activity("Masterplan", "Nodes",
    "Stops the control plane and both etcd members of a master, until it is configured again. "
    + "Retired: 'Restore etcd' does this itself.",
    DisplayName = "Stop control plane")]
public sealed class StopControlPlane : NodeActivity, IDisruptsNode, IMayBeExempt
{
    Exemption? IMayBeExempt.ExemptionIn(ActivityExecutionContext context) => Exemption.Restore;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var hold = RestoreEtcd.HoldCancel(scope);
        if (!hold.IsDone)
            return hold;

        await using var node = await scope.OpenAsync(name);
        var stopping = await RestoreEtcd.StopAsync(scope, node);
        if (!stopping.IsDone)
            return stopping;

        await RestoreEtcd.TakeOutOfServiceAsync(scope, name);
        return Progress.Done;
    }
}
