using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud", "Creates the security group of the masters or of the workers.", DisplayName = "Create security group")]
public sealed class CreateSecurityGroup : CloudActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Role", Description = "The role of the nodes in the group.", UIHint = InputUIHints.DropDown,
        Options = new[] { "master", "worker" })]
    public Input<string> Role { get; set; } = default!;

    protected override Task<CloudStep> NextAsync(ClusterScope scope) =>
        AdvanceAsync(scope, SecurityGroupLookup.Planned(scope.Plan, scope.Context.Get(Role)));

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    internal static async Task<CloudStep> AdvanceAsync(ClusterScope scope, PlannedGroup group)
    {
        if (await SecurityGroupLookup.FindAsync(scope, group.Name) is not null)
            return CloudStep.Settled;
        return await CloudStep.CreateAsync(
            scope, group.Name, Change.Of(Verbs.Create, Subjects.SecurityGroup, group.Name),
            () => scope.Cloud.SecurityGroups.CreateAsync(group.Name, Ownership.OfSecurityGroup(scope, group), scope.CancellationToken));
    }
}

[Activity("Masterplan", "Cloud", "Creates an anti-affinity group, which keeps up to eight nodes on different hypervisors.",
    DisplayName = "Create anti-affinity group")]
public sealed class CreateAntiAffinityGroup : CloudActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Group", Description = "The name of one of the plan's anti-affinity groups.")]
    public Input<string> Group { get; set; } = default!;

    protected override Task<CloudStep> NextAsync(ClusterScope scope) => AdvanceAsync(scope, scope.Context.Get(Group) ?? "");

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    internal static async Task<CloudStep> AdvanceAsync(ClusterScope scope, string name)
    {
        var found = (await scope.Cloud.AntiAffinityGroups.ListAsync(scope.CancellationToken)).FirstOrDefault(group => group.Name == name);
        if (found is not null)
        {
            await Ownership.DemandAsync(scope, ResourceKinds.AntiAffinityGroup, name, found.Id, scope.Owns(found));
            return await CloudStep.FoundAsync(scope, ResourceKinds.AntiAffinityGroup, name, found.Id.ToString());
        }

        return await CloudStep.CreateAsync(
            scope, name, Change.Of(Verbs.Create, Subjects.AntiAffinityGroup, name),
            () => scope.Cloud.AntiAffinityGroups.CreateAsync(name, Ownership.OfAntiAffinityGroups(scope), scope.CancellationToken));
    }
}
