using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud", "Registers the cluster's public SSH key with the cloud.", DisplayName = "Register SSH key")]
public sealed class RegisterSshKey : CloudActivity, IPreviewed
{
    private protected override Task<Progress> NextAsync(ClusterScope scope) => AdvanceAsync(scope);

    internal static async Task<Progress> AdvanceAsync(ClusterScope scope)
    {
        var name = scope.Plan.SshKeyName;
        if (await scope.Cloud.SshKeys.FindAsync(name, scope.CancellationToken) is { } found)
        {
            // Somebody else's key would open every new node.
            if (!await scope.OwnsAsync(found))
                throw Ownership.Foreign(scope, ResourceKinds.SshKey, name);
            return await CloudOrders.FoundAsync(scope, ResourceKinds.SshKey, name, name);
        }

        await scope.AnnounceAsync(ResourceKinds.SshKey, name);
        return await CloudOrders.ChangeAsync(scope, Change.Of(Verbs.Register, Subjects.SshKey, name),
            () => KeyFingerprints.RegisterAsync(scope, scope.CancellationToken));
    }
}
