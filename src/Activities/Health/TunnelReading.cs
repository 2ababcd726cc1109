using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

/// <summary>The reports are those of the nodes that have answered.</summary>
internal sealed record TunnelReading(
    Mesh Mesh, IReadOnlyDictionary<string, TunnelReport> Reports, IReadOnlyDictionary<string, string> Failures)
{
    /// <summary>Null for a cluster that neither has WireGuard nor asks for it.</summary>
    public static async Task<TunnelReading?> ReadAsync(ClusterScope scope, ClusterSnapshot snapshot)
    {
        var present = scope.Until(scope.CancellationToken);
        if (!scope.Plan.Spec.Network.UsesWireGuard() && (await TunnelRecord.ReadAsync(present)).IsUnused)
            return null;

        var mesh = await Mesh.ReadAsync(present);
        var update = new MeshUpdate(present);
        var answering = mesh.Nodes.Where(node => !mesh.State.IsOff && snapshot.FactsOf(node.Name) is { Unread.Count: 0 });
        return new(mesh, await update.ReportsAsync(answering), update.Failures);
    }
}
