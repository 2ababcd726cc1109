using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.PrivateNetworks;

namespace Masterplan.Activities.Cloud.Provisioning;

[Activity(
    "Masterplan", "Cloud",
    "Attaches a node to the private networks of its cluster and pool, "
        + "and detaches it from those that the pool had before.",
    DisplayName = "Attach private networks")]
[Needs(Need.Machine)]
public sealed class AttachPrivateNetworks : CloudNodeActivity, IPreviewed
{
    private protected override Task<Progress> NextAsync(ClusterScope scope, PlannedNode node) =>
        AdvanceAsync(scope, node);

    internal static async Task<Progress> AdvanceAsync(ClusterScope scope, PlannedNode node)
    {
        await using var machine = await scope.OpenAsync(node.Name);
        // Somebody else may have attached other networks, which stay.
        var list = await machine.RunAsync(new("cat", NodePaths.PrivateNetworks), scope.CancellationToken);
        var given = list.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var names = scope.Plan.PrivateNetworksOf(node);
        if (names.Count == 0 && !list.Succeeded)
            return Progress.Done;
        var networks = await ListAsync(scope);
        var planned = networks.Where(network => names.Contains(network.Name)).ToList();
        var entry = await scope.InstanceAsync(node.Name);
        var instance = await CloudResources.InstanceAsync(scope, entry);
        var attached = networks
            .Where(network => instance.PrivateNetworks.Any(one => one.Id == network.Id))
            .ToList();
        var surplus = attached.Except(planned).Where(network => given.Contains($"{network.Id}")).ToList();
        foreach (var former in surplus)
        {
            var step = await DetachAsync(scope, node, former, instance.Id);
            if (!step.IsDone)
                return step;
            attached.Remove(former);
        }

        if (planned.Count == 0 && attached.Count == 0)
            return await RemoveSettingsAsync(scope, machine);
        await ConfigureAsync(scope, machine, entry.SshAddress!, planned);
        foreach (var missing in planned.Except(attached))
        {
            if (await AttachAsync(scope, node, missing, instance.Id) is { IsDone: false } attaching)
                return attaching;
        }

        return scope.Plan.Spec.Network.Private.Length == 0
            ? Progress.Done
            : await RecordAddressAsync(scope, machine, instance.Id);
    }

    /// <summary>The network over which the nodes reach each other, with their addresses.</summary>
    internal static async Task<PrivateNetwork> OfNodesAsync(ClusterScope scope) =>
        await scope.Cloud.PrivateNetworks.GetAsync(
            (await ListAsync(scope)).Single(network => network.Name == scope.Plan.Spec.Network.Private).Id,
            scope.CancellationToken);

    internal static Task<Progress> AttachAsync(
        ClusterScope scope, PlannedNode node, PrivateNetwork network, Guid instance) =>
        CloudOrders.ChangeAsync(
            scope,
            Change.Of(Verbs.Attach, Subjects.PrivateNetwork, network.Name, node.Name),
            () => scope.Cloud.PrivateNetworks.AttachAsync(network.Id, instance, scope.CancellationToken));

    private static async Task<IReadOnlyList<PrivateNetwork>> ListAsync(ClusterScope scope)
    {
        var networks = await scope.Cloud.PrivateNetworks.ListAsync(scope.CancellationToken);
        return CloudPreflight.Networks(scope.Plan, networks).ToList() is { Count: > 0 } faults
            ? throw new ConfigurationException($"The plan of cluster '{scope.Cluster}'", faults)
            : networks;
    }

    /// <summary>
    /// Precedes the attachment: a network's DHCP server may offer a default route, and the node would no
    /// longer answer.
    /// </summary>
    private static async Task ConfigureAsync(
        ClusterScope scope, INode machine, string address, IReadOnlyList<PrivateNetwork> planned)
    {
        var main = (scope.IsAssumed(machine.Name) ? "eth0" : await InterfaceAsync(scope, machine, address))
            ?? throw new NodeException(
                $"No network interface of node '{machine.Name}' has its address {address}. "
                + "Run `ip address` there.",
                isTransient: true);
        var settings = NetworkFiles.PrivateInterfaces(main);
        var list = TextFile.Readable(
            NodePaths.PrivateNetworks, string.Concat(planned.Select(network => $"{network.Id}\n")));
        var found = await machine.InspectAsync([settings.Path, list.Path], scope.CancellationToken);
        if (IsCurrent(settings) && IsCurrent(list))
            return;
        if (!IsCurrent(settings))
            await scope.UploadAsync(machine, [settings]);
        await machine.MustRunAsync(scope.CancellationToken, "networkctl", "reload");
        // Last, so that an interrupted attempt is repeated.
        if (!IsCurrent(list))
            await scope.UploadAsync(machine, [list]);

        bool IsCurrent(NodeFile file) => found.TryGetValue(file.Path, out var fact) && fact == file.Fact;
    }

    /// <summary>Removes the list last, so that an interrupted attempt is repeated.</summary>
    private static async Task<Progress> RemoveSettingsAsync(ClusterScope scope, INode machine)
    {
        await scope.RemoveAsync(machine, [NodePaths.PrivateInterfaces]);
        await machine.MustRunAsync(scope.CancellationToken, "networkctl", "reload");
        await scope.RemoveAsync(machine, [NodePaths.PrivateNetworks]);
        return Progress.Done;
    }

    /// <summary>etcd and others cannot start before the node has the address.</summary>
    private static async Task<Progress> RecordAddressAsync(ClusterScope scope, INode machine, Guid instance)
    {
        var network = await OfNodesAsync(scope);
        if (network.AddressOf(instance) is not { } address
            || await InterfaceAsync(scope, machine, address) is null)
            return CloudOrders.Wait(
                $"Node '{machine.Name}' has no address in private network '{network.Name}' yet");
        await scope.RecordAsync(
            ResourceKinds.Instance, machine.Name, instance.ToString(), privateAddress: address);
        return Progress.Done;
    }

    private static async Task<string?> InterfaceAsync(ClusterScope scope, INode machine, string address)
    {
        var found = await machine.MustRunAsync(
            scope.CancellationToken, "ip", "-4", "-o", "address", "show", "to", address);
        return found.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, var name, ..] ? name : null;
    }

    private static Task<Progress> DetachAsync(
        ClusterScope scope, PlannedNode node, PrivateNetwork network, Guid instance) =>
        CloudOrders.ChangeAsync(
            scope,
            Change.Of(Verbs.Detach, Subjects.PrivateNetwork, network.Name, node.Name),
            () => scope.Cloud.PrivateNetworks.DetachAsync(network.Id, instance, scope.CancellationToken));
}
