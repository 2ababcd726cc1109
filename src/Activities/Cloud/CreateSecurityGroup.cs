using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud", "Creates the security group of the masters or of the workers.", DisplayName = "Create security group")]
public sealed class CreateSecurityGroup : CloudActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Role", Description = "The role of the nodes in the group.", UIHint = InputUIHints.DropDown,
        Options = new[] { "master", "worker" })]
    public Input<string> Role { get; set; } = default!;

    private protected override Task<CloudStep> NextAsync(ClusterScope scope)
    {
        var group = SecurityGroupLookup.Planned(scope.Plan, scope.Context.Get(Role));
        return AdvanceAsync(scope, group);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    internal static async Task<CloudStep> AdvanceAsync(ClusterScope scope, PlannedGroup group)
    {
        var existing = await SecurityGroupLookup.FindAsync(scope, group.Name);
        if (existing is not null)
            return CloudStep.Settled;

        // A security group has no labels, so its description says which cluster owns it.
        var description = Ownership.OfSecurityGroup(scope, group);
        return await CloudStep.CreateAsync(
            scope,
            group.Name,
            Change.Of(Verbs.Create, Subjects.SecurityGroup, group.Name),
            () => scope.Cloud.SecurityGroups.CreateAsync(group.Name, description, scope.CancellationToken));
    }
}
