using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Nodes.FirstContact;

/// <summary>
/// Explains an instance that does not answer SSH.
/// A security group drops packets, and so does a machine without a kernel.
/// A second port, which is open to all, shows the difference: only a kernel refuses a connection.
/// </summary>
internal sealed record Silence(InstanceState State, PortState? Ssh, int OtherPort, PortState? Other)
{
    /// <summary>Null if the instance no longer exists. Without a public address, no port is tried.</summary>
    public static async Task<Silence?> ObserveAsync(ClusterScope scope, LedgerEntry entry)
    {
        var token = scope.CancellationToken;
        var instance = await scope.Cloud.Instances.FindAsync(Guid.Parse(entry.ResourceId!), token);
        if (instance is not { IsLeaving: false })
            return null;

        var port = scope.Plan.Node(entry.Name).Role == NodeRole.Master
            ? scope.Plan.Spec.Kubernetes.ApiPort
            : 80;

        // A forwarded port accepts every connection.
        if (entry.Address is not { } address || scope.Plan.Spec.Access.Bastion.IsUsed())
            return new(instance.State, null, port, null);

        var connector = scope.Service<INodeConnector>();
        var ports = await Task.WhenAll(
            connector.ProbeAsync(address, 22, token), connector.ProbeAsync(address, port, token));
        return new(instance.State, ports[0], port, ports[1]);
    }

    public string Describe()
    {
        var state = $"Its instance is {State.ToString().ToLowerInvariant()}.";
        return Ssh is null ? state : $"{state} Port 22 {Words(Ssh)}, and port {OtherPort} {Words(Other)}.";
    }

    public string Cause(ClusterSpec spec, bool hasAnswered) => this switch
    {
        { State: InstanceState.Stopped or InstanceState.Stopping } => "Start it in Exoscale's portal.",
        _ when State.IsBooting() || State == InstanceState.Migrating => "Wait until it runs.",
        { State: not InstanceState.Running } => "Check it in Exoscale's portal.",
        { Ssh: PortState.Open } => "Something accepts the connection, but no SSH session begins. "
            + "Check for a proxy or firewall on the way.",
        { Ssh: PortState.Silent, Other: not PortState.Silent } => Filtered(spec),
        _ when hasAnswered => "It may hang. Restart it in Exoscale's portal.",
        _ when spec.Access.Bastion.IsUsed() => "The bastion answers. Check that it forwards to port 22 of the nodes. "
            + "If its connections leave from another address, add that to access.operatorCidrs.",
        { Ssh: null } => "It has no public address. "
            + "Check that its private network has DHCP, and a router to the internet.",
        { Ssh: PortState.Refused } => "The kernel runs, but the first boot has not ended. "
            + "Most likely, Ignition cannot download a binary: check artifacts.mirror. "
            + "On the console, `journalctl -u 'ignition*'` shows the cause.",
        _ => NotBooted(spec),
    };

    private static string Filtered(ClusterSpec spec)
    {
        var networks = string.Join(", ", spec.Access.OperatorCidrs);
        return "So it has booted, and SSH is filtered. "
            + $"Most likely, access.operatorCidrs ({networks}) lacks the public address of this host. "
            + "Otherwise, your own network blocks port 22.";
    }

    private static string NotBooted(ClusterSpec spec)
    {
        var other = spec.OperatingSystem.BootMode == "uefi" ? "legacy" : "uefi";
        return $"Most likely, the image does not boot: set operatingSystem.bootMode to {other}. "
            + "If the console shows a login prompt, "
            + "the networks in access, or your own firewall, shut this host out.";
    }

    private static string Words(PortState? state) => state switch
    {
        PortState.Open => "accepts connections",
        PortState.Refused => "refuses connections",
        _ => "times out",
    };
}

internal sealed class SilentInstanceException(string message)
    : MasterplanException(message, isTransient: false)
{
    private protected override Cause UsualCause => new Cause.NeverAnswered();
}
