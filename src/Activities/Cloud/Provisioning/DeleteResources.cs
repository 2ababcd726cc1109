using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.BlockStorage;
using Masterplan.Exoscale.Operations;
using Masterplan.Exoscale.SecurityGroups;

namespace Masterplan.Activities.Cloud.Provisioning;

[Activity("Masterplan", "Cloud",
    "Deletes the cluster's resources of one kind. Keeps resources that another cluster uses too.",
    DisplayName = "Delete cloud resources")]
[Needs(Need.DeletedMachines)]
public sealed class DeleteResources : CloudActivity, IPreviewed, IMayBeExempt
{
    [Required]
    [Input(DisplayName = "Kind", Description = "The kind of resource.", UIHint = InputUIHints.DropDown,
        Options = new[]
        {
            ResourceKinds.Instance,
            ResourceKinds.ElasticIp,
            ResourceKinds.SecurityGroup,
            ResourceKinds.AntiAffinityGroup,
            ResourceKinds.SshKey,
            ResourceKinds.Template,
            ResourceKinds.ApiKey,
            ResourceKinds.IamRole,
            ResourceKinds.Volume,
            ResourceKinds.VolumeSnapshot,
        })]
    public Input<string> Kind { get; set; } = default!;

    [Input(
        DisplayName = "Only unplanned",
        Description = "Deletes only what the cluster's plan no longer has.")]
    public Input<bool> OnlyUnplanned { get; set; } = new(false);

    Exemption? IMayBeExempt.ExemptionIn(ActivityExecutionContext context) => context.Get(OnlyUnplanned) ? null : Exemption.Teardown;

    private protected override async Task<Progress> NextAsync(ClusterScope scope)
    {
        var (kind, onlyUnplanned) = (scope.Context.Get(Kind) ?? "", scope.Context.Get(OnlyUnplanned));
        if (!onlyUnplanned)
            Protection.Guard(scope.Plan.Spec, $"The deletion of every {kind}");
        if (kind is ResourceKinds.Volume or ResourceKinds.VolumeSnapshot)
            await ClusterVolumes.ConfirmDeletionAsync(scope);
        else if (!onlyUnplanned)
            await DataLoss.OfTeardown(scope.Cluster).ConfirmAsync(scope);

        return await AdvanceAsync(scope, kind, onlyUnplanned);
    }

    internal static async Task<Progress> AdvanceAsync(ClusterScope scope, string kind, bool onlyUnplanned)
    {
        var planned = onlyUnplanned
            ? scope.Plan.Resources
                .Where(one => one.Kind == kind)
                .Select(one => one.Name)
                .ToHashSet(StringComparer.Ordinal)
            : [];
        var entries = (await scope.HeldAsync()).Where(entry => entry.Kind == kind).ToList();
        // A new API key has the name of the old one.
        var resources = (await CloudResources.CompleteAsync(scope, kind, entries.Where(entry => !planned.Contains(entry.Name))))
            .Where(resource => !planned.Contains(resource.Name)
                || entries.Exists(entry => entry.Name == resource.Name && entry.ResourceId != resource.Id))
            .ToList();
        if (kind == ResourceKinds.VolumeSnapshot && resources.Count > 0)
            resources = await WithoutLeavingAsync(scope, resources);
        if (kind == ResourceKinds.SecurityGroup
            && await RemoveRulesAsync(scope, resources) is { IsDone: false } removing)
            return removing;
        foreach (var resource in resources)
        {
            if (await scope.Ledger.IsSharedAsync(scope.Cluster, resource.Id, scope.CancellationToken))
                continue;
            if (kind == ResourceKinds.Instance && onlyUnplanned
                && await scope.WaitAsync(() => DeleteRemovedMasters.ObstacleAsync(scope, resource.Name)) is { IsDone: false } needed)
                return needed;

            var step = await RemoveAsync(scope, kind, resource);
            if (!step.IsDone)
                return step;
        }

        if (kind == ResourceKinds.ApiKey && planned.Count == 0)
            scope.Secrets.DeleteVolumeKey(scope.Cluster);
        foreach (var entry in entries.Where(entry => !planned.Contains(entry.Name)))
            await scope.ForgetAsync(kind, entry.Name);
        return Progress.Done;
    }

