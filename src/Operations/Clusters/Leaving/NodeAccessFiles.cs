using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Clusters.Leaving;

/// <summary>The files with which the owner finds the nodes, and logs in to them. Nodes without a machine are left out.</summary>
internal sealed class NodeAccessFiles(ClusterPlan plan, IReadOnlyList<LedgerEntry> held, IReadOnlyList<NodeRow> rows)
{
    public const string Key = "ssh/id_ed25519";
    public const string KeyOfBastion = "ssh/bastion";

    private readonly List<(PlannedNode Node, LedgerEntry Machine)> _nodes =
    [
        .. from node in plan.AllNodes
        join machine in held on node.Name equals machine.Name
        where machine is { Kind: ResourceKinds.Instance, SshAddress: not null }
        select (node, machine),
    ];

    public Bastion? Bastion { get; init; }

    /// <summary>Each line has a name, a role, and the address at which other nodes reach it.</summary>
    public string Table() => string.Concat(
        _nodes.Select(one => $"{one.Node.Name}\t{ClusterPlan.Word(one.Node.Role)}\t{one.Machine.NodeAddress(plan)}\n"));

    public string SshConfiguration()
    {
        var hosts = string.Concat(_nodes.Select(one => HostOf(one.Machine)));
        if (Bastion is not null)
            hosts += HostOf(Bastion);

        return $"""
            {hosts}Host *
              User core
              IdentityFile {Key}
              IdentitiesOnly yes
              UserKnownHostsFile ssh/known_hosts
              GlobalKnownHostsFile /dev/null
              UpdateHostKeys no
              ConnectTimeout 30
              ServerAliveInterval 15

            """;
    }

    private static string Word(string value) => ConfigText.Word(value, "ssh_config");

    private static string HostOf(Bastion bastion) => $"""
        Host bastion
          HostName {Word(bastion.Address)}
          Port {bastion.Port}
          User {Word(bastion.User)}
          IdentityFile {KeyOfBastion}
          HostKeyAlias bastion
          KnownHostsCommand /bin/echo bastion {bastion.HostKey}
          StrictHostKeyChecking yes


        """;

    private string HostOf(LedgerEntry machine)
    {
        List<string> lines = [$"Host {Word(machine.Name)}", $"HostName {Word(machine.SshAddress!)}"];
        if (machine.Address is null && held.AddressesOf(plan.Masters) is [var master, ..])
            lines.Add($"ProxyJump {Word(master.Key)}");
        else if (Bastion is not null)
            lines.Add("ProxyJump bastion");

        // The records have only a fingerprint. The command vouches for the key that has it.
        var hostKey = rows.FirstOrDefault(row => row.Name == machine.Name)?.HostKey;
        if (hostKey?.Split(' ') is [var algorithm, var fingerprint])
        {
            lines.Add($"HostKeyAlgorithms {Word(algorithm)}");
            lines.Add($"KnownHostsCommand /bin/sh -c \"test '%f' != '{Word(fingerprint)}' || echo '%H %t %K'\"");
            lines.Add("StrictHostKeyChecking yes");
        }

        return string.Join("\n  ", lines) + "\n\n";
    }
}
