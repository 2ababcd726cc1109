using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.FirstContact;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Cloud.Provisioning;

[Activity("Masterplan", "Cloud",
    "Launches the instance of a node with Flatcar and waits until it runs. Adopts an existing one.",
    DisplayName = "Launch node")]
[Needs(Need.PlannedNode, Need.MastersWithData, Need.CloudResources)]
public sealed class LaunchCoreOsNode : CloudNodeActivity, IPreviewed
{
    private protected override async Task<Progress> NextAsync(ClusterScope scope, PlannedNode node)
    {
        var entry = await scope.FindInstanceAsync(node.Name);
        var launch = new InstanceLaunch(scope, node, entry);
        var instances = await FindInstancesAsync(scope, node.Name, entry);
        if (instances.Count == 0)
            return await launch.CreateAsync();

        var instance = instances[0];
        var cleanup = await launch.DeleteDuplicatesAsync(instances.Skip(1));
        if (!cleanup.IsDone)
            return cleanup;

        if (await HasAbandonedImageAsync(scope, node, entry, instance))
            return await launch.ReplaceAsync(instance, DeletionCauses.NeverWorked);

        var adoption = await InstanceAdoption.RecordAsync(scope, node, entry, instance);
        if (instance.State == InstanceState.Error)
            return await launch.ReplaceAsync(instance, DeletionCauses.StateError);

        return await adoption.BringIntoServiceAsync();
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var node = scope.Plan.Node(NodeOf(scope));
        return LaunchPreview.AddAsync(scope, node, launchOrAdopt: () => NextAsync(scope, node));
    }

    /// <summary>Until the ledger has an address, the whole list is read: an order whose response was lost may appear late.</summary>
    private static async Task<List<Instance>> FindInstancesAsync(ClusterScope scope, string name, LedgerEntry? entry)
    {
        if (entry?.ResourceId is not null && entry.SshAddress is not null)
        {
            var known = await scope.Cloud.Instances.FindAsync(Guid.Parse(entry.ResourceId), scope.CancellationToken);
            if (known is not null && !known.IsLeaving)
                return [known];
        }

        var listed = await CloudResources.InstancesAsync(scope, name);
        return [.. listed.Where(instance => instance.Name == name && !instance.IsLeaving)];
    }

    /// <summary>True if no instance of its image has ever worked, and the spec now names another image.</summary>
    private static async Task<bool> HasAbandonedImageAsync(ClusterScope scope, PlannedNode node, LedgerEntry? entry, Instance instance)
    {
        if (entry?.SshAddress is null || instance.Template is null)
            return false;

        return await TemplateTrial.IsGivenUpAsync(scope, node, instance.Template.Id);
    }
}
