using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Nodes.Connections;

internal interface INodeConnector
{
    /// <summary>Records the first host key of a node, and refuses another one later.</summary>
    Task<INode> OpenAsync(NodeTarget target, CancellationToken cancellationToken = default);

    /// <summary>Opens a connection to a node's port, and sends nothing.</summary>
    Task<PortState> ProbeAsync(string address, int port, CancellationToken cancellationToken) =>
        PortProbe.RunAsync(address, port, cancellationToken);

    async Task<INode> OpenAnyAsync(IReadOnlyList<NodeTarget> targets, CancellationToken cancellationToken)
    {
        foreach (var target in targets.SkipLast(1))
        {
            INode? node = null;
            try
            {
                node = await OpenAsync(target, cancellationToken);
                // An open connection does not prove that the node is still running.
                await node.InspectAsync(["/etc/machine-id"], cancellationToken);
                var answering = node;
                node = null;
                return answering;
            }
            catch (NodeException exception) when (exception.IsTransient)
            {
                // The next one may answer.
            }
            finally
            {
                if (node is not null)
                    await node.DisposeAsync();
            }
        }

        return await OpenAsync(targets[^1], cancellationToken);
    }
}

internal sealed record NodeTarget(string Cluster, string Name, string Address, SshKey Key)
{
    /// <summary>
    /// Those through which a node without a public address is reached. Empty for other nodes.
    /// </summary>
    public IReadOnlyList<NodeTarget> Masters { get; init; } = [];

    /// <summary>Null for a direct connection, and for a node that is reached through the masters.</summary>
    public Bastion? Bastion { get; init; }

    /// <summary>The bastion of the first hop.</summary>
    public Bastion? FirstBastion => Masters is [var master, ..] ? master.Bastion : Bastion;

    /// <summary>
    /// A reading of health gets a second connection while the first is in use, as during a long backup.
    /// </summary>
    public bool IsForReading { get; init; }

    public static IReadOnlyList<NodeTarget> MastersOf(
        ClusterPlan plan, IEnumerable<LedgerEntry> held, ClusterSecrets secrets)
    {
        var masters = held.AddressesOf(plan.Masters).ToList();

        // Reading a missing key would create it.
        if (masters.Count == 0)
            return [];

        var key = secrets.SshKey(plan.Name);
        var bastion = secrets.FindBastion(plan.Name, NodeRole.Master);
        return masters.ConvertAll(master => new NodeTarget(plan.Name, master.Key, master.Value, key) { Bastion = bastion });
    }

    /// <summary>
    /// A machine without a public address is reached through the masters among the held ones.
    /// </summary>
    internal static NodeTarget Of(
        ClusterPlan plan, LedgerEntry machine, IEnumerable<LedgerEntry> held, ClusterSecrets secrets)
    {
        var target = new NodeTarget(plan.Name, machine.Name, machine.SshAddress!, secrets.SshKey(plan.Name));
        if (machine.Address is not null)
        {
            // A master that is being removed has left the plan.
            var isMaster = machine.Name.StartsWith($"{plan.Name}-{ClusterPlan.Word(NodeRole.Master)}-", StringComparison.Ordinal);
            return target with { Bastion = secrets.FindBastion(plan.Name, isMaster ? NodeRole.Master : NodeRole.Worker) };
        }

        var masters = MastersOf(plan, held.Where(entry => entry.PrivateAddress is not null), secrets);
        if (masters.Count == 0)
        {
            throw new NodeException(
                $"Node '{machine.Name}' has no public address, and no master is in its private network yet.",
                isTransient: true);
        }

        return target with { Masters = masters };
    }
}

internal enum PortState
{
    Silent,
    Refused,
    Open,
}
