using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Cloud;

internal static class ChangedMachines
{
    /// <summary>The machines to replace. Only a change of the spec replaces one; every other difference is reported.</summary>
    public static async Task<IReadOnlyList<PlannedNode>> FindAsync(ClusterScope scope, IReadOnlyList<PlannedNode> nodes)
    {
        var held = (await scope.HeldAsync()).Where(entry => !scope.IsAssumed(entry.Name));
        var differences = await DifferencesAsync(scope.Cloud, held, nodes, scope.CancellationToken);
        var replaced = new List<PlannedNode>();
        foreach (var node in nodes.Where(node => differences.ContainsKey(node.Name)))
        {
            var difference = differences[node.Name];
            var isAsked = (await scope.DueAsync(node.Name)).Contains(MachineChange.Replacement);
            if (isAsked && difference is not null)
                replaced.Add(node);
            else if (isAsked)
                await scope.DoneAsync(node.Name, MachineChange.Replacement);
            else if (difference is not null)
                scope.ReportDrift($"Instance '{node.Name}' has {difference}, and stays as it is. {HowToReplace(scope, node)}");
        }

        if (replaced is [{ Role: NodeRole.Master } only] && scope.Plan.Masters.Count == 1)
            throw new ConfigurationException($"The spec of cluster '{scope.Cluster}'", "masters", $"'{only.Name}' has "
                + $"{differences[only.Name]}, and an only master cannot be replaced. Write masters.count: 3 as well, or change the "
                + "instance in the portal before you change masters.instanceType or masters.diskGib.");
        return replaced;
    }

    /// <summary>By node, for those that have an instance. Null if it is as the spec says.</summary>
    public static async Task<IReadOnlyDictionary<string, string?>> DifferencesAsync(
        IExoscaleApi cloud, IEnumerable<LedgerEntry> held, IEnumerable<PlannedNode> nodes, CancellationToken cancellationToken)
    {
        var types = (await cloud.InstanceTypes.ListAsync(cancellationToken)).ToDictionary(type => type.Id, type => type.Name);
        var instances = held.Where(entry => entry is { Kind: ResourceKinds.Instance, IsMade: true })
            .ToDictionary(entry => entry.Name, entry => Guid.Parse(entry.ResourceId!), StringComparer.Ordinal);
        var differences = new ConcurrentDictionary<string, string?>(StringComparer.Ordinal);
        await Parallel.ForEachAsync(nodes.Where(node => instances.ContainsKey(node.Name)),
            new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancellationToken }, async (node, token) =>
        {
            // If the cloud no longer lists the type, the machine must stay.
            if (await cloud.Instances.FindAsync(instances[node.Name], token) is { InstanceType: { } type, DiskSize: not null } found
                && types.TryGetValue(type.Id, out var name))
                differences[node.Name] = Difference(node, found, name);
        });
        return differences;
    }

    private static string? Difference(PlannedNode node, Instance instance, string type)
    {
        var parts = new List<string>();
        if (type != node.Pool.FullInstanceType())
            parts.Add($"the type {type} instead of {node.Pool.FullInstanceType()}");
        if (instance.DiskSize != node.Pool.DiskGib)
            parts.Add($"a disk of {instance.DiskSize} GiB instead of {node.Pool.DiskGib}");
        if (instance.IsPrivate == node.HasPublicAddress)
            parts.Add(instance.IsPrivate ? "no public address" : "a public address");
        return parts.Count == 0 ? null : string.Join(" and ", parts);
    }

    private static string HowToReplace(ClusterScope scope, PlannedNode node) => node.Role switch
    {
        NodeRole.Worker => $"To replace it, run `masterplan worker-remove {scope.Cluster} --node {node.Name}`, then add a worker.",
        _ when scope.Plan.Masters.Count > 1 => $"To replace it, run `masterplan master-replace {scope.Cluster} {node.Name}`.",
        _ => "Write its values into masters.instanceType and masters.diskGib, or change it in the portal.",
    };
}
