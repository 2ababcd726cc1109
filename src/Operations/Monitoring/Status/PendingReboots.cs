using Masterplan.Activities.Health;

namespace Masterplan.Operations.Monitoring.Status;

/// <summary>The nodes that wait for a reboot, and the number of nodes that answered.</summary>
internal sealed record PendingReboots(IReadOnlyList<string> Nodes, int Answered)
{
    public static PendingReboots Of(ClusterSnapshot snapshot)
    {
        var nodes = snapshot.Built.Select(node => node.Name).ToLookup(node => snapshot.FactsOf(node)?.WaitsForReboot);
        return new([.. nodes[true]], nodes[true].Count() + nodes[false].Count());
    }
}