    private static async Task<Progress> RemoveAsync(
        ClusterScope scope, string kind, CloudResources.Found resource)
    {
        if (kind == ResourceKinds.Instance)
            return await DeleteInstanceAsync(scope, resource);

        if (kind == ResourceKinds.Volume && await FindOrphanAsync(scope, resource) is { } orphan)
            return await ClusterVolumes.DetachAsync(scope, [orphan]);

        try
        {
            var what = Change.Of(Verbs.Delete, kind, resource.Name);
            return await CloudOrders.ChangeAsync(scope, what, () => DeleteAsync(scope, kind, resource));
        }
        catch (ExoscaleException exception) when (exception.Kind == ExoscaleErrorKind.Conflict)
        {
            // Its last user may be about to disappear.
            return CloudOrders.Wait(
                $"The {kind} '{resource.Name}' is still in use: {exception.Message}");
        }
    }

    /// <summary>The end of the teardown checks for these snapshots again, after the volumes.</summary>
    private static async Task<List<CloudResources.Found>> WithoutLeavingAsync(ClusterScope scope, List<CloudResources.Found> snapshots)
    {
        var listed = await scope.Cloud.BlockStorage.ListSnapshotsAsync(scope.CancellationToken);
        var leaving = listed.Where(snapshot => snapshot.IsLeaving).Select(snapshot => $"{snapshot.Id}");
        return [.. snapshots.ExceptBy(leaving, snapshot => snapshot.Id)];
    }

    /// <summary>The volume driver may have attached a volume to an instance that was just being deleted.</summary>
    private static async Task<Volume?> FindOrphanAsync(ClusterScope scope, CloudResources.Found resource)
    {
        var volumes = await scope.Cloud.BlockStorage.ListAsync(scope.CancellationToken);
        if (volumes.FirstOrDefault(one => $"{one.Id}" == resource.Id) is not { State: VolumeState.Attached, Instance: { } holder } volume)
            return null;

        return await scope.Cloud.Instances.FindAsync(holder.Id, scope.CancellationToken) is null ? volume : null;
    }

    private static async Task<Progress> DeleteInstanceAsync(
        ClusterScope scope, CloudResources.Found resource)
    {
        var found = await scope.Cloud.Instances.FindAsync(Guid.Parse(resource.Id), scope.CancellationToken);
        if (found is not { IsLeaving: false })
            return CloudOrders.Wait($"Instance '{resource.Name}' is being deleted");

        return await scope.WorkAsync(
            () => DeleteInstance.AdvanceAsync(scope, found), forecast: () => DeleteInstance.PreviewAsync(scope, found));
    }

    private static Task<Operation> DeleteAsync(
        ClusterScope scope, string kind, CloudResources.Found resource) => kind switch
        {
            ResourceKinds.ElasticIp =>
                scope.Cloud.ElasticIps.DeleteAsync(Guid.Parse(resource.Id), scope.CancellationToken),
            ResourceKinds.SecurityGroup =>
                scope.Cloud.SecurityGroups.DeleteAsync(Guid.Parse(resource.Id), scope.CancellationToken),
            ResourceKinds.AntiAffinityGroup =>
                scope.Cloud.AntiAffinityGroups.DeleteAsync(Guid.Parse(resource.Id), scope.CancellationToken),
            ResourceKinds.SshKey => scope.Cloud.SshKeys.DeleteAsync(resource.Name, scope.CancellationToken),
            ResourceKinds.ApiKey => scope.Cloud.Iam.DeleteKeyAsync(resource.Id, scope.CancellationToken),
            ResourceKinds.IamRole =>
                scope.Cloud.Iam.DeleteRoleAsync(Guid.Parse(resource.Id), scope.CancellationToken),
            ResourceKinds.Volume =>
                scope.Cloud.BlockStorage.DeleteAsync(Guid.Parse(resource.Id), scope.CancellationToken),
            ResourceKinds.VolumeSnapshot =>
                scope.Cloud.BlockStorage.DeleteSnapshotAsync(
                    Guid.Parse(resource.Id), scope.CancellationToken),
            ResourceKinds.Template =>
                scope.Cloud.Templates.DeleteAsync(Guid.Parse(resource.Id), scope.CancellationToken),
            _ => throw new ConfigurationException(
                "The kind of resource", "kind", $"'{kind}' cannot be deleted here."),
        };

    /// <summary>Groups whose rules name each other cannot be deleted.</summary>
    private static async Task<Progress> RemoveRulesAsync(
        ClusterScope scope, IReadOnlyList<CloudResources.Found> resources)
    {
        var rules = new List<(SecurityGroup Group, SecurityGroupRule Rule)>();
        foreach (var resource in resources)
        {
            var group = await scope.Cloud.SecurityGroups.GetAsync(
                Guid.Parse(resource.Id), scope.CancellationToken);
            rules.AddRange(
                group.Rules.Where(rule => rule.SecurityGroup is not null).Select(rule => (group, rule)));
        }

        return await SecurityGroupLookup.RemoveAsync(scope, rules);
    }
}
