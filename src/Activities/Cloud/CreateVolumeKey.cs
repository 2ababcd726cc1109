using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud", "Creates the API key with which the cluster manages its volumes, "
    + "and a role that allows nothing else. Replaces a key that is too old or whose secret was lost.", DisplayName = "Create volume key")]
public sealed class CreateVolumeKey : CloudActivity, IPreviewed
{
    internal static readonly TimeSpan UsualMaximumAge = TimeSpan.FromDays(330);

    [Input(DisplayName = "Maximum age", Description = "An older key is replaced.", DefaultValue = "330.00:00:00")]
    public Input<TimeSpan> MaximumAge { get; set; } = new(UsualMaximumAge);

    [Input(DisplayName = "Only existing", Description = "Renews an existing key, but creates none.", DefaultValue = false)]
    public Input<bool> OnlyExisting { get; set; } = new(false);

    private protected override async Task<Progress> NextAsync(ClusterScope scope) =>
        scope.Context.Get(OnlyExisting) && scope.Secrets.FindVolumeKey(scope.Cluster) is null
            ? Progress.Done
            : await AdvanceAsync(scope, scope.Context.Get(MaximumAge));

    internal static async Task<Progress> AdvanceAsync(ClusterScope scope, TimeSpan maximumAge)
    {
        if (!scope.Plan.Spec.AddOns.Volumes)
            return Progress.Done;
        if (await EnsureRoleAsync(scope) is { IsDone: false } changing)
            return changing;
        var role = await scope.FindAsync(ResourceKinds.IamRole, scope.Plan.VolumeKeyName);
        await CreateKeyAsync(scope, Guid.Parse(role!.ResourceId!), maximumAge);
        return Progress.Done;
    }

    private static async Task<Progress> EnsureRoleAsync(ClusterScope scope)
    {
        var (name, iam) = (scope.Plan.VolumeKeyName, scope.Cloud.Iam);
        var desired = VolumePolicy.Of(scope.Plan.Spec);
        if (await CloudResources.IamRolesAsync(scope) is not [var listed, ..])
        {
            return await CloudOrders.CreateAsync(scope, name, Change.Of(Verbs.Create, Subjects.IamRole, name),
                () => iam.CreateRoleAsync(new(name, $"Volumes of cluster {scope.Cluster}", desired, Labels.Of(scope)),
                    scope.CancellationToken));
        }

        await scope.RecordAsync(ResourceKinds.IamRole, name, listed.Id.ToString());
        if (await iam.FindRoleAsync(listed.Id, scope.CancellationToken) is { Policy: { } policy } && !VolumePolicy.AreSame(policy, desired))
            return await CloudOrders.ChangeAsync(scope, Change.Of(Verbs.Correct, Subjects.IamRole, name),
                () => iam.UpdatePolicyAsync(listed.Id, desired, scope.CancellationToken));
        return Progress.Done;
    }

    // Only the response to its creation contains a key's secret. If the response is lost, the key is deleted later as unused.
    private static async Task CreateKeyAsync(ClusterScope scope, Guid role, TimeSpan maximumAge)
    {
        var (name, now) = (scope.Plan.VolumeKeyName, scope.Clock.GetUtcNow());
        var known = scope.Secrets.FindVolumeKey(scope.Cluster);
        // Until a rotation has dropped the old trust, a thief could read a new key from its Secret.
        var dropped = scope.Secrets.FindRotation(scope.Cluster)?.Began.GetValueOrDefault(RotationStage.Drop);
        var isGood = known is not null && now - known.CreatedAt <= maximumAge && !(known.CreatedAt < dropped)
            && (await scope.Cloud.Iam.ListKeysAsync(scope.CancellationToken)).Any(key => key.Key == known.Key && key.RoleId == role);
        if (!isGood)
        {
            await scope.AnnounceAsync(ResourceKinds.ApiKey, name);
            var made = await scope.ChangeAsync([Change.Of(Verbs.Create, Subjects.ApiKey, name)],
                () => scope.Cloud.Iam.CreateKeyAsync(name, role, scope.CancellationToken));
            known = made is null ? new("a new key", "its secret", now) : new(made.Key, made.Secret, now);
            scope.Secrets.SaveVolumeKey(scope.Cluster, known);
        }

        await scope.RecordAsync(ResourceKinds.ApiKey, name, known!.Key);
    }
}
