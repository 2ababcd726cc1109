using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud", "Creates the security group of the masters or of the workers.", DisplayName = "Create security group")]
public sealed class CreateSecurityGroup : CloudActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Role", Description = "The role of the nodes in the group.", UIHint = InputUIHints.DropDown,
        Options = new[] { "master", "worker" })]
    public Input<string> Role { get; set; } = default!;

    private protected override Task<Progress> NextAsync(ClusterScope scope)
    {
        var group = SecurityGroupLookup.Planned(scope.Plan, scope.Context.Get(Role));
        return AdvanceAsync(scope, group);
    }

    internal static async Task<Progress> AdvanceAsync(ClusterScope scope, PlannedGroup group)
    {
        var existing = await SecurityGroupLookup.FindAsync(scope, group.Name);
        if (existing is not null)
            return Progress.Done;

        // A security group has no labels, so its description says which cluster owns it.
        var description = Ownership.OfSecurityGroup(scope, group);
        return await CloudOrders.CreateAsync(
            scope,
            group.Name,
            Change.Of(Verbs.Create, Subjects.SecurityGroup, group.Name),
            () => scope.Cloud.SecurityGroups.CreateAsync(group.Name, description, scope.CancellationToken));
    }
}
