using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud", "Creates an anti-affinity group, which keeps up to eight nodes on different hypervisors.",
    DisplayName = "Create anti-affinity group")]
public sealed class CreateAntiAffinityGroup : CloudActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Group", Description = "The name of one of the plan's anti-affinity groups.")]
    public Input<string> Group { get; set; } = default!;

    private protected override Task<Progress> NextAsync(ClusterScope scope) => AdvanceAsync(scope, scope.Context.Get(Group) ?? "");

    internal static async Task<Progress> AdvanceAsync(ClusterScope scope, string name)
    {
        var found = (await scope.Cloud.AntiAffinityGroups.ListAsync(scope.CancellationToken)).FirstOrDefault(group => group.Name == name);
        if (found is not null)
        {
            await Ownership.DemandAsync(scope, ResourceKinds.AntiAffinityGroup, name, found.Id, scope.Owns(found));
            return await CloudOrders.FoundAsync(scope, ResourceKinds.AntiAffinityGroup, name, found.Id.ToString());
        }

        return await CloudOrders.CreateAsync(
            scope, name, Change.Of(Verbs.Create, Subjects.AntiAffinityGroup, name),
            () => scope.Cloud.AntiAffinityGroups.CreateAsync(name, Ownership.OfAntiAffinityGroups(scope), scope.CancellationToken));
    }
}
