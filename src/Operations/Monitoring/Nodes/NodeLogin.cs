using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Monitoring.Nodes;

/// <summary>The host keys are lines of known_hosts without the name.</summary>
internal sealed record SshHop(string Node, string Address, IReadOnlyList<string> HostKeys)
{
    public const string Bastion = "bastion";

    public int Port { get; init; } = 22;

    public string User { get; init; } = "core";

    /// <summary>Null for a node, which takes the cluster's key.</summary>
    public string? PrivateKey { get; init; }

    public static SshHop Of(Bastion bastion) =>
        new(Bastion, bastion.Address, [bastion.HostKey]) { Port = bastion.Port, User = bastion.User, PrivateKey = bastion.PrivateKey };
}

/// <summary>What an SSH client needs. The last hop is the node. A rehearsal has no sshd, and answers with the command's result.</summary>
internal sealed record NodeLogin(string? PrivateKey, IReadOnlyList<SshHop> Hops, CommandResult? Result)
{
    public const string OfRehearsal = "A rehearsal's nodes have no shell. They simulate single commands that Masterplan uses, "
        + "such as `cat /etc/os-release` or `systemctl is-active kubelet`.";

    private static readonly NodeCommand ReadHostKeys =
        new("cat", "/etc/ssh/ssh_host_ed25519_key.pub", "/etc/ssh/ssh_host_ecdsa_key.pub", "/etc/ssh/ssh_host_rsa_key.pub");

    public static async Task<NodeLogin> OfAsync(ClusterScope scope, string name, string command)
    {
        var entry = await scope.InstanceAsync(name);
        if (scope.Service<IClouds>().IsRehearsal)
            return new(null, [], await SimulateAsync(scope, name, command));

        var target = NodeTarget.Of(scope.Plan, entry, await scope.HeldAsync(), scope.Secrets);
        List<SshHop> hops = target.FirstBastion is { } bastion ? [SshHop.Of(bastion)] : [];
        if (target.Masters.Count > 0)
            hops.Add(await HopAsync(scope, target.Masters));

        return new(target.Key.PrivateKey, [.. hops, await HopAsync(scope, [target])], null);
    }

    /// <summary>Only the fingerprint is stored. The whole key comes over a connection that has checked it.</summary>
    private static async Task<SshHop> HopAsync(ClusterScope scope, IReadOnlyList<NodeTarget> choices)
    {
        await using var node = await scope.Service<INodeConnector>().OpenAnyAsync(choices, scope.CancellationToken);
        var keys = (await node.RunAsync(ReadHostKeys, scope.CancellationToken)).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return new(node.Name, choices.First(choice => choice.Name == node.Name).Address, keys);
    }

    private static async Task<CommandResult> SimulateAsync(ClusterScope scope, string name, string command)
    {
        var words = command.Split(' ', StringSplitOptions.RemoveEmptyEntries).SkipWhile(word => word == "sudo").ToArray();
        if (words.Length == 0)
            throw new ConfigurationException($"Node '{name}'", "", OfRehearsal);

        await using var node = await scope.OpenAsync(name);
        return await node.RunAsync(new(words), scope.CancellationToken);
    }
}
