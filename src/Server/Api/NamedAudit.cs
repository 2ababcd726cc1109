using Masterplan.Operations.Access;
using Masterplan.Server.Elsa.Definitions.Shipped;

namespace Masterplan.Server.Api;

/// <summary>Reads the audit log with the names of users' workflows. Their ids are random, and many lines have only those.</summary>
internal sealed class NamedAudit(AuditLog log, WorkflowNames names, ShippedWorkflows shipped)
{
    public async Task<IReadOnlyList<AuditEntry>> ReadAsync(string? cluster, int skip, int take, CancellationToken cancellationToken)
    {
        var own = (await names.AllAsync(cancellationToken))
            .Where(workflow => !shipped.Has(workflow.Key) && workflow.Value.Name != workflow.Key)
            .ToDictionary(workflow => workflow.Key, workflow => workflow.Value.Name, StringComparer.Ordinal);
        return [.. (await log.ReadAsync(cluster, skip, take, cancellationToken)).Select(entry => entry.WithNames(own))];
    }
}
